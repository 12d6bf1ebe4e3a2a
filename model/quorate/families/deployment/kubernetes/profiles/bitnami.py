"""Derives the configuration that Bitnami's Redis and Valkey charts generate with Sentinel (K12).

Source: bitnami/charts 5165628ae0 (redis 23.1, valkey 4.0), templates/scripts-configmap.yaml.
"""

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import replace

from quorate.errors import InputError
from quorate.families.deployment.kubernetes.profiles import scripts
from quorate.families.deployment.kubernetes.workloads import Container
from quorate.families.deployment.reading import ALL, Reading
from quorate.families.deployment.values import Value, words_of

_CHART = "Bitnami's chart"
_SCRIPT = re.compile(
    r"/opt/bitnami/scripts/start-scripts/start-(node|sentinel|master|primary|replica)\.sh"
)
_FLAGS = re.compile(r"ARGS\+?=\((.*)\)")
_APPEND = re.compile(r'(?:echo|printf) (".*") >> \S+/etc/(?:replica|(?:prepare-)?sentinel)\.conf')
_MONITOR = re.compile(r'sentinel_conf_set "sentinel monitor" "(\S+) "\$\w+" "\$\w+" (\d+)"')
_EXEC = re.compile(
    r'exec (redis|valkey)-server( \S+/etc/sentinel\.conf)?( "\$\{ARGS\[@\]\}")?( --sentinel)?'
)
_RENAME = re.compile(r"mv \S+/prepare-sentinel\.conf \S+/sentinel\.conf")
_DISCOVERY = re.compile(
    r"(\[.*\] && )?(export |local (-r )?)?(?!ARGS)\w+\+?=[^>]*|\. /opt/bitnami/scripts/lib\w+\.sh"
    r"|cp \S+/mounted-etc/(?P<file>\S+) \S+/etc/(prepare-)?(?P=file)|\(\(.*\)\)"
    r'|(retry_while "eval|eval) \$\w+_command\b[^>]*|debug "[^>]*"|echo "\$1" \| openssl [^>]*'
    r'|replace_in_file .*"\$\{key\} \$\{value\}" false|echo \S+"\$@" >> \S+|add_known_\w+ "\$.*'
    r'|sentinel_conf_add "sentinel known-\w+ \S+ \$.*|useradd \w+|chown .*|getent hosts [^>]*'
    r"|echo .* > /etc/shared/\w+"
)
"""The forms of the lines with which the scripts find the master and their peers."""


def configure(container: Container, reading: Reading) -> Container | None:
    if not (found := _SCRIPT.fullmatch(scripts.script_path(container))):
        return None
    if found[1] not in {"node", "sentinel"}:
        reason = (
            "this release of Bitnami's chart has no Sentinel, so it never fails over; render it "
            "with --set architecture=replication,sentinel.enabled=true"
        )
        raise InputError(reason, container.spec.place)
    script = scripts.mounted(container, found[0])
    scripts.pass_over_logic(script, reading)
    scripts.check_hooks(container, reading, "volume-permissions", "init-sysctl")
    for name, value in container.env.items():
        if re.search("_EXTERNAL_(MASTER|PRIMARY)_HOST|_ANNOUNCE_IP", name):
            reading.unknown(
                ALL, value.place, "the pods use addresses outside the Kubernetes cluster"
            )
    variables = _variables(container, script)
    # Each directive stays on the line that produces it, so that messages point to that line.
    directives = [*_directives(container, script, variables, reading)]
    files, program = {**container.files}, "redis-server"
    target = "/data/node.conf"
    if found[1] == "sentinel":
        product = "valkey" if "exec valkey" in script.text else "redis"
        program, path = (
            "redis-sentinel",
            f"/opt/bitnami/{product}-sentinel/mounted-etc/sentinel.conf",
        )
        file = scripts.mounted(container, path)
        if monitor := _MONITOR.search(script.text):
            master = f"{variables['MASTER_HOST']} {variables['MASTER_PORT_NUMBER']}"
            line = f"sentinel monitor {monitor[1]} {master} {monitor[2]}"
            text = re.sub(r"(?m)^#* *sentinel monitor .*", lambda _: line, file.text)
            files[path] = replace(file, data=text)
        else:
            scripts.report_change(script.place, _CHART, reading)
        directives[0] = f"include {path}"
        target = f"/opt/bitnami/{product}-sentinel/etc/sentinel.conf"
    file = replace(script, data="\n".join(directives))
    return scripts.started(replace(container, files=files), program, target, file)


