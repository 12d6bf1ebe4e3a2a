"""Decides which program a container runs, from its image and its actual command."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise

from quorate.checker.candidates import TOOLS
from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.deployment.export import SetAtStartupError, Via, export_command
from quorate.families.deployment.images import PROGRAMS, known_image, name_of, version_of
from quorate.families.deployment.profiles import bitnami, spilo
from quorate.families.deployment.reading import ALL, WRITES, Reading
from quorate.families.deployment.records import (
    Files,
    Instance,
    Program,
    Unit,
    Volume,
    volume_at,
)
from quorate.families.deployment.relevance import CHANGES_SETTINGS
from quorate.families.deployment.startup import Launch, Startup
from quorate.families.deployment.values import Value
from quorate.families.kit.runs import named

_LIKE_REDIS = re.compile("redis|valkey|sentinel|keydb|dragonfly")
_LIKE_PATRONI = re.compile("etcd|patroni|spilo|postg(?:res|is)|timescale|citus")
_CLIENTS = re.compile(r"(?:redis|valkey)-(?:cli|benchmark)|etcdctl|patronictl|psql|pgbench")
_OTHER_PRODUCTS = re.compile(
    "redis|valkey|postgres|etcd|mysql|mariadb|mongo|rabbitmq|kafka|memcached|minio|elasticsearch"
)
_RUNTIMES = re.compile("node|golang|maven|gradle|openjdk|eclipse-temurin|php|ruby|rust|aspnet")
_MEMBER_VARIABLES = re.compile("PATRONI_NAME$|ETCD_INITIAL_|(?:REDIS|VALKEY)_REPLICATION_MODE")
_MEMBER_NAME = re.compile(
    rf"(?!wait|watch|check|monitor|observ).*(?:{_LIKE_REDIS.pattern}|{_LIKE_PATRONI.pattern}|sql|pg"
    r"|db|node|member|server|master|primary|replica|slave|standby|witness)(?:[-_.]?\d*|[-_.]\w)"
)
_ADDS_MEMBER = re.compile(
    r"(?i)member add|sentinel monitor|replicaof|slaveof|(?:redis|valkey)-se|\betcd[\s\\]++-"
)
_TEMPLATE = re.compile(r"(?m)^[^#\n]*?(?:\{\{|\$\{\w++:)")
_ARGUMENT = re.compile(r"-.*|.*\.(?:conf|ya?ml)|agent", re.S)
_OWN_SCRIPT = re.compile(
    r"(?:/opt/bitnami/scripts/[\w-]+)?/(?:run|entrypoint)\.sh|/launch\.sh|init"
)


@dataclass(frozen=True, eq=False)
class Container:
    """A container before it starts. Without `entrypoint` and `command`, its image decides."""

    unit: Unit
    place: Place
    image: str
    entrypoint: Sequence[Value] = ()
    command: Sequence[Value] = ()
    environment: Mapping[str, Value] = field(default_factory=dict, repr=False)
    files: Files = field(default_factory=Files)
    directory: str = ""
    volumes: Sequence[Volume] = ()
    via: Via = "compose"


def followed(container: Container) -> Startup:
    """Follow the container's command as far as it is literal."""
    image, unit = known_image(container.image), container.unit
    directory = container.directory or (image.directory if image else "")
    address = next((own for own in unit.addresses if re.fullmatch(r"[\d.]+", own)), unit.name)
    startup = Startup(container.files, container.environment, directory, address, container.image)
    startup.follow([*container.entrypoint, *container.command])
    return startup


def instances_of(containers: Iterable[Container], reading: Reading) -> list[Instance]:
    """Return the instances of the wanted programs, and report the other containers."""
    instances: list[Instance] = []
    others: dict[str, list[Container]] = {}
    startups = {container: followed(container) for container in containers}
    addresses = {k: v for startup in startups.values() for k, v in startup.looked_up.items()}
    runs: list[_Run] = []
    for container, startup in startups.items():
        own = _with_addresses(container, addresses, reading)
        servers = [launch for launch in startup.launches if launch.name in PROGRAMS]
        together = [_Run(own, startup, server, reading) for server in servers]
        # Two commands for one program are more likely alternatives than two instances.
        runs += {run.program: run for run in together}.values() or [
            _Run(own, startup, None, reading)
        ]
        if len({run.program for run in together}) < len(together):
            startup.doubts.append(servers[0].words[0].place)
    for run in runs:
        if run.program and run.program in reading.programs:
            instances.append(run.instance(run.program))
        else:
            others.setdefault(run.relevance(), []).append(run.container)
    for relevance, group in others.items():
        note_containers(relevance, group, reading)
    return instances


