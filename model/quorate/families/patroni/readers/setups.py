"""Finds each member's own settings: its patroni.yml, and the variables that override it."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches
from functools import reduce
from pathlib import PurePosixPath

from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.deployment.hosts import Process, remote
from quorate.families.deployment.reading import ALL, WRITES, Claims, Reading, Text
from quorate.families.deployment.records import Instance
from quorate.families.deployment.values import (
    Value,
    commonest_first,
    from_environment,
    from_yaml,
    key_name,
)
from quorate.families.kit.origin import shortened
from quorate.families.kit.runs import named
from quorate.families.kit.settings import Harmless, Modelled, SettingsTable
from quorate.families.patroni.settings import (
    DYNAMIC,
    HIDDEN,
    LOCAL,
    SHARED_ONLY,
    STORES,
    is_ignored,
)
from quorate.families.patroni.value_types import MARGIN, OFF, SECONDS, TRUTH

_SECTIONS = {"restapi", "postgresql", "etcd", "etcd3", "ctl", "log", "citus", *STORES}
_OF_USERS = re.compile(r".*_(password|options)|log(level|format)")
_LOCAL_KEYS = {*_SECTIONS, "scope", "namespace", "name", "bootstrap", "tags", "watchdog"}
_ADDRESSES = ("restapi.connect_address", "postgresql.connect_address", "restapi.listen")


@dataclass(frozen=True)
class Setup:
    """One Patroni member's configuration. It `is_whole` unless the file is inside an image."""

    settings: Value
    process: Process
    is_whole: bool = True
    listed_at: str = ""
    """The member's address in patronictl list."""

    @property
    def endpoint(self) -> str:
        """The address and port at which the other members reach PostgreSQL."""
        own = self.settings["postgresql.connect_address"] or self.settings["postgresql.listen"]
        return own.text or self.listed_at


def parsed(table: SettingsTable[Claims], value: Value, path: str = "") -> Value:
    """Give each setting its type. Every form of input passes through here (C8)."""
    if path == "bootstrap.dcs":
        return parsed(DYNAMIC, value)
    if isinstance(value.data, dict):
        prefix = path and f"{path}."
        entries = {key: parsed(table, inner, prefix + key) for key, inner in value.data.items()}
        return replace(value, data=entries)
    name = path.lower() if path.startswith("postgresql.parameters.") else path
    if table is LOCAL and name.endswith(SHARED_ONLY):
        return value
    value_type = table.type_of(name)
    if table is DYNAMIC and value_type is SECONDS and value.data in (None, ""):
        # Patroni does not treat an empty timer as an absent one.
        value = replace(value, data="null")
    # Patroni does not convert these strings, so their quotes make them invalid.
    if isinstance(text := value.data, str) and (
        (value_type is TRUTH and text.lower() in OFF)
        or (value_type is MARGIN and text.lstrip("-").isdigit())
    ):
        value = replace(value, data=f'"{text}"')
    return value.parsed(key_name(name), value_type)


def are_shown(*secrets: Value) -> bool:
    """Whether the files show these values, rather than variables or an export's placeholder."""
    return all(value.is_literal and value.text != HIDDEN for value in secrets)


def _with_variables(settings: Value, variables: Mapping[str, Value], reading: Reading) -> Value:
    for variable, value in variables.items():
        name = variable.removeprefix("PATRONI_").lower()
        if not (variable.startswith("PATRONI_") and value.text):
            continue
        section, _, key = name.partition("_")
        is_read = section != "postgresql" or re.fullmatch(r"listen|pgpass|.*_(address|dir)", key)
        if name in {"name", "scope", "namespace"}:
            settings = settings.with_value(name, value)
        elif section in {"superuser", "replication", "rewind"}:
            settings = settings.with_value(f"postgresql.authentication.{section}.{key}", value)
        elif section in {"restapi", "ctl"} and key in {"username", "password"}:
            settings = settings.with_value(f"{section}.authentication.{key}", value)
        elif section in _SECTIONS and key and is_read:
            settings = settings.with_value(f"{section}.{key}", value)
        elif name != "configuration" and not _OF_USERS.fullmatch(name):
            shown = named([key_name(variable)])
            reason = f"Patroni has no variable {shown}, but a script may read it"
            reading.unknown(
                WRITES, value.place, f"{reason}; supply the patroni.yml that Patroni actually uses"
            )
    return settings


def _addresses(settings: Value) -> tuple[str, ...]:
    return remote(settings[key].text for key in _ADDRESSES)