def _short(variable: str) -> str:
    return re.sub("^(REDIS|VALKEY)_?", "", variable).replace("PRIMARY", "MASTER")


def _variables(container: Container, script: Value) -> dict[str, str]:
    """Return the script's variables on a first start, when the first pod becomes the master."""
    variables = {_short(name): value.text for name, value in container.env.items()}
    for name in ("PASSWORD", "MASTER_PASSWORD"):
        if path := variables.get(f"{name}_FILE"):
            variables[name] = f"${{{path}}}"
    ports = dict(re.findall(r'"(\w+)"\)\s+echo (\d+)', script.text))
    port, pod = ports.get("REDIS") or ports.get("VALKEY", "6379"), container.pod
    return variables | {
        "MASTER_HOST": f"{pod.siblings[0]}.{pod.subdomain}",
        "MASTER_PORT_NUMBER": port,
        "REDISPORT": port,
        "VALKEYPORT": port,
        "SERVPORT": ports.get("SENTINEL", "26379"),
        "OWN_HOST": f"{pod.name}.{pod.subdomain}",
    }


def _directives(
    container: Container, script: Value, variables: Mapping[str, str], reading: Reading
) -> Iterator[str]:
    """Yield the directive that each line of the script adds, or an empty string."""

    def filled(word: str) -> str:
        return re.sub(
            r"\$\{?(\w+)\}?", lambda m: variables.get(m[1], variables.get(_short(m[1]), m[0])), word
        )

    is_tail, has_started, flags = False, False, []
    for line in scripts.lines(script):
        text, directive = line.text.replace('$(get_full_hostname "$HOSTNAME")', "$OWN_HOST"), ""
        if found := _FLAGS.fullmatch(text):
            words = [filled(word.text) for word in words_of(replace(line, data=found[1]))]
            if is_tail:
                flags += words
            elif words[1:] and words[0] == "--include":
                directive = f"include {words[1].replace('/etc/', '/mounted-etc/')}"
            elif words and (container.pod.index or words[0] not in {"--replicaof", "--slaveof"}):
                directive = " ".join([words[0].removeprefix("--"), *map(json.dumps, words[1:])])
        elif not is_tail and (found := _APPEND.fullmatch(text)):
            directive, *values = (filled(w.text) for w in words_of(replace(line, data=found[1])))
            for value in values:
                directive = directive.replace("%s", json.dumps(value), 1)
            # The ID is a hash of the pod's name, so it is unique and survives a restart.
            directive = "" if "$(host_id" in text else directive.removeprefix("\\n")
        elif _EXEC.fullmatch(text):
            has_started = True
        elif text and not text.startswith("#") and not _RENAME.fullmatch(text):
            is_known = scripts.is_control(text) or _MONITOR.fullmatch(text)
            if is_tail or not (is_known or _DISCOVERY.fullmatch(text)):
                scripts.report_change(line.place, _CHART, reading)
        # The chart inserts extraFlags and preExecCmds after these lines.
        is_tail |= bool(
            re.match(r"include .*/(redis|valkey)\.conf|sentinel announce-ip", directive)
        )
        yield directive
    if not has_started:
        scripts.report_change(script.place, _CHART, reading)
    yield from "".join(f" {flag}" if flag else ' ""' for flag in flags).split(" --")
