"""Reads the options of etcd processes from units, environment files, YAML and manifests."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Literal

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.deployment.hosts import Process, remote
from quorate.families.deployment.reading import ALL, Reading, Text
from quorate.families.deployment.records import Instance
from quorate.families.deployment.values import (
    Value,
    from_environment,
    from_yaml,
    key_name,
    lines_of,
    without_logins,
    words_of,
)
from quorate.families.etcd.readers.outputs import Listed
from quorate.families.etcd.readers.versions import (
    Versions,
    check_flags,
    version_in,
    without_ignored,
)
from quorate.families.etcd.settings import SETTINGS, SWITCHES, type_of
from quorate.families.etcd.value_types import DURATION, SWITCH, YAML_SWITCH
from quorate.families.kit.agreement import MemberSettings
from quorate.families.kit.settings import Version
from quorate.families.kit.value_types import TEXT

_COMMAND = re.compile(r"ExecStart=|(?:exec )?(?:\S*/)?etcd\s")
_VARIABLE = re.compile(r"\$(?:\{(\w+)\}|\((\w+)\)|(\w+))")
_YAML_STRINGS = ("name", "data-dir", "wal-dir", "auto-compaction-retention")


@dataclass(frozen=True)
class Setup:
    """The parsed `options` of one process, or a part of them, from a text of the given `kind`.

    The kind is empty for the command and the variables of a deployed instance.
    """

    options: Value
    process: Process
    kind: str = ""
    version: Version = ()
    has_unseen_variables: bool = False
    """Whether an image, or an EnvironmentFile that was not supplied, may set further options."""
    is_export: bool = False

    @property
    def first_members(self) -> list[Listed]:
        urls: dict[str, list[str]] = {}
        for entry in _split(self.options["initial-cluster"].text):
            name, _, url = entry.partition("=")
            if not (name and url) or "$" in entry:
                return []
            urls.setdefault(name, []).append(url)
        return [Listed("", name, tuple(urls[name]), is_learner=False) for name in sorted(urls)]

    def values(self, name: str) -> list[Any]:
        """The value of an option, or else the defaults that it may have in this version."""
        if self.options[name].text:
            return [self.options[name].data]
        if name == "enable-grpc-gateway" and self.kind == "etcd yaml" and self.version < (3, 5):
            return [False] if self.version else [False, True]  # E9
        return [*map(type_of(name).parse, SETTINGS.default_values(name, self.version))] or [""]

    def is_on(self, name: str) -> bool:
        """Whether a switch is on, or is a variable that may turn it on."""
        return bool(self.values(name)[0])

    def is_certain(self, name: str) -> bool:
        """Whether the files decide an option, by a literal value or by its default."""
        value = self.options[name]
        return value.is_literal if value else self.is_complete and not self.has_unseen_variables

    def compared(self, member: str) -> MemberSettings:
        given = (leaf for leaf in self.options.entries.items() if leaf[1].data != "")
        values = {name: (value.flat_text or None, value.place) for name, value in given}
        return MemberSettings(member, self.options.place, values, self.version, self.is_complete)

    def urls(self, name: str) -> list[str]:
        return _split(str(self.values(name)[0]))

    @property
    def may_share_ports(self) -> bool:
        """Whether socket-reuse-port may be on. An export leaves that option out (E18)."""
        if option := self.options["socket-reuse-port"]:
            return option.text.lower() not in {"", "false", "f", "0"}
        return self.is_export and not (3, 0) <= self.version < (3, 5)

    @property
    def is_complete(self) -> bool:
        """Whether absent options have their defaults. A drop-in file names no addresses."""
        has_urls = any(name.endswith("-urls") for name in self.options.entries)
        return has_urls and not self.options["config-file"]


def merged(setups: Sequence[Setup]) -> Setup:
    """Combine the files of one member. A YAML file in use replaces flags and variables (E3)."""
    files = [setup for setup in setups if setup.kind == "etcd yaml"]
    others = [setup for setup in setups if setup not in files]
    version = max(setup.version for setup in setups)
    is_named = any(setup.options["config-file"] for setup in others)
    setups = files if files and (is_named or not any(s.is_complete for s in others)) else others
    options = {name: value for setup in setups for name, value in setup.options.entries.items()}
    return replace(setups[0], options=replace(setups[0].options, data=options), version=version)


def read_setups(reading: Reading, versions: Versions) -> Iterator[Setup]:
    for instance in reading.instances("etcd"):
        version = instance.version or versions.on(instance.unit.name)
        yield _of_instance(reading, instance, version)
    reading.set_aside("etcd")
    files = reading.take("etcd manifest", "etcd yaml", "etcd environment", "etcd arguments")
    given = []
    for file in files:
        beside = [other for other in files if other.home == file.home and other is not file]
        version = versions.on(file.home)
        is_export = bool(re.fullmatch(r"etcd-[0-9]+\.(env|yml)", file.path.name))
        if file.kind == "etcd yaml":
            options = _from_yaml(file)
        elif file.kind == "etcd manifest":
            options, version = _from_manifest(reading, file, version)
            options = _parsed(options, "flags")
        else:
            options = _parsed(
                _from_unit(reading, file, beside, version), "generated" if is_export else "flags"
            )
        has_unseen = "envFrom" in file.text or ("EnvironmentFile" in file.text and not beside)
        given.append((without_ignored(options, version), file, version, has_unseen, is_export))
    for options, file, version, has_unseen, is_export in given:
        addresses = _addresses(options, [other for other, *_ in given])
        name = "" if re.search("[$%]", options["name"].text) else options["name"].text
        process = reading.add(Process("etcd", addresses, name, file.home, place=options.place))
        reading.assembly.stores(process, options["data-dir"].text)
        yield Setup(options, process, file.kind, version, has_unseen, is_export)


def _of_instance(reading: Reading, instance: Instance, version: Version) -> Setup:
    flags = _flags(reading, instance.arguments, {})
    # An image's profile adds defaults, which the image may not pass on as variables.
    given = {k: v for k, v in instance.environment.items() if v.place is not instance.place}
    _check_repeated(reading, flags, given, version)
    check_flags(reading, flags, version)
    options = Value(_from_variables(reading, instance.environment, version) | flags, instance.place)
    kind, path = "", options["config-file"].text
    if instance.settings:
        options = _parsed(_flattened(instance.settings), "generated")
    elif path and (file := instance.files.read(path)):
        options, kind = _from_yaml(file), "etcd yaml"
    else:
        options = _parsed(options, "flags")
    options = without_ignored(options, version)
    process = reading.assembly.start(instance, options["name"].text, _addresses(options))
    reading.assembly.stores(process, options["data-dir"].text or f"{process.name}.etcd")
    reading.assembly.stores(process, options["wal-dir"].text)
    return Setup(options, process, kind, version, has_unseen_variables=not kind)


def _check_repeated(
    reading: Reading, flags: Mapping[str, Value], variables: Mapping[str, Value], version: Version
) -> None:
    """Check for options that are given both as a flag and as a variable (E18)."""
    if "config-file" in flags or "ETCD_CONFIG_FILE" in variables or () < version < (3, 4):
        return
    # A start script or a wrapper such as env -u may unset the variable. Both are already unknown.
    if reading.has_unclear_start or not all(map(SETTINGS.entry, flags)):
        return
    for name in flags:
        if value := variables.get(variable := f"ETCD_{name.upper().replace('-', '_')}"):
            reason = f"etcd 3.4 and later do not start with both --{name} and {variable}"
            is_certain = bool(version) and value.is_literal
            reading.obstacle(
                value.place, reason, "remove one of them", id="cannot-start", is_certain=is_certain
            )


def _from_yaml(file: Text) -> Value:
    # The export script quotes every value, whatever its type was.
    is_quoted = re.fullmatch(r'([a-z0-9-]+: ".*"\n*)+', file.text.lstrip())
    is_export = is_quoted and re.fullmatch(r"etcd-[0-9]+\.yml", file.path.name)
    document = from_yaml(file.text, file.source, allows_tabs=True)
    return _parsed(_flattened(document), "generated" if is_export else "yaml")


def _parsed(options: Value, syntax: Literal["flags", "yaml", "generated"]) -> Value:
    """Give each option its type. Every form of input passes through here (E17)."""
    parsed = {}
    for name, given in options.entries.items():
        # The export script keeps only the first word of a list or of a folded value.
        if syntax == "generated" and re.search(r"^[\[>|]|,$", str(given.data)):
            parsed[name] = given
            continue
        is_yaml_switch = syntax != "flags" and type_of(name) is SWITCH
        value = given
        if syntax != "flags" and type_of(name) is not TEXT and _is_whole_float(str(given.data)):
            value = replace(given, data=int(float(given.data)))
        parsed[name] = value.parsed(name, YAML_SWITCH if is_yaml_switch else type_of(name))
        if syntax == "yaml" and (remedy := _wrong_quotes(name, value, parsed[name])):
            text = f"{name} has the wrong YAML type, so etcd does not start; {remedy}"
            note = Note(NoteKind.WARNING, value.place, text, id="rejected-value", subjects=(name,))
            parsed[name] = replace(parsed[name], problem=note)
    return replace(options, data=parsed)


def _is_whole_float(text: str) -> bool:
    """Whether this is a YAML float such as 8.0e+09, which etcd accepts as an integer."""
    is_float = re.fullmatch(r"[0-9]{1,18}(?=[.eE])(\.[0-9]+)?([eE][-+][0-9]{1,2})?", text)
    return bool(is_float) and float(text).is_integer()


def _wrong_quotes(name: str, given: Value, parsed: Value) -> str:
    """Return the remedy for a value of the wrong YAML type, or an empty string."""
    if isinstance(given.data, int) and name in _YAML_STRINGS:
        return "put the value in quotes"
    # Unlike PyYAML, etcd's parser reads a plain y or n as a boolean, and 0o17 as a number.
    is_string = isinstance(given.data, str) and not re.fullmatch("(?i)[yn]|0o[0-7]+", given.data)
    return (
        "remove the quotes"
        if (is_string or given.is_quoted) and isinstance(parsed.data, int)
        else ""
    )


def _split(urls: str) -> list[str]:
    return [*filter(None, map(str.strip, without_logins(urls).split(",")))]


def _addresses(options: Value, members: Sequence[Value] = ()) -> tuple[str, ...]:
    """A client URL that several members advertise is a load balancer's, and identifies no host."""
    peer, client = "initial-advertise-peer-urls", "advertise-client-urls"
    own = options[peer].text
    others = (other for other in members if own and other[peer].text not in {"", own})
    shared = {url for other in others for url in _split(other[client].text)}
    clients = (url for url in _split(options[client].text) if url not in shared)
    return remote((*_split(own), *clients, *_split(options["listen-peer-urls"].text)))


