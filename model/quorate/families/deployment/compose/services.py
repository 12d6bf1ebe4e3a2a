"""Turns a Compose service into a container, with its addresses, ports, storage and files."""

import os
import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.families.deployment.compose.demo import with_demo_profile
from quorate.families.deployment.compose.dockerfile import BuiltImage, built
from quorate.families.deployment.compose.document import RESOLVED, for_task, variables_in
from quorate.families.deployment.compose.files import Mount, Mounts
from quorate.families.deployment.compose.placement import Placement
from quorate.families.deployment.containers import Container
from quorate.families.deployment.formation import note_blocked_start
from quorate.families.deployment.hosts import remote
from quorate.families.deployment.images import known_image, name_of
from quorate.families.deployment.reading import ALL, DATA, SURVIVAL, Claims, Reading
from quorate.families.deployment.recognition import text_of
from quorate.families.deployment.records import Forward, Text, Unit, Volume
from quorate.families.deployment.storage import is_in_memory
from quorate.families.deployment.value_types import NESTED
from quorate.families.deployment.values import Value, words_of
from quorate.families.kit.runs import named
from quorate.families.kit.settings import Entry, Harmless, Modelled, SettingsTable, Touches
from quorate.families.kit.value_types import TEXT, choice, integer, matching

_NAME = matching(
    r"|/?[a-zA-Z0-9][\w.-]*|.*[${].*", "letters, digits, _, . and -", good=("db-1",), bad=("db 1",)
)
_CONDITION = choice("service_started service_healthy service_completed_successfully")

SETTINGS = SettingsTable[Claims](
    "Compose service key",
    ALL,
    (
        Entry("image working_dir hostname mac_address", Modelled("files", TEXT)),
        Entry(
            "build command entrypoint environment env_file volumes configs secrets networks ports "
            "links extends deploy depends_on healthcheck extra_hosts tmpfs devices",
            Modelled("files", NESTED),
        ),
        Entry("scale", Modelled("files", integer())),
        Entry("container_name", Modelled("files", _NAME)),
        Entry("depends_on.condition", Modelled("files", _CONDITION)),
        Entry("network_mode profiles", Touches(SURVIVAL)),
        Entry("volumes_from", Touches(ALL)),
        Entry("deploy.mode", Touches(ALL, ("", "replicated"))),
        Entry(
            "restart stop_signal stop_grace_period init pull_policy",
            Harmless("a host may stop and start at any time"),
        ),
        Entry(
            "expose dns* domainname labels annotations logging user tty attach "
            "stdin_open platform privileged cap_* security_opt sysctls ulimits cgroup* runtime "
            "group_add shm_size mem* cpu* oom_* pids_limit userns_mode x-*",
            Harmless("it sets up the container"),
        ),
    ),
)

_PORTS = re.compile(r"(?:(.*):)?([0-9]{1,5})(?:-([0-9]{1,5}))?:([0-9]{1,5})(-[0-9]+)?(?:/tcp)?")
_CHANGING_CHECK = r"(?i)config set|replicaof|slaveof|sentinel (?:set|remove|reset)|edit-config"
_MOST_PORTS = 20
_INSTALLS = re.compile(r"(?:apt(?:-get)?|apk|dnf|yum|pip3?) ")
_OFFICIAL_IMAGES = {"consul", "zookeeper"}
_CLIENT_LIBRARY = re.compile(r"(?<=patroni)\[[\w, -]*\]|python3?-etcd")