def outlined(containers: Iterable[Container], reading: Reading) -> list[Instance]:
    """Return the instances without checking settings, or none if a container resembles one."""
    instances, helpers = [], []
    for container in containers:
        startup = followed(container)
        servers: list[Launch | None] = [own for own in startup.launches if own.name in PROGRAMS]
        for run in (_Run(container, startup, own, reading) for own in servers or [None]):
            if run.program and run.program in reading.programs:
                instances.append(run.as_started(run.program))
            elif run.relevance() == "skipped-service":
                if run.resembles_member():
                    return []
                helpers.append(container.unit.name)
    condition = f"no member runs in {named(helpers, 'or')}" if helpers else ""
    if condition and condition not in reading.outline_conditions:
        reading.outline_conditions.append(condition)
    return instances


def may_run(container: Container, program: str, reading: Reading) -> bool:
    startup = followed(container)
    servers: list[Launch | None] = [own for own in startup.launches if own.name in PROGRAMS]
    return any(
        _Run(container, startup, own, reading).program == program for own in servers or [None]
    )


def _with_addresses(
    container: Container, addresses: Mapping[str, str], reading: Reading
) -> Container:
    """Add the stand-in addresses under which scripts have looked up this container."""
    unit = container.unit
    own = [addresses[name] for name in (unit.name, *unit.addresses) if name in addresses]
    if not own or unit.kind != "container":
        return container
    reading.condition(ALL, f"{named([unit.name])} keeps its IP address")
    return replace(container, unit=replace(unit, addresses=[*unit.addresses, *own]))


def export_remedy(reading: Reading, via: Via) -> str:
    return f"start the cluster, and check the folder from: {export_command(reading.family, via)}"