def _flattened(document: Value) -> Value:
    """Give the options in the TLS sections of a YAML file the names of their flags."""
    options = {
        key_name(re.sub(r"(client-)?transport-security\.", "", path)): value
        for path, value in document.leaves()
    }
    return replace(document, data=options)


def _from_manifest(reading: Reading, file: Text, version: Version) -> tuple[Value, Version]:
    """Return the options of a static pod, and the version of its image or else the given one."""
    spec = from_yaml(file.text, file.source, allows_tabs=True)["spec"]
    for container in spec["containers"].items:
        command = container["command"].items
        if not command and "etcd" in container["image"].text:
            command = [Value("etcd", container.place)]
        if (words := _after_etcd([*command, *container["args"].items])) is None:
            continue
        variables = {row["name"].text: row["value"] for row in container["env"].items}
        flags = _flags(reading, words, variables)
        version = version_in(container["image"].text) or version
        _check_repeated(reading, flags, variables, version)
        check_flags(reading, flags, version)
        options = _from_variables(reading, variables, version) | flags
        if container["envFrom"]:
            reading.unknown(ALL, container["envFrom"].place, "quorate does not follow envFrom")
        if directory := options.get("data-dir"):
            _check_volumes(reading, directory.text, container, spec)
        return Value(options, Place(file.source)), version
    reading.unknown(ALL, spec.place, "quorate reads only manifests of single pods that run etcd")
    return Value({}, Place(file.source)), version


