"""Derives the configuration that the init container of the redis-ha chart generates (K13).

Source: DandyDeveloper/charts 6224454 (redis-ha 4.39), templates/_configs.tpl.
"""

import re
from collections.abc import Mapping
from dataclasses import replace
from ipaddress import ip_address

from quorate.families.deployment.formation import note_blocked_start
from quorate.families.deployment.kubernetes.containers import container_of
from quorate.families.deployment.kubernetes.objects import Objects
from quorate.families.deployment.kubernetes.profiles import scripts
from quorate.families.deployment.kubernetes.workloads import Container
from quorate.families.deployment.reading import ALL, Reading
from quorate.families.deployment.values import Value

_CHART, _INIT, _FOLDER = "the redis-ha chart", "config-init", "/readonly-config"
_START = re.compile(r"\w+-(?:server|sentinel) /data/conf/(redis|sentinel)\.conf( --.*)?")
_KNOWN = re.compile(
    r"(eval )?\w+=[^>]*|mkdir -p \S+|cp /readonly-config/(redis|sentinel)\.conf \S+"
    r"|((redis(_ro)?|sentinel)_update|copy_config|setup_defaults|find_master|identify_\w+)( \S+)?"
    r"|redis-cli .* (ping|sentinel get-master-addr-by-name \S+ \|\\)|(head -n 1 \| )?grep -E '.*'"
    r'|echo "((sentinel |slave-)announce-\w+ \$\S+|slaveof \$\S+ \$\S+|replica-priority 0)" >> \S+'
    r'|sed -i "(1s/\^/sentinel myid \$\S+|2s/\^/sentinel monitor( \$\S+){3} \$\{?QUORUM\}? \S+'
    r'|s/\^\.\*slaveof\.\*//|s/replace-default-\S+)"( "\$\S+")+|"Error: [^"]*"|echo "[^"]*"'
)
"""The forms of the lines in the chart's init.sh."""


def configure(container: Container, objects: Objects, reading: Reading) -> Container | None:
    pod = container.pod
    specs = [spec for spec in pod.spec["initContainers"].items if spec["name"].text == _INIT]
    if not specs:
        return None
    init = container_of(pod, specs[0], objects)
    if scripts.script_path(init) != f"{_FOLDER}/init.sh":
        return None
    if scripts.script_path(container) == f"{_FOLDER}/fix-split-brain.sh":
        reading.condition(ALL, "the split-brain-fix sidecar does not reset a Sentinel")
        # The sidecar has the Redis image, but is only a client.
        client = (Value("redis-cli", container.spec.place),)
        return replace(container, image=container.name, command=client, args=())
    words = (*container.command, *container.args)
    if not (found := _START.fullmatch(" ".join(word.text for word in words))):
        return None
    script = scripts.mounted(init, f"{_FOLDER}/init.sh")
    variables = dict(re.findall(r'(?m)^(\w+)="?([^"$\n]*)"?$', script.text))
    if not variables.keys() >= {"MASTER_GROUP", "QUORUM", "REDIS_PORT", "SERVICE"}:
        return None
    scripts.check_hooks(container, reading, _INIT, "init-sysctl", "hostpath-chown")
    reading.condition(ALL, "no pod restarts during a failover (its Sentinel would forget its vote)")
    for line in scripts.lines(script):
        if not (scripts.is_control(line.text) or _KNOWN.fullmatch(line.text)):
            scripts.report_change(line.place, _CHART, reading)
    # Scaling the StatefulSet without Helm leaves a pod without an ID and a Service.
    if "SENTINEL_ID_" in script.text and f"SENTINEL_ID_{pod.index}" not in init.env:
        reason = (
            "a pod has no Sentinel ID, so it does not start; set replicas in the chart's values"
        )
        note_blocked_start(reading, init.spec.place, reason, is_certain=True)
    scripts.pass_over_logic(script, reading)
    file = scripts.mounted(init, f"{_FOLDER}/{found[1]}.conf")
    directives = _directives(container, found[1], variables, objects)
    written = {
        f"{_FOLDER}/{found[1]}.conf": file,
        f"/data/conf/{found[1]}.conf": replace(script, data="\n".join(directives)),
    }
    return replace(container, files={**container.files, **written})


def _directives(
    container: Container, program: str, variables: Mapping[str, str], objects: Objects
) -> list[str]:
    """Return the configuration on a first start, when the first pod becomes the master."""
    pod, include = container.pod, f"include {_FOLDER}/{program}.conf"
    uses_tls = variables.get(f"{program.upper()}_TLS_REPLICATION_ENABLED") == "true"
    # The first pod's address stands for that of its Service, which a manifest does not show.
    if variables.get("RESOLVE_HOSTNAMES") == "true":
        host = f"{variables['SERVICE']}-announce-0"
    elif pod.live:
        first = objects.get("Pod", pod.siblings[0], pod.namespace)
        host = (first["status.podIP"].text if first else "") or pod.siblings[0]
    else:
        host = str(ip_address(pod.ip) - pod.index)
    master = f"{host} {variables.get('REDIS_TLS_PORT' if uses_tls else 'REDIS_PORT')}"
    if program == "sentinel":
        monitor = f"sentinel monitor {variables['MASTER_GROUP']} {master} {variables['QUORUM']}"
        return [monitor, include]
    directives = [include, f"replicaof {master}"] if pod.index else [include]
    if str(pod.index) in variables.get("RO_REPLICAS", ""):
        directives.append("replica-priority 0")
    return directives