class _Run:
    """A container, and one `server` among the commands that it starts, if there is any."""

    def __init__(
        self, container: Container, startup: Startup, server: Launch | None, reading: Reading
    ) -> None:
        self.container, self.reading = container, reading
        self.image, self.startup = known_image(container.image), startup
        self.profile = self.image.profile if self.image else "unknown"
        launches = self.startup.launches
        self.server = server
        self.main = self.server or (launches[-1] if launches else Launch((), container.environment))
        self.arguments = self.main.words[1:] if self.server else self.main.words
        if self.profile in {"bitnami", "spilo"}:
            self.arguments = [w for w in self.arguments if not _OWN_SCRIPT.fullmatch(w.text)]
        self.is_default = not self.server and bool(
            _ARGUMENT.fullmatch(self.arguments[0].text)
            if self.arguments
            else launches or not self.startup.scripts
        )
        """Whether the image's own entry point chooses the program."""
        words = (*container.entrypoint, *container.command)
        self.text = " ".join([*(word.text for word in words), *self.startup.scripts])
        self.names = " ".join([name_of(container.image), *(own.name for own in launches)])
        self.program = self._program()

    def _program(self) -> Program | None:
        if self._is_tool():
            return None
        program = self.image.program if self.image else None
        if self.server:
            program = PROGRAMS[self.server.name]
        elif self._is_client():
            return None
        elif program in {None, "patroni"} and self._is_set_up_for_patroni():
            program = "patroni"
        elif not self.is_default and self._may_be_helper(program):
            return None
        has_flag = any(word.text == "--sentinel" for word in self.arguments)
        return "sentinel" if program == "redis" and has_flag else program

    def _may_be_helper(self, program: Program | None) -> bool:
        """Whether an unknown command may use the program's image only for its tools."""
        if program == "patroni":
            return self.profile != "spilo"
        return program == "etcd" and not any(n.startswith("ETCD_") for n in self.main.environment)

    def _is_set_up_for_patroni(self) -> bool:
        names = self.container.environment.keys()
        return bool(names & {"PATRONI_NAME", "PATRONI_CONFIGURATION"} or self._patroni_files())

    def _patroni_files(self) -> list[str]:
        """The mounted files that configure Patroni. Alert rules may have the same name."""
        files, unit = self.startup.files, self.container.unit
        paths = (path for path in files.paths() if re.search(r"patroni.*\.ya?ml$", path))
        texts = {
            p: files.read(p) for p in paths if volume_at(p, unit.volumes) or unit.kind == "pod"
        }
        sign = re.compile(r"(?m)^(?:postgresql|restapi|scope|bootstrap|tags):")
        return [path for path, file in texts.items() if file and sign.search(file.text)]

    def _is_client(self) -> bool:
        launches = self.startup.launches
        is_idle = self.startup.scripts and not self.startup.doubts
        are_clients = (_CLIENTS.fullmatch(o.name) or o.name in {"sleep", "tail"} for o in launches)
        return all(are_clients) and bool(launches or is_idle)

    def _is_tool(self) -> bool:
        """Whether the container monitors, proxies or queries the databases."""
        if {"grpc-proxy", "gateway"} & {word.text for word in self.arguments[:1]}:
            return True
        # An image can bundle a database with a tool, and be named after both.
        is_member = self.is_default and any(map(_MEMBER_VARIABLES.match, self.main.environment))
        return not (self.server or is_member) and bool(TOOLS.search(self.names))

    def relevance(self) -> str:
        """The id of the note for a container that runs none of the wanted programs."""
        container = self.container
        like = _LIKE_REDIS if self.reading.family == "sentinel" else _LIKE_PATRONI
        if self.program and self.program != "patroni":
            return "other-services"
        configures = CHANGES_SETTINGS.search(self.text) and like.search(self.text)
        if configures and (not self._is_tool() or _CLIENTS.search(self.text)):
            return "skipped-service"
        if self._is_tool() or (self._is_client() and _CLIENTS.search(self.text)):
            return "other-services"
        # An application is often named after the database that it uses.
        base = name_of(container.image)
        is_application = _RUNTIMES.fullmatch(base) or (base == "python" and like is _LIKE_REDIS)
        name = container.unit.name if container.via == "compose" and not is_application else ""
        is_set_up = any(n.startswith(("PATRONI_", "ETCD_INITIAL_")) for n in container.environment)
        # Without Patroni, a plain PostgreSQL server has nothing to do with etcd.
        is_plain = self.reading.family == "etcd" and base == "postgres" and self.is_default
        if is_set_up or (like.search(f"{name} {self.names}".lower()) and not is_plain):
            return "skipped-service"
        is_other = _OTHER_PRODUCTS.fullmatch(name_of(container.image))
        return "other-services" if is_other else "unknown-service"

    def resembles_member(self) -> bool:
        """Whether a container with an unknown command probably runs or adds a member."""
        container = self.container
        return bool(
            _MEMBER_NAME.fullmatch(container.unit.name.lower())
            or any(map(_MEMBER_VARIABLES.match, container.environment))
            or _ADDS_MEMBER.search(self.text)
        )

    def as_started(self, program: Program) -> Instance:
        container, files = self.container, self.startup.files
        arguments = self.arguments if self.server or self.is_default else ()
        return Instance(
            program,
            container.unit,
            container.place,
            arguments=arguments,
            environment=self.main.environment,
            files=files,
            directory=files.directory,
            image=container.image,
            version=version_of(container.image, program),
            volumes=container.volumes,
        )

    def instance(self, program: Program) -> Instance:
        instance = self.as_started(program)
        container, files, arguments = self.container, self.startup.files, instance.arguments
        paths = (files.absolute(word.text.rpartition("=")[2]) for word in arguments)
        if any(path in files.written and not files.read(path) for path in paths):
            raise self._refusal()
        if (
            program == "patroni"
            and self._doubts()
            and not any(files.read(w.text) for w in arguments)
        ):
            raise self._refusal()
        self._report_doubts()
        if program in {"redis", "sentinel"} and self.server in self.startup.launches[-1:]:
            self._check_foreground()
        if program in {"redis", "sentinel"} and not self.server:
            has_file = self.profile == "bitnami" and any(p.endswith(".conf") for p in files.paths())
            if has_file or self.profile == "unknown" or not self.is_default:
                raise self._refusal()
        if self.profile == "bitnami" and (self.is_default or program == "etcd"):
            instance = bitnami.configured(instance, self.reading)
        elif self.profile == "spilo" and self.is_default:
            instance = spilo.configured(instance, self.reading)
        elif program == "patroni" and not self.server and self.profile != "spilo":
            given = [word for word in self.arguments if word.text.endswith((".yml", ".yaml"))]
            given = given or [Value(path, container.place) for path in self._patroni_files()]
            texts = (file.text for word in given if (file := files.read(word.text)))
            if self._doubts() or any(map(_TEMPLATE.search, texts)):
                raise self._refusal()
            if not (given or self.is_default):
                raise self._refusal()
            if not self.is_default:
                self.reading.condition(ALL, "the image's start script changes no Patroni setting")
            return replace(instance, arguments=() if given[1:] else given)
        if not (self.server or self.is_default):
            raise self._refusal()
        return instance

    def _check_foreground(self) -> None:
        words = [word.text for word in self.arguments]
        texts = [file.text for file in map(self.startup.files.read, words[:1]) if file]
        values = re.findall(r"(?m)(?:^|--)daemonize +(\w+)", "\n".join([*texts, " ".join(words)]))
        is_wrapped = any(not re.search(r"\bexec (?!tail|sleep)", s) for s in self.startup.scripts)
        if values[-1:] == ["yes"] and is_wrapped:
            self.reading.condition(WRITES, "the start script keeps running after Redis daemonizes")
        elif values[-1:] == ["yes"]:
            reason = "with daemonize yes, the container exits at once; set daemonize no"
            self.reading.unknown(WRITES, self.container.place, reason)

    def _doubts(self) -> list[Place]:
        startup = self.startup
        others = (own for own in startup.launches if own is not self.main)
        doubts = [own.words[0].place for own in others if own.name not in PROGRAMS]
        if startup.scripts and self.main.words and not (self.server or self.is_default):
            doubts.append(self.main.words[0].place)
        # A variable that is not the value of a flag may hold further flags.
        for before, word in pairwise(self.main.words):
            if word.text.startswith("$") and not re.fullmatch("-[^=]*", before.text):
                doubts.append(word.place)
        return sorted([*startup.doubts, *doubts], key=lambda place: place.line or 0)

    def _report_doubts(self) -> None:
        for place in self._doubts()[:1]:
            remedy = export_remedy(self.reading, self.container.via)
            reason = f"quorate cannot follow this start command; {remedy}"
            self.reading.unknown(ALL, place, reason, cause="set-at-startup")
        for place in self.startup.deletions[:1]:
            self.reading.unknown(WRITES, place, "the start script may delete the member's data")

    def _refusal(self) -> InputError:
        container = self.container
        reason = (
            f"the settings of {named([container.unit.name])} are generated inside its container; "
            + export_remedy(self.reading, container.via)
        )
        return SetAtStartupError(reason, [*self._doubts(), container.place][0])


def note_containers(relevance: str, containers: Sequence[Container], reading: Reading) -> None:
    own = (c.unit.name if c.via == "compose" else name_of(c.image) for c in containers)
    names, place = [*dict.fromkeys(own)], containers[0].place
    if relevance == "skipped-service":
        text = (
            f"{named(names)} may run or configure a database, but quorate cannot read the "
            f"settings; accept this note, or {export_remedy(reading, containers[0].via)}"
        )
        reading.note(NoteKind.WARNING, place, text, id="skipped-service")
    elif relevance == "unknown-service":
        condition = f"no part of the cluster runs in {named(names, 'or')}"
        text = f"quorate does not recognise every image, and assumes that {condition}"
        reading.note(NoteKind.ASSUMED, place, text, id="unknown-service", condition=condition)
    else:
        text = f"these services are not part of the cluster: {named(names)}"
        reading.note(NoteKind.ASSUMED, place, text, id="other-services")
