"""Passes one setting of a patroni.yml to the code in Patroni that parses it.

A whole Patroni would not show most fallbacks, because it does not log them.
"""

import shutil
import subprocess
from pathlib import Path

from quorate.families.patroni.settings import DYNAMIC, LOCAL, SHARED_ONLY, STORES
from tests.oracles.database_files import PATRONI, with_keys
from tests.oracles.values.etcd import ISOLATED, is_valid

PROGRAMS = ("patroni", "unshare", "ip")

_PROBE = """
import functools, logging, socket, sys
from patroni.config import Config
from patroni.global_config import __class__ as GlobalConfig
from patroni.utils import parse_bool, parse_int, split_host_port, uri
from urllib3 import PoolManager

def resolve(url):
    pool = PoolManager().connection_from_url(url)
    socket.getaddrinfo(pool.host, pool.port)
    return "://" in url and 0 < pool.port < 65536

def etcd_client(own, _):
    urls = own.get("hosts") or [uri(own.get("protocol", "http"), (own["host"], own["port"]))]
    if not all(map(resolve, urls)) or own.get("port") == 0:
        raise ValueError(urls)
    return True

def is_accepted(file, name):
    config = Config(file)
    value = functools.reduce(lambda own, key: own[key], name.split("."), config)
    key = name.rpartition(".")[2]
    if not config.set_dynamic_configuration(dict(config["bootstrap"]["dcs"])):
        return False
    if ".parameters." in name:
        from patroni.postgresql.validator import transform_postgresql_parameter_value as transform
        return transform(170000, key, value, {key}) is not None
    if name.startswith("watchdog."):
        from patroni.watchdog.base import WatchdogConfig
        return WatchdogConfig(config).timeout > 0
    if key in ("host", "hosts", "url", "port", "protocol"):
        from patroni.dcs.etcd import AbstractEtcd
        return AbstractEtcd.get_etcd_client(None, config["etcd3"], etcd_client)
    if name.startswith("restapi.") and key in ("listen", "connect_address"):
        from patroni.api import RestApiServer
        return resolve(RestApiServer(None, config["restapi"]).connection_string)
    if key in ("listen", "connect_address"):
        hosts, port = split_host_port(value, 5432)
        return all(socket.getaddrinfo(host, port) for host in hosts.split(","))
    if key == "sslmode":
        from patroni import psycopg
        try:
            psycopg.connect(host="127.0.0.1", sslmode=value)
        except psycopg.Error as error:
            return "sslmode" not in str(error)
    if key in ("ttl", "loop_wait", "retry_timeout"):
        return True
    if key.endswith(("_priority", "_count", "_timeout", "_on_failover")):
        return parse_int(value) is not None
    if name.startswith("bootstrap.dcs."):
        is_quorum = GlobalConfig.is_quorum_commit_mode.fget({key: value})
        return is_quorum or parse_bool(value) is not None
    return parse_bool(value) == bool(value)

logging.basicConfig()
try:
    print(is_accepted(*sys.argv[1:]))
except (ValueError, TypeError, AttributeError, OSError):
    print(False)
"""
_FALLBACKS = ("not recognized", "failed validation")
_ON_LOOPBACK = {
    "restapi": {"listen": "127.0.0.1:8008"},
    "etcd3": {"host": "127.0.0.1"},
}


def settings():
    """The other kinds of DCS need their client libraries, and verify_client needs a certificate."""
    for name, _ in DYNAMIC.names():
        if name == "primary_race_backoff":
            continue  # Patroni 4.1 lacks this setting, so no code there parses it.
        if "." not in name or name.endswith(SHARED_ONLY):
            yield f"bootstrap.dcs.{name}", DYNAMIC.type_of(name)
    for name, _ in LOCAL.names():
        if not (name.startswith((*STORES,)) or name.endswith((*SHARED_ONLY, "verify_client"))):
            yield name.replace("etcd*", "etcd3").replace("*", "replication"), LOCAL.type_of(name)


def _write(folder, name, text):
    """Write the value as a user would, with quotes only where YAML needs them."""
    template = with_keys(with_keys(PATRONI["db1/patroni.yml"], _ON_LOOPBACK), {name: "VALUE"})
    file = folder / "patroni.yml"
    file.write_text(template.replace("VALUE", f"'{text}'" if ":" in text else text))
    return file


def by_program(folder, name, text):
    python = Path(shutil.which("patroni")).read_text().splitlines()[0].removeprefix("#!")
    command = [*ISOLATED, *python.split(), "-c", _PROBE, _write(folder, name, text), name]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True)
    return done.stdout.strip() == "True" and not any(said in done.stderr for said in _FALLBACKS)


def by_quorate(folder, name, text):
    return is_valid(_write(folder, name, text))