def _check_volumes(reading: Reading, directory: str, container: Value, spec: Value) -> None:
    mounts = container["volumeMounts"].items
    names = {m["name"].text for m in mounts if directory.startswith(m["mountPath"].text)}
    for volume in (volume for volume in spec["volumes"].items if volume["name"].text in names):
        reading.check_storage(volume["hostPath.path"])
        if volume["emptyDir"]:
            reason = "the data is in an emptyDir volume, which is deleted with its pod"
            reading.unknown(("no-lost-write",), volume.place, reason, erases_data=True)


def _from_unit(reading: Reading, file: Text, beside: Sequence[Text], version: Version) -> Value:
    """Read a unit, a script or an environment file. The files `beside` it can set variables."""
    variables = from_environment(file.text, file.source)
    own = [*variables]
    if "EnvironmentFile" in variables:
        given = [other for other in beside if other.kind in {"etcd environment", "etcd arguments"}]
        if not given:
            reading.condition(
                ALL, "etcd's EnvironmentFile, which was not supplied, changes no relevant option"
            )
        # Debian's unit passes on DAEMON_ARGS, which is usually not set.
        variables.setdefault("DAEMON_ARGS", Value("", Place(file.source)))
        for other in given:
            variables |= from_environment(other.text, other.source)
    options = _from_variables(reading, {name: variables[name] for name in own}, version)
    for line in lines_of(file.text, file.source, joined=True):
        if _COMMAND.match(line.text):
            words = words_of(line)
            arguments = _after_etcd(words)
            flags = _flags(reading, words[1:] if arguments is None else arguments, variables)
            if arguments is not None:
                check_flags(reading, flags, version_in(line.text) or version)
            # A script may not export its variables, and a container does not inherit them.
            if re.match(r"ExecStart=(\S*/)?etcd\s", line.text):
                _check_repeated(reading, flags, variables, version)
            # Red Hat's unit repeats some variables as flags.
            options |= {k: v for k, v in flags.items() if not re.match(r"\$\{?ETCD_", v.text)}
    return Value(options, Place(file.source))