def _configured(instance: Instance) -> Value:
    """Read the file, the directory (C7) or the variable with which Patroni is started."""
    if instance.settings:
        return instance.settings
    words = [word.text.rstrip("/") for word in instance.arguments if word.text[:1] != "-"]
    documents = (path for path in instance.files.paths() if path.endswith((".yml", ".yaml")))
    paths = sorted({path for path in documents if str(PurePosixPath(path).parent) in words})
    files = filter(None, map(instance.files.read, paths or words[:1]))
    parts = [from_yaml(file.text, file.source) for file in files]
    if not parts and (whole := instance.environment.get("PATRONI_CONFIGURATION")):
        return from_yaml("\n" * (whole.place.line or 0) + whole.text, whole.place.source)
    return reduce(Value.patched, parts, Value(None, instance.place))


def _of_instances(reading: Reading) -> Iterator[Setup]:
    found = {instance: _configured(instance) for instance in reading.instances("patroni")}
    # A single file beside the deployment is the one in the image.
    loose = reading.take("patroni.yml") if not all(found.values()) else []
    if loose[1:]:
        reason = "no service mounts this file; give either the Compose file or the hosts' files"
        raise InputError(reason, loose[0].source)
    for instance, own in found.items():
        settings = own if own or not loose else from_yaml(loose[0].text, loose[0].source)
        settings = parsed(LOCAL, _with_variables(settings, instance.environment, reading))
        if not settings:
            text = f"the Patroni settings of {named([instance.unit.name])} are inside its image"
            text += "; give the patroni.yml of each container"
            reading.note(NoteKind.WARNING, instance.place, text, id="built-image")
        name = "" if "$" in settings["name"].text else settings["name"].text
        yield Setup(
            settings, reading.assembly.start(instance, name, _addresses(settings)), bool(own)
        )


def _documents(reading: Reading) -> tuple[list[tuple[Text, Value]], list[Value]]:
    """The merged files of each member (C7), and the outputs of show-config."""
    texts = reading.take("patroni.yml", "patroni part", "show-config")
    values = {text: from_yaml(text.text, text.source) for text in texts}
    mains = [text for text in texts if text.kind == "patroni.yml"]
    parts = {
        text: [text]
        for text in mains
        if values[text]["restapi"]
        or not any(values[m]["restapi"] for m in mains if m.path.parent == text.path.parent)
        or values[text]["name"]
    }
    shown = []
    for text in (text for text in texts if text not in parts):
        beside = [main for main in parts if main.path.parent == text.path.parent]
        is_local = values[text].entries.keys() <= _LOCAL_KEYS
        is_part = len(beside) == 1 and text.path.suffix in {".yml", ".yaml"}
        is_shared = re.search("show|dynamic|dcs", text.path.stem) and text not in mains
        if is_shared or (text.kind == "show-config" and not (is_part and is_local)):
            shown.append(parsed(DYNAMIC, values[text]))
        elif is_part:
            parts[beside[0]].append(text)
            entries = (LOCAL.entry(path) for path, _ in leaves(values[text]))
            if any(entry and not isinstance(entry.effect, Harmless) for entry in entries):
                said = f"{named([text.path.name])} is merged with the patroni.yml beside it"
                reading.note(NoteKind.ASSUMED, Place(text.source), said, id="merged-files")
        else:
            said = f"{named([text.path.name])} is not read, as it belongs to no single patroni.yml"
            reading.note(NoteKind.WARNING, Place(text.source), said, id="not-read")
    members = [
        (main, reduce(Value.patched, (values[t] for t in sorted(own, key=lambda t: t.path.name))))
        for main, own in parts.items()
    ]
    return members, shown


def _of_files(reading: Reading, files: Sequence[tuple[Text, Value]]) -> Iterator[Setup]:
    environments = reading.take("patroni environment")
    for unit in reading.take("patroni unit"):
        if "EnvironmentFile" in from_environment(unit.text, unit.source) and not environments:
            reading.condition(ALL, "Patroni's EnvironmentFile sets no PATRONI_ variable")
    for file, document in files:
        settings = document
        for own in (own for own in environments if own.home == file.home):
            settings = _with_variables(settings, from_environment(own.text, own.source), reading)
        settings = parsed(LOCAL, settings)
        if not (name := settings["name"].text) or re.search("[${]", name):
            raise InputError(
                "this member has no name; add it, or PATRONI_NAME in a file beside it",
                settings["name"].place,
            )
        addresses = _addresses(settings)
        process = Process(
            "patroni",
            addresses and remote([*addresses, name]),
            name,
            file.home,
            place=settings["name"].place,
        )
        yield Setup(settings, reading.add(process))
    for own in environments:
        if all(file.home != own.home for file, _ in files):
            raise InputError(
                "these variables override a patroni.yml that is missing; put it in the same folder",
                own.source,
            )


