"""Finds the voters among a deployment's Consul agents or ZooKeeper servers."""

import re
from collections.abc import Sequence
from pathlib import PurePosixPath

from quorate.families.deployment.doubts import ALL, SURVIVAL, Doubts
from quorate.families.deployment.reading import Reading
from quorate.families.deployment.records import Deployment, Instance

_IS = r"""["']?[ \t=:]++["']?"""
"""What separates an option from its value in flags, variables, JSON, HCL and zoo.cfg."""
_CONSUL_FOLDERS = ("/consul/config", "/opt/bitnami/consul/conf")
_TICK_MILLISECONDS, _MOST_TICKS = 2000, 20


def _options(instance: Instance) -> str:
    """Return a server's arguments, variables and configuration files as one lowercase text."""
    paths = [path for path in instance.files.paths() if path.endswith((".json", ".hcl", ".cfg"))]
    arguments = " ".join(argument.text for argument in instance.arguments)
    if instance.program == "consul":
        # A mounted folder may also hold the files of other agents.
        given = re.findall(r"-config-(?:file|dir)[ =](\S+)", arguments)
        used = {PurePosixPath("/", instance.directory, own) for own in (*given, *_CONSUL_FOLDERS)}
        paths = [p for p in paths if used & {PurePosixPath(p), PurePosixPath(p).parent}] + given
    parts = (
        arguments,
        *(f"{name}={value.text}" for name, value in instance.environment.items()),
        *(file.text for file in map(instance.files.read, paths) if file),
    )
    return re.sub(r"(?m)^[ \t]*+(#|//).*", "", "\n".join(parts)).lower()


def _number(name: str, options: str, default: int) -> int:
    found = re.search(rf"{name}{_IS}([0-9]{{1,9}})\b", options)
    return int(found[1]) if found else default


def consul_servers(reading: Doubts, agents: Sequence[Instance]) -> list[Instance]:
    """Return the agents that vote. There are none if all join servers elsewhere (D2)."""
    options = {agent: _options(agent) for agent in agents}

    def having(pattern: str) -> list[Instance]:
        return [agent for agent in agents if re.search(pattern, options[agent])]

    servers = having(rf"(?<!\S)--?(server|dev)(?!\S)|\bserver{_IS}true|agent_mode=server")
    joining = having(r"[-_]join")
    if len(agents) == 1 and not joining:
        return [*agents]
    expected = [_number("bootstrap[-_]expect", options[server], 0) for server in servers]
    founders = having(rf"(?<!\S)--?(bootstrap|dev)(?!\S)|\bbootstrap{_IS}true")
    centres = {dc for text in options.values() for dc in re.findall(rf"datacenter{_IS}(\w+)", text)}
    unclear = [agent for agent in having("bootstrap[-_]expect") if agent not in servers]
    if len(joining) < len(agents) - 1 or len(founders) + expected.count(1) > 1 or len(centres) > 1:
        reason = "the files do not show that the Consul agents join one cluster"
        reading.missing(ALL, agents[0].place, reason)
    elif max(expected, default=0) > len(servers):
        reason = "bootstrap-expect is higher than the number of Consul servers in these files"
        reading.unknown(SURVIVAL, servers[0].place, reason)
    elif unclear or having("non.voting|read.replica") or (not servers and joining != [*agents]):
        reason = "the files do not show which Consul agents are voting servers"
        reading.missing(SURVIVAL, agents[0].place, reason)
    return servers


def check_ensemble(reading: Doubts, servers: Sequence[Instance]) -> None:
    """Check that each ZooKeeper server lists all the servers, with one vote each (D4)."""
    ids = [_number("(?:my|server)_id", _options(own), -n) for n, own in enumerate(servers, 1)]
    if len({*ids}) < len(ids):
        reading.unknown(ALL, servers[0].place, "two ZooKeeper servers have the same id")
    for server in servers:
        options = _options(server)
        if max(1, len(re.findall(r"[\w}\]]:[0-9]++:[0-9]++", options))) != len(servers):
            reason = "the files do not show that exactly these ZooKeeper servers form one ensemble"
            reading.missing(ALL, server.place, reason)
        elif re.search(r"observer|\b(group|weight)\.[0-9]|oraclepath", options):
            reason = "quorate does not model ZooKeeper's observers, weights or oracle"
            reading.unknown(SURVIVAL, server.place, reason)


def deployed_voters(deployment: Deployment, reading: Reading) -> Sequence[Instance]:
    """Return the DCS voters without reading Patroni's settings, or none if they are in doubt."""
    etcd, consul, zookeeper = (
        [own for own in deployment.instances if own.program == program]
        for program in ("etcd", "consul", "zookeeper")
    )
    doubts = Doubts(reading.place)
    # Other products use Consul and ZooKeeper too, so one of Patroni's keys must name them.
    if consul and reading.mentions(r"(?i)consul(_|:\s+)(host|url)\b"):
        voters = consul_servers(doubts, consul)
    elif zookeeper and reading.mentions(r"(?i)zookeeper(_|:\s+)hosts\b"):
        check_ensemble(doubts, voters := zookeeper)
    else:
        return etcd
    return etcd or ([] if doubts.unmodelled else voters)


def longest_session(servers: Sequence[Instance]) -> float:
    """Return the session timeout that all ZooKeeper servers grant, in seconds (D5)."""

    def milliseconds(options: str) -> int:
        tick = _number("tick_?time", options, _TICK_MILLISECONDS)
        return _number("max_?session_?timeout", options, _MOST_TICKS * tick)

    return min(map(milliseconds, [*map(_options, servers)] or [""])) / 1000
