"""Reads a Compose project as a deployment, and reports what the project leaves open."""

import os
import re
from collections.abc import Sequence
from itertools import combinations
from pathlib import Path, PurePosixPath

from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.deployment.compose.document import RESOLVED, launchers, pairs, resolved
from quorate.families.deployment.compose.formation import check_formation
from quorate.families.deployment.compose.hosts import joined
from quorate.families.deployment.compose.recognition import SOURCE
from quorate.families.deployment.compose.services import Service
from quorate.families.deployment.containers import (
    export_remedy,
    followed,
    instances_of,
    may_run,
    outlined,
)
from quorate.families.deployment.export import SetAtStartupError
from quorate.families.deployment.hosts import remote
from quorate.families.deployment.reading import ALL, SURVIVAL, WRITES, Reading
from quorate.families.deployment.records import Deployment, Instance, Text, volume_at
from quorate.families.kit.cluster import MOST_NODES
from quorate.families.kit.runs import named
from quorate.families.kit.scheduling import Limit, Scheduling
from quorate.files.source import shown
from quorate.text import LISTED, abridged, enumerated

_ADDRESS = re.compile(r"(?<![\w.$-])(?:\d++(?:\.\d++){3}(?!/\d)|[a-z][\w.-]*+(?=:\d{4,5}\b))")
_NEEDS = {"sentinel": "redis", "patroni": "etcd"}


def read(every: Sequence[Text], reading: Reading) -> Deployment:
    """Read the one of these files that Compose would start."""
    own = [text for text in every if SOURCE.deploys(reading.family, text.path, text.text)] or every
    file = chosen_file(own)
    if (hosts := SOURCE.companions(file.path, [text.path for text in every]))[1:]:
        for text in every:
            if text.path not in hosts:
                reading.put_back(text)
        return joined({t.path: services_in(t, reading) for t in every if t.path in hosts}, reading)
    services = services_in(file, reading)
    # The sentinels and the servers, or Patroni and etcd, are often started as two projects.
    if (needed := _NEEDS.get(reading.family)) and not any(
        may_run(s.container, needed, reading) for s in services
    ):
        rest = [text for text in every if text not in own and needed in text.text]
        if len(rest) == 1 and not rest[0].path.stem.endswith(".override"):
            taken = {service.name for service in services}
            added = services_in(rest[0], reading)
            if not any(service.name in taken for service in added):
                services += added
                reading.condition(
                    ALL, f"the project is started together with {_relative(rest[0], file)}"
                )
    used = {value.place.source for service in services for _, value in service.settings.leaves()}
    others = (text for text in every if text in own or text.path.parent == file.path.parent)
    if unused := [_relative(text, file) for text in others if text.source not in used]:
        names = enumerated(abridged(unused, LISTED))
        condition = f"the project is started without {names}"
        reading.condition(ALL, condition)
        reading.outline_conditions.append(condition)
    if unused and (extra := _started_with(unused, file)):
        reason = f"the project's scripts start Compose with {extra} too; {RESOLVED}"
        reading.unknown(ALL, Place(file.source), reason)
    else:
        reading.offer_outline(lambda before: _outline(services, before))
    instances = instances_of((service.container for service in services), reading)
    members = [s for s in services if any(i.unit.name == s.name for i in instances)]
    if not members:
        return Deployment()
    is_hidden = any(reading.family in own.key for own in services if own not in members)
    if is_hidden and all(own.program != reading.family for own in instances):
        remedy = export_remedy(reading, "compose")
        reason = f"quorate cannot tell how {reading.family} is started; {remedy}"
        raise SetAtStartupError(reason, file.source)
    for member in members:
        member.check(members)
    check_network(members, reading)
    check_formation(services, instances, reading)
    _check_shared_files(instances, reading)
    return Deployment(instances, scheduling=_scheduling(members, reading))


def _outline(services: Sequence[Service], reading: Reading) -> Deployment:
    """List the instances, unless the project may be only one host's part of a cluster."""
    instances = outlined((service.container for service in services), reading)
    # A file for one of several hosts starts each program only once.
    may_be_per_host = len({own.program for own in instances}) == len(instances)
    for own in (s for s in services if any(i.unit.name == s.name for i in instances)):
        networks = own.document["networks"].entries.values()
        is_open = any(n["external"] or n["driver"].text not in {"", "bridge"} for n in networks)
        is_open |= bool(own.settings["network_mode"])
        if own.settings["deploy.mode"] or (is_open and may_be_per_host):
            return Deployment()
        # Other hosts cannot join etcd through its client port.
        has_ports = any(not str(p.data).endswith(":2379") for p in own.settings["ports"].items)
        if (is_open or has_ports) and _names_other_hosts(own, services):
            return Deployment()
    return Deployment(instances)


def _names_other_hosts(member: Service, services: Sequence[Service]) -> bool:
    """Whether a member names addresses outside the project."""
    own = member.container
    words = (word.text for word in (*own.entrypoint, *own.command, *own.environment.values()))
    named_hosts = remote(_ADDRESS.findall(" ".join((*words, *followed(own).scripts))))
    known = remote(name for s in services for name in (s.key, s.name, *s.container.unit.addresses))
    return bool(member.settings["extra_hosts"] or {*named_hosts} - {*known})


