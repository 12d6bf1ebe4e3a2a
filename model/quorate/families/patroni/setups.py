"""Finds each member's own settings: its patroni.yml, and the variables that override it."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from quorate.errors import InputError
from quorate.families.kit.databases.compose import Service
from quorate.families.kit.databases.hosts import Process, remote
from quorate.families.kit.databases.reading import ALL, WRITES, Reading
from quorate.families.kit.databases.values import Value, from_environment, from_yaml
from quorate.families.kit.runs import named
from quorate.families.patroni.known import LOCAL, STORES

_SECTIONS = {"restapi", "postgresql", "etcd", "etcd3", "ctl", "log", "citus", *STORES}
_OF_USERS = re.compile(r"(superuser|replication|rewind)_.*|.*_(password|options)|log(level|format)")
_ADDRESSES = ("restapi.connect_address", "postgresql.connect_address", "restapi.listen")


@dataclass(frozen=True)
class Setup:
    """It `is_whole` unless the file is inside an image."""

    settings: Value
    process: Process
    is_whole: bool = True


def _with_variables(settings: Value, variables: Mapping[str, Value], reading: Reading) -> Value:
    for variable, value in variables.items():
        name = variable.removeprefix("PATRONI_").lower()
        if not (variable.startswith("PATRONI_") and value.text) or _OF_USERS.fullmatch(name):
            continue
        section, _, key = name.partition("_")
        is_read = section != "postgresql" or re.fullmatch(r"listen|pgpass|.*_(address|dir)", key)
        if name in {"name", "scope", "namespace"}:
            settings = settings.with_value(name, value)
        elif section in _SECTIONS and key and is_read:
            settings = settings.with_value(f"{section}.{key}", value)
        elif name != "configuration":
            reason = f"Patroni has no variable {named([variable])}, but a script may read it"
            reading.unknown(WRITES, value.place, f"{reason}; give the patroni.yml that runs")
    return settings


def _addresses(settings: Value) -> tuple[str, ...]:
    return remote(settings[key].text for key in _ADDRESSES)


def _of_services(reading: Reading, services: Sequence[Service]) -> Iterator[Setup]:
    found: dict[Service, Value] = {}
    for service in services:
        is_other = re.search("etcd|haproxy|pgbouncer|exporter|patronictl|confd", service.program)
        mounted = [path for path in service.mounted(".yml", ".yaml") if "patroni" in path]
        is_named = (
            re.search("patroni|spilo", service.program) or "PATRONI_NAME" in service.variables
        )
        if is_other or not (is_named or mounted):
            continue
        paths = [
            word.text for word in service.words if word.text.endswith((".yml", ".yaml"))
        ] or mounted
        found[service] = Value(None, service.place)
        if len(paths) == 1 and (file := service.file(paths[0])):
            found[service] = from_yaml(file.text, file.source)
        elif whole := service.variables.get("PATRONI_CONFIGURATION"):
            found[service] = from_yaml(
                "\n" * (whole.place.line or 0) + whole.text, whole.place.source
            )
        if "spilo" in service.image:
            reason = "Spilo writes its patroni.yml at the start; give those of the containers"
            raise InputError(reason, service.place)
    # A single file beside the Compose file is the one in the image.
    loose = reading.take("patroni.yml") if not all(found.values()) else []
    if loose[1:]:
        reason = "no service mounts this file; give either the Compose file or those of the hosts"
        raise InputError(reason, loose[0].source)
    for service, own in found.items():
        settings = own if own or not loose else from_yaml(loose[0].text, loose[0].source)
        settings = _with_variables(settings, service.variables, reading)
        name = "" if "$" in settings["name"].text else settings["name"].text
        yield Setup(settings, service.process("patroni", name, _addresses(settings)), bool(own))


def _of_files(reading: Reading) -> Iterator[Setup]:
    environments = reading.take("patroni environment")
    files = reading.take("patroni.yml")
    for file in files:
        settings = from_yaml(file.text, file.source)
        for own in (own for own in environments if own.home == file.home):
            settings = _with_variables(settings, from_environment(own.text, own.source), reading)
        if not (name := settings["name"].text) or re.search("[${]", name):
            raise InputError(
                "this member has no name; add it, or PATRONI_NAME in a file beside it",
                settings["name"].place,
            )
        addresses = _addresses(settings)
        process = Process("patroni", addresses and remote([*addresses, name]), name, file.home)
        yield Setup(settings, reading.add(process))
    for own in environments:
        if all(file.home != own.home for file in files):
            raise InputError(
                "these variables are for a patroni.yml; put it beside them", own.source
            )


def read_setups(reading: Reading, services: Sequence[Service]) -> dict[str, Setup]:
    """By the names of the members."""
    setups: dict[str, Setup] = {}
    for setup in (*_of_services(reading, services), *_of_files(reading)):
        settings, name = setup.settings, setup.process.name
        for section in STORES.keys() & settings.entries.keys():
            reason = (
                f"this cluster keeps its state in {STORES[section]}, "
                "and quorate checks Patroni only on etcd"
            )
            raise InputError(reason, settings[section].place)
        if name in setups:
            reason = f"a second member is called {named([name])}; keep one file for each"
            raise InputError(reason, settings["name"].place)
        setups[name] = setup
        reading.look_up(LOCAL, leaves(settings))
    for key, default in (("scope", ""), ("namespace", "service")):
        values = {
            s.settings[key].text.strip("/") or default: s.settings[key] for s in setups.values()
        }
        values.pop("", None)
        if len(values) > 1:
            reason = (
                f"the members differ in {key}, so they are several clusters; give one, "
                "or use quorate audit"
            )
            raise InputError(reason, [*values.values()][1].place)
    if len({bool(s.settings["etcd"]) for s in setups.values() if s.is_whole}) > 1:
        reason = "some members use etcd and others etcd3, which do not see each other's keys"
        reading.unknown(ALL, reading.place, reason)
    return setups


def leaves(settings: Value) -> Iterator[tuple[str, Value]]:
    """Without the sections of the methods that create a replica. PostgreSQL ignores the case of its
    parameters, unlike Patroni."""
    methods = (
        settings["postgresql.create_replica_methods"]
        or settings["postgresql.create_replica_method"]
    )
    sections = tuple(f"postgresql.{m.text}." for m in methods.items if m.text != "parameters")
    for path, value in settings.leaves():
        if not path.startswith(sections):
            yield path.lower() if path.startswith("postgresql.parameters.") else path, value