def read_setups(reading: Reading) -> tuple[dict[str, Setup], list[Value]]:
    """The settings of the members by their names, and the outputs of show-config."""
    containers = [*_of_instances(reading)]
    reading.set_aside("patroni")
    files, shown = _documents(reading)
    setups: dict[str, Setup] = {}
    for setup in (*containers, *_of_files(reading, files)):
        settings, name = setup.settings, setup.process.name
        if name in setups:
            reason = (
                f"a second member is called {named([name])}; give each member its own name, and "
                "keep one file for each"
            )
            raise InputError(reason, settings["name"].place)
        setups[name] = setup
        reading.assembly.stores(setup.process, settings["postgresql.data_dir"].text)
        look_up(reading, LOCAL, settings)
        _check_watchdog(reading, settings["watchdog"])
    for key, default in (("scope", ""), ("namespace", "service")):
        _refuse_mismatch(key, default, [setup.settings[key] for setup in setups.values()])
    if len({bool(s.settings["etcd"]) for s in setups.values() if s.is_whole}) > 1:
        reason = "some members use etcd and others etcd3, which do not see each other's keys"
        place = next(s.settings["etcd"].place for s in setups.values() if s.settings["etcd"])
        is_mixed = any(s.settings["etcd3"] and not s.settings["etcd"] for s in setups.values())
        reading.obstacle(
            place,
            reason,
            "use etcd3 on all members",
            id="separate-clusters",
            is_certain=is_mixed,
            claims=ALL,
        )
    return setups, shown


def _check_watchdog(reading: Reading, watchdog: Value) -> None:
    """A member that requires a watchdog does not become the leader without one (W1)."""
    device = watchdog["device"]
    is_watchdog = re.fullmatch(r"/dev/.*(?:watchdog|wd).*", device.text)
    if watchdog["mode"].data == "required" and device.is_literal and not is_watchdog:
        reason = "watchdog.device does not look like a watchdog, so this member may never lead"
        reading.unknown(WRITES, device.place, f"{reason}; use a device such as /dev/watchdog")


def _refuse_mismatch(key: str, default: str, values: Sequence[Value]) -> None:
    """Raise `InputError` at the member whose scope or namespace differs from the majority's."""

    def text(value: Value) -> str:
        return value.text.strip("/") or default

    given = commonest_first(filter(text, values), text)
    for value in given:
        if text(value) != text(given[0]):
            reason = (
                f"{key} is {shortened(text(value))} here, but {shortened(text(given[0]))} in "
                f"{given[0].place.source}; correct it, or use quorate audit for separate clusters"
            )
            raise InputError(reason, value.place)


def look_up(reading: Reading, table: SettingsTable[Claims], settings: Value) -> None:
    """Look up each setting, and note the invalid values and the keys that Patroni ignores."""
    reading.note_invalid(settings)
    ignored = {key_name(path): value for path, value in leaves(settings) if is_ignored(table, path)}
    read = ((key_name(path), value) for path, value in leaves(settings))
    reading.look_up(table, (pair for pair in read if pair[0] not in ignored))
    modelled = (name for name, entry in table.names() if isinstance(entry.effect, Modelled))
    given = {key_name(path): value for path, value in leaves(settings)}
    unset = [name for name in modelled if name not in given and name not in table.required]
    # Patroni accepts any tag, so a misspelled tag is not among the ignored keys.
    tags = sorted({key for key in given if key.startswith("tags.")} - dict(table.names()).keys())
    for key in dict.fromkeys((*ignored, *tags)):
        for meant in get_close_matches(key[:80], unset, n=1, cutoff=0.9):
            text = f"Patroni ignores {named([key])}; did you mean {meant}?"
            reading.note(NoteKind.WARNING, given[key].place, text, id="ignored-key")
            ignored.pop(key, None)
    if ignored:
        text = f"Patroni ignores {named([*ignored])}; check the spelling and the indentation"
        reading.note(NoteKind.DOUBTFUL, next(iter(ignored.values())).place, text, id="ignored-key")


def leaves(settings: Value) -> Iterator[tuple[str, Value]]:
    """Each setting with its path, except in the sections of replica creation methods. PostgreSQL
    ignores the case of its parameters, unlike Patroni."""
    methods = (
        settings["postgresql.create_replica_methods"]
        or settings["postgresql.create_replica_method"]
    )
    # Patroni iterates over the value, so the keys of a mapping work like a list.
    names = [*methods.data] if isinstance(methods.data, dict) else [m.text for m in methods.items]
    sections = tuple(f"postgresql.{name}." for name in names if name != "parameters")
    for path, value in settings.leaves():
        if not path.startswith(sections):
            yield path.lower() if path.startswith("postgresql.parameters.") else path, value