class Service:
    """One container of the service `key`."""

    def __init__(
        self, key: str, name: str, document: Value, folder: Path, reading: Reading
    ) -> None:
        self.key, self.name, self.folder = key, name, folder
        shared = document["services"].entries[key]
        self.settings = settings = for_task(shared, name, name.removeprefix(key)[1:] or "1")
        self.place, self.placement = settings.place, Placement.of(shared)
        self.networks = {
            _network(own, document, folder) for own in settings["networks"].entries or ["default"]
        }
        self.fixed_addresses = {
            own["ipv4_address"].text for own in settings["networks"].entries.values()
        } - {""}
        self.document, self._reading = document, reading
        self._missing: list[Value] = []
        # An override replaces the volume with the same target.
        self._volumes = [*{_parts_of(own)[1]: own for own in settings["volumes"].items}.values()]
        self.mounts = [*self._bind_mounts(), *self._declared("configs"), *self._declared("secrets")]
        self._is_build_assumed = False
        image = self._image()
        plain = self._container(image)
        self.container = with_demo_profile(plain, image, reading)
        # The condition of the demo's profile covers the whole build.
        is_demo = self.container is not plain
        self._unclear_steps = [] if is_demo else image.unclear_steps
        if self._is_build_assumed and not is_demo:
            tag = named([settings["image"].text])
            reading.condition(ALL, f"the image {tag} is built from the Dockerfile here")

    def _container(self, image: BuiltImage) -> Container:
        settings, machine = self.settings, self.placement.machine
        unit = Unit(
            self.name,
            "container",
            self.place,
            remote(self._addresses()),
            machine=replace(self.placement.settings, data=machine) if machine else None,
            volumes=[*self._storage(image)],
            forwards=[*self._forwards()],
            devices=self._devices(),
        )
        entrypoint, command = image.entrypoint, image.command
        if settings["entrypoint"]:
            entrypoint, command = _words(settings["entrypoint"]), ()
        hostname = settings["hostname"] or Value(self.name, self.place)
        # The tag of a built image hints at its program, but says nothing about its entry point.
        tag = known_image(own := settings["image"].text)
        is_hint = not known_image(image.base) and (
            tag.profile == "unknown" if tag else not image.base
        )
        return Container(
            unit,
            self.place,
            own if is_hint else image.base,
            entrypoint,
            _words(settings["command"]) if settings["command"] else command,
            {"HOSTNAME": hostname, **image.environment, **dict(self._variables())},
            Mounts(self.mounts, image.files, self._reading),
            settings["working_dir"].text or image.files.directory,
        )

    def _image(self) -> BuiltImage:
        name, reading = self.settings["image"].text, self._reading
        services = self.document["services"].entries.values()
        builds = (own["build"] for own in services if name and own["image"].text == name)
        build = self.settings["build"] or next(filter(None, builds), self.settings["build"])
        context = self.folder / build["context"].text
        path = context / (build["dockerfile"].text or "Dockerfile")
        if inline := build["dockerfile_inline"]:
            return built(Text.at(inline.place, f"\n{inline.text}"), context, build, reading)
        if not build:
            # Only official images are published without an owner's name. The rest are built here.
            known, recipe = known_image(name), _CLIENT_LIBRARY.sub("", text_of(path).lower())
            is_published = "/" in name or name_of(name) in _OFFICIAL_IMAGES
            if is_published or not (
                known and known.profile == "unknown" and known.program in recipe
            ):
                return BuiltImage(name, reading)
            self._is_build_assumed = True
        if not os.path.isfile(path):
            return BuiltImage("", reading)
        return built(reading.take_file(path), context, build, reading)

    def _variables(self) -> Iterator[tuple[str, Value]]:
        for entry in self.settings["env_file"].items:
            path = entry["path"] if isinstance(entry.data, dict) else entry
            variables = variables_in(self.folder / path.text, self._reading)
            self._missing += [entry] if variables is None else []
            yield from (variables or {}).items()
        yield from self.settings["environment"].entries.items()

    def _addresses(self) -> Iterator[str]:
        if self.name != self.key:
            # Any name but a templated host name leads to all containers of a scaled service.
            if self.settings["hostname"] != self.document["services"].entries[self.key]["hostname"]:
                yield self.settings["hostname"].text
            return
        yield from (self.settings["hostname"].text, self.settings["container_name"].text)
        services = self.document["services"].entries
        taken = {a for key, own in services.items() if key != self.key for a in _aliases(own)}
        yield from (alias for alias in _aliases(self.settings) if alias not in taken)
        links = [
            link.text.partition(":") for own in services.values() for link in own["links"].items
        ]
        taken = {*services, *(alias for key, _, alias in links if key != self.key)}
        yield from (alias for key, _, alias in links if key == self.key and alias not in taken)

    def _forwards(self) -> Iterator[Forward]:
        for port in self.settings["ports"].items:
            is_long = isinstance(port.data, dict)
            parts = [port[key] for key in ("host_ip", "published", "target")] if is_long else [port]
            found = _PORTS.fullmatch(":".join(part.text for part in parts)[:100])
            # With a range on one side only, Docker picks any free port.
            if found and bool(found[3]) == bool(found[5]):
                address = "" if found[1] in {None, "0.0.0.0", "::", "[::]"} else found[1]
                first, last, target = int(found[2]), int(found[3] or found[2]), int(found[4])
                for offset in range(min(last - first + 1, _MOST_PORTS)):
                    yield Forward(address, first + offset, target + offset)

    def _storage(self, image: BuiltImage) -> Iterator[Volume]:
        """Yield the service's mounts before the image's volumes, which they replace."""
        is_swarm = bool(self.placement.settings.data)
        for mount in self.settings["tmpfs"].items:
            yield Volume(mount.text.partition(":")[0], mount.place, False, "tmpfs")
        anonymous = [(path, self.place) for path in image.volumes]
        for volume in self._volumes:
            source, target, is_writable = _parts_of(volume)
            if is_writable and self._is_in_memory(volume):
                yield Volume(target, volume.place, False, "tmpfs")
            elif source:
                # In a Swarm, each machine has its own volumes.
                shared = "" if is_swarm else source
                yield Volume(target, volume.place, True, source, shared, is_writable)
            else:
                anonymous.insert(0, (target, volume.place))
        replaced = "no named volume, and Swarm replaces a failed container"
        if is_swarm:
            yield from (Volume(*own, None, replaced) for own in [*anonymous, ("/", self.place)])
        else:
            yield from (Volume(*own, True, "anonymous", is_anonymous=True) for own in anonymous)

    def _devices(self) -> list[str] | None:
        """Docker denies a container every device that its service does not list (K19)."""
        settings = self.settings
        if settings["privileged"].text not in {"", "false"} or settings["device_cgroup_rules"]:
            return None
        devices = [_parts_of(device) for device in settings["devices"].items]
        # Permissions such as rw may follow a path that is the same on both sides.
        paths = [target if target.strip("rwm") else source for source, target, _ in devices]
        return paths if all(re.fullmatch("/[^$]*", path) for path in paths) else None

    def _bind_mounts(self) -> Iterator[Mount]:
        for source, target, is_writable in map(_parts_of, self._volumes):
            if target and source.startswith((".", "/")):
                yield Mount(target, self.folder / source, is_writable)
            elif target and source.startswith(("$", "~")):
                yield Mount(target, None, is_writable)

    def _declared(self, section: str) -> Iterator[Mount]:
        for entry in self.settings[section].items:
            is_long = isinstance(entry.data, dict)
            name = entry["source"].text if is_long else entry.text
            target = (is_long and entry["target"].text) or name
            declared = self.document[section].entries.get(name, Value(None, entry.place))
            path, source = self.folder / declared["file"].text, None
            if content := declared["content"]:
                source = Text.at(content.place, content.text)
            elif section == "secrets" and not target.endswith((".conf", ".yml", ".yaml", ".acl")):
                # All containers read the same unknown value.
                source = Text.at(entry.place, "${SECRET_" + re.sub(r"\W", "_", name) + "}")
            target = posixpath.join("/run/secrets" if section == "secrets" else "/", target)
            yield Mount(target, path if os.path.isfile(path) else source, is_writable=False)

    def check(self, members: Sequence[Service], modelled: Sequence[str] = ()) -> None:
        """Report the keys of a member's service that quorate does not model."""
        settings, reading = self.settings, self._reading
        keys = {key: own for key, own in settings.entries.items() if key not in modelled}
        if len({frozenset(p.text for p in own.settings["profiles"].items) for own in members}) == 1:
            keys.pop("profiles", None)  # The members are started together.
        reading.check_values(SETTINGS, keys.items())
        if isinstance(settings["depends_on"].data, dict):
            for dependency in settings["depends_on"].entries.values():
                reading.check_values(SETTINGS, [("depends_on.condition", dependency["condition"])])
        reading.look_up(SETTINGS, [("deploy.mode", settings["deploy.mode"])])
        for entry in self._missing:
            reading.missing(ALL, entry.place, f"this env_file is missing; add it, or {RESOLVED}")
        for step in self._unclear_steps:
            for command in map(str.strip, re.split("&&|;", step.text)):
                if not _INSTALLS.match(command):
                    reading.pass_over(Value(command, step.place))
        if self._unclear_steps:
            reading.condition(ALL, "the Dockerfile's other commands change no settings")
        test = settings["healthcheck.test"]
        if re.search(_CHANGING_CHECK, " ".join(word.text for word in test.items)):
            reading.unknown(ALL, test.place, "this health check may change the member's settings")
        self._check_replicas()

    def _check_replicas(self) -> None:
        """Check that all containers of the service can start, and find their data again."""
        placement, reading = self.placement, self._reading
        if placement.settings.data and not placement.machine and self._volumes:
            reading.condition(DATA, "Swarm restarts each member on the machine that has its volume")
        if self.name == self.key:
            return
        if placement.settings["max_replicas_per_node"]:
            reading.condition(SURVIVAL, "the Swarm has enough machines to run every replica")
        networks = self.document["networks"].entries.values()
        if placement.settings.data or any(own["driver"].text == "overlay" for own in networks):
            return
        if self.fixed_addresses or self.settings["container_name"] or self.container.unit.forwards:
            reason = (
                f"Compose can start only one container of {named([self.key])}; remove its fixed "
                "host port, container_name or IP address"
            )
            # The file may be meant for Swarm, which shares a published port among the replicas.
            if self.fixed_addresses or self.settings["container_name"] or self.settings["scale"]:
                note_blocked_start(reading, self.place, reason, is_certain=True)
            else:
                reading.unknown(SURVIVAL, self.place, reason)

    def _is_in_memory(self, volume: Value) -> bool:
        source, _, _ = _parts_of(volume)
        declared = self.document["volumes"].entries.get(source, Value(None, volume.place))
        options = declared["driver_opts"]
        kind = volume["type"].text if isinstance(volume.data, dict) else ""
        return any(map(is_in_memory, (kind, source, options["type"].text, options["device"].text)))


