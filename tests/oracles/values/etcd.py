"""Starts etcd with one flag, in a network namespace of its own."""

import re
import shlex
import subprocess
import tempfile

import quorate
from quorate.families.etcd.settings import SETTINGS

PROGRAMS = ("etcd", "unshare", "ip")
ISOLATED = ("unshare", "-rn", "sh", "-c", 'ip link set lo up && exec timeout 60 "$@"', "sh")

_STARTED = "became follower|cannot fetch cluster info"
"""What etcd logs once it has founded a cluster, or has tried to join one."""
_TOO_NEW = {"listen-client-http-urls", "tls-min-version", "tls-max-version"}
"""The options that etcd 3.4.16 does not have."""


def settings():
    return [(n, SETTINGS.type_of(n)) for n, _ in SETTINGS.names() if n not in _TOO_NEW]


def _options(name, text):
    options = {
        "name": "default",
        "listen-client-urls": "http://localhost:2379",
        "advertise-client-urls": "http://localhost:2379",
        name: text,
    }
    if name == "initial-advertise-peer-urls":
        options["initial-cluster"] = ",".join(f"default={url.strip()}" for url in text.split(","))
    return [f"--{key}={value}" for key, value in options.items()]


def by_program(folder, name, text):
    command = [*ISOLATED, "etcd", *_options(name, text)]
    with (
        tempfile.TemporaryDirectory(dir=folder) as scratch,
        subprocess.Popen(command, cwd=scratch, stderr=subprocess.PIPE, text=True) as server,
    ):
        has_started = any(re.search(_STARTED, line) for line in server.stderr)
        server.terminate()
    return has_started


def is_valid(path):
    return not {"rejected-value", "fallback-value"} & {note.id for note in quorate.load(path).notes}


def by_quorate(folder, name, text):
    unit = folder / "etcd.service"
    unit.write_text(f"ExecStart=/usr/bin/etcd {shlex.join(_options(name, text))}\n")
    return is_valid(unit)