def _from_variables(
    reading: Reading, variables: Mapping[str, Value], version: Version
) -> dict[str, Value]:
    options: dict[str, Value] = {}
    for name, value in variables.items():
        if re.fullmatch(r"((DAEMON|ETCD)_)?(EXTRA_)?(ARGS|OPTS|OPTIONS|FLAGS)", name):
            flags = _flags(reading, words_of(value), variables)
            check_flags(reading, flags, version)
            options |= flags
        elif name.startswith("ETCD_") and value.text:
            options.setdefault(key_name(name[5:].lower().replace("_", "-")), value)
    return options


def _after_etcd(words: Sequence[Value]) -> Sequence[Value] | None:
    """The arguments of etcd, also where a shell or docker runs it."""
    if len(words) > 2 and re.fullmatch("-[a-z]{0,3}c", words[1].text):
        words = words_of(replace(words[2], data=words[2].text.replace("\\\n", " ")))
    for number, word in enumerate(words, 1):
        if re.fullmatch(r"(ExecStart=)?([^-]\S*/|/)?etcd", word.text):
            return words[number:]
    return None


def _expanded(words: Sequence[Value], variables: Mapping[str, Value]) -> Iterator[Value]:
    def value(match: re.Match[str]) -> str:
        given = variables.get(match[1] or match[2] or match[3])
        return given.text if given else match[0]

    for word in words:
        filled = replace(word, data=_VARIABLE.sub(value, word.text))
        are_flags = word.text.startswith("$") and filled.text.lstrip().startswith("-")
        yield from words_of(filled) if are_flags else [filled]


def _flags(
    reading: Reading, words: Sequence[Value], variables: Mapping[str, Value]
) -> dict[str, Value]:
    """Read a command line. A flag without a value is true."""
    flags: dict[str, Value] = {}
    open_flag = previous = ""
    for word in _expanded(words, variables):
        name, sign, text = word.text.lstrip("-").partition("=")
        is_flag = word.text.startswith("-")
        # A value, such as a password, may begin with a dash.
        if open_flag and not (is_flag and SETTINGS.entry(name)):
            flags[open_flag], open_flag = word, ""
        elif is_flag:
            # Another program's short option may have a password attached, as in mysql -pSECRET.
            is_long = word.text.startswith("--") or SETTINGS.entry(name)
            name = key_name(name if is_long else name[:1])
            flags[name] = replace(word, data=text if sign else True)
            open_flag = "" if sign or re.fullmatch(SWITCHES, name) else name
        elif word.text in {"true", "false"} and previous.lstrip("-") in flags:
            problem = f"etcd does not start with a space between {previous} and its value"
            reading.defect(word.place, problem, f"write {previous}={word.text}", id="cannot-start")
        elif word.text.startswith(("$", "`")):
            reason = "etcd gets further flags from a variable; add the file that sets it"
            reading.unknown(ALL, word.place, reason)
        previous = word.text
    for word in words:
        if (empty := re.fullmatch("--?([a-z0-9-]+)=", word.text)) and _needs_value(empty[1]):
            problem = f"etcd does not start with an empty --{empty[1]}"
            reading.defect(word.place, problem, "give it a value or remove it", id="cannot-start")
    return flags


def _needs_value(flag: str) -> bool:
    """Whether etcd rejects an empty value, which it accepts for strings and lists (E18)."""
    own = type_of(flag)
    is_duration = own is DURATION and flag != "auto-compaction-retention"
    is_number_or_switch = any(isinstance(own.parse(text), int) for text in own.good)
    return is_duration or is_number_or_switch or flag == "initial-cluster-state"