def _network(key: str, document: Value, folder: Path) -> str:
    """The name under which Docker knows a network, which other projects can join."""
    declared = document["networks"].entries.get(key, Value(None, document.place))
    external = declared["external"]
    name = external["name"] if isinstance(external.data, dict) else declared["name"]
    project = document["name"].text or Path(os.path.abspath(folder)).name.lower()
    return name.text or (key if external.data else f"{project}_{key}")


def _aliases(service: Value) -> Iterator[str]:
    for network in service["networks"].entries.values():
        yield from (network["ipv4_address"].text, network["ipv6_address"].text)
        yield from (alias.text for alias in network["aliases"].items)


def _words(command: Value) -> Sequence[Value]:
    if not isinstance(command.data, str):
        return command.items
    # Unlike shlex, Compose also removes the backslash before a dollar sign in double quotes.
    pattern = r"""'[^']*+'|\\.|("(?:\\.|[^"\\])*+")"""
    text = re.sub(
        pattern, lambda m: re.sub(r"(\\\\)|\\(\$)", r"\1\2", m[1]) if m[1] else m[0], command.text
    )
    return words_of(replace(command, data=text))


def _parts_of(volume: Value) -> tuple[str, str, bool]:
    """The source and the target of a volume, and whether it is writable."""
    if isinstance(volume.data, dict):
        source, target = volume["source"].text, volume["target"].text
        options = "ro" if volume["read_only"].data else ""
    else:
        # A path by itself is the target of an anonymous volume.
        text = volume.text if ":" in volume.text else f":{volume.text}"
        source, target, options, *_ = [*text.split(":"), ""]
    source = re.sub(r"^\$(?:PWD\b|\{PWD\})", ".", source)
    return source, target.rstrip("/"), "ro" not in options.split(",")