def _started_with(unused: Sequence[str], file: Text) -> str | None:
    """Return a file that every start command in the project's scripts adds to the Compose file."""
    commands = [
        {*re.findall(r"(?:-f|--file)[ =](?:\./)?(\S+)", line)}
        for _, text in launchers(file)
        for line in re.findall(r"compose (.{0,500}?)\bup\b", text.replace("\\\n", " "))
    ]
    for name in unused:
        if commands and all({name, file.path.name} <= files for files in commands):
            return name
    return None


def chosen_file(own: Sequence[Text]) -> Text:
    chosen = SOURCE.alternatives([text.path for text in own])
    file, *more = (text for text in own if text.path in chosen)
    if more:
        raise InputError(f"this is a second Compose file; name one, or {RESOLVED}", more[0].source)
    return file


def _relative(other: Text, file: Text) -> str:
    return shown(Path(os.path.relpath(other.path, file.path.parent)))


def services_in(file: Text, reading: Reading) -> list[Service]:
    document = resolved(file, reading)
    if not document["services"].entries:
        raise InputError(
            "there are no services here; check the indentation", document["services"].place
        )
    services: list[Service] = []
    for key, settings in document["services"].entries.items():
        count = (settings["scale"] or settings["deploy.replicas"]).number(1)
        if count > MOST_NODES or len(services) > 4 * MOST_NODES:
            reason = "there are too many containers; remove unrelated services"
            raise InputError(reason, settings.place)
        for name in [key] if count == 1 else [f"{key}-{number + 1}" for number in range(count)]:
            services.append(Service(key, name, document, file.path.parent, reading))
    return services


def check_network(members: Sequence[Service], reading: Reading) -> None:
    if not set.intersection(*(member.networks for member in members)):
        reason = "the services have no network in common, and quorate does not model that"
        reading.unknown(ALL, members[0].place, reason)
    fixed = {member.name: member.fixed_addresses for member in members}
    taken = {address for own in fixed.values() for address in own}
    for member in members:
        hosts = member.settings["extra_hosts"]
        for entry, value in pairs(hosts).items():
            name, _, address = entry.partition(":")
            if name not in fixed:
                continue
            reading.condition(SURVIVAL, "extra_hosts has the right address of each member")
            given = {address, *(own.text for own in value.items)} - {""}
            is_published = any(own.name == name and own.settings["ports"] for own in members)
            is_wrong = given & taken or (fixed[name] and not is_published)
            if is_wrong and name != member.name and not given & fixed[name]:
                reason = f"extra_hosts has the wrong address for {named([name])}; correct it"
                reading.unknown(SURVIVAL, hosts.place, reason)


def _check_shared_files(instances: Sequence[Instance], reading: Reading) -> None:
    """Report a configuration file in which several members overwrite each other's settings."""
    seen: dict[PurePosixPath, list[str]] = {}
    for own in instances:
        for word in own.arguments[:1]:
            path = PurePosixPath("/", own.directory, word.text)
            volume, file = volume_at(str(path), own.unit.volumes), own.files.read(word.text)
            if not (file and volume and volume.shared_as and volume.is_writable):
                continue
            shared, words = volume.shared_as / path.relative_to(volume.path), file.text.split()
            # A sentinel stores its ID in the file, and ignores the others that have the same ID.
            stores_id = own.program == "sentinel" and str(path) != volume.path
            if shared in seen and (stores_id or seen[shared] != words):
                reason = "several members write to one configuration file here; give each its own"
                reading.unknown(WRITES, volume.place, reason)
            seen[shared] = words


def note_separate_hosts(place: Place, reading: Reading) -> None:
    text = (
        "each service is treated as a separate host; if they share one machine, as is "
        "likely, that machine is a single point of failure"
    )
    reading.note(NoteKind.ASSUMED, place, text, id="compose-hosts")


def _scheduling(members: Sequence[Service], reading: Reading) -> Scheduling | None:
    """Return the rules by which Swarm places the members, unless they leave it no choice."""
    if not any(member.placement.settings.data for member in members):
        note_separate_hosts(members[0].place, reading)
        return None
    every = [*combinations(members, 2)]
    settled = [(a, b) for a, b in every if a.placement.is_settled_with(b.placement)]
    if not (unsettled := [pair for pair in every if pair not in settled]):
        return None
    # Only the Swarm knows which machines have a label.
    for one, other in unsettled:
        if one.placement.constraints != other.placement.constraints and all(
            member.placement.constraints for member in (one, other)
        ):
            text = (
                f"Swarm may run {named([one.name, other.name])} on one machine; "
                "pin each service with a node.hostname constraint"
            )
            reading.note(NoteKind.WARNING, other.place, text, id="swarm-placement")
            return None
    unplaced = [member for member in members if not member.placement.machine]
    limits = [Limit((a.name, b.name)) for a, b in settled if a in unplaced or b in unplaced]
    for key, member in {member.key: member for member in unplaced}.items():
        if (most := member.placement.settings["max_replicas_per_node"].number(0)) > 1:
            limits.append(Limit(tuple(own.name for own in unplaced if own.key == key), most))
    return Scheduling(tuple(own.name for own in unplaced), tuple(limits), scheduler="Swarm")
