"""Finds the directives of each server and sentinel: in files, on command lines and in variables."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import PurePosixPath

from quorate.errors import InputError, Place
from quorate.families.kit.databases.compose import Service
from quorate.families.kit.databases.reading import ALL, SURVIVAL, Reading, Text
from quorate.families.kit.databases.values import Value, lines_of, words_of
from quorate.families.kit.runs import named
from quorate.families.sentinel import bitnami
from quorate.families.sentinel.known import SETTINGS

_MOST_INCLUDES = 3
_ARGUMENTS = {
    "sentinel.monitor": 4,
    "sentinel.known-sentinel": 3,
    "sentinel.known-replica": 3,
    "sentinel.down-after-milliseconds": 2,
    "replicaof": 2,
}
"""The fewest."""
_OFFICIAL_IMAGE = re.compile(r"(.*(library|valkey)/)?(redis|valkey)(:.*)?")
_PROGRAM = re.compile(r"(redis|valkey)(-server|-sentinel)?")


@dataclass(frozen=True)
class Directive:
    """The `name` is as in the table of known ones."""

    name: str
    arguments: tuple[str, ...]
    place: Place

    def __getitem__(self, index: int) -> Value:
        return Value(self.arguments[index] if index < len(self.arguments) else None, self.place)


@dataclass(frozen=True, eq=False)
class Setup:
    """Of one process. It `is_kept` if what the process learns outlasts a restart (R6)."""

    directives: Sequence[Directive]
    place: Place
    home: str
    service: Service | None = None
    is_kept: bool = True

    def every(self, name: str, *group: str) -> list[Directive]:
        """With the name of a master, those about it, without that argument."""
        own = (d for d in self.directives if d.name == name and d.arguments[: len(group)] == group)
        return [replace(d, arguments=d.arguments[len(group) :]) for d in own]

    def last(self, name: str, *group: str) -> Directive:
        """It has no arguments if there is none."""
        return [Directive(name, (), self.place), *self.every(name, *group)][-1]

    def value(self, name: str, *group: str) -> Value:
        return self.last(name, *group)[0]

    def is_yes(self, name: str) -> bool:
        if (value := self.value(name)).text.lower() not in {"", "yes", "no"}:
            raise InputError(
                f"{name} should be yes or no; correct it, or fill in its variable", value.place
            )
        return value.text.lower() == "yes"

    @property
    def is_sentinel(self) -> bool:
        return bool(self.every("sentinel.monitor"))

    @property
    def source(self) -> Directive | None:
        """The replicaof of a replica."""
        last = self.last("replicaof")
        return last if last.arguments and " ".join(last.arguments).lower() != "no one" else None

    @property
    def port(self) -> int:
        announced = self.value("sentinel.announce-port") or self.value("replica-announce-port")
        own = self.value("port").number(26379 if self.is_sentinel else 6379)
        return announced.number(0) or own or self.value("tls-port").number(0)

    @property
    def addresses(self) -> list[str]:
        announced = self.value("sentinel.announce-ip") or self.value("replica-announce-ip")
        return [
            announced.text,
            *(
                address.lstrip("-")
                for word in self.last("bind").arguments
                for address in word.split()
            ),
        ]


def _directive(words: Sequence[str], place: Place) -> Directive:
    count = 2 if words[0].lower() == "sentinel" else 1
    name = ".".join(words[:count]).lower().replace("slave", "replica").replace("primary", "master")
    arguments = tuple(words[count:])
    if name == "replicaof":
        arguments = tuple(" ".join(arguments).split())
    if len(arguments) < _ARGUMENTS.get(name, 0 if name == "save" else 1):
        raise InputError("this directive lacks an argument; add it", place)
    return Directive(name, arguments, place)


def _in_file(
    file: Text, find: Callable[[str], Text | None], reading: Reading, depth: int = 0
) -> Iterator[Directive]:
    """`find` gives the file that an include names."""
    for line in lines_of(file.text, file.source):
        # Outside quotes, a backslash is an ordinary character.
        words = (
            [w.text for w in words_of(line)] if re.search("[\"']", line.text) else line.text.split()
        )
        directive = _directive(words, line.place)
        if directive.name != "include":
            yield directive
        elif depth == _MOST_INCLUDES:
            raise InputError(
                f"includes are nested over {depth} deep here; join the files", line.place
            )
        elif included := find(directive[0].text):
            yield from _in_file(included, find, reading, depth + 1)
        else:
            reading.unknown(ALL, line.place, "an included file is missing; put it beside this one")


def _in_arguments(words: Sequence[Value]) -> Iterator[Directive]:
    starts = [index for index, word in enumerate(words) if word.text.startswith("--")]
    for start, end in zip(starts, [*starts[1:], None], strict=False):
        # Redis also takes a name and its value in one argument.
        first = words_of(replace(words[start], data=words[start].text[2:]))
        texts = [
            "no" if w.data is False else "yes" if w.data is True else w.text
            for w in (*first, *words[start + 1 : end])
        ]
        if texts not in ([], ["sentinel"]):
            yield _directive(texts, words[start].place)


def _of_service(service: Service, reading: Reading) -> Setup:
    words, place = service.words, service.place
    if words and PurePosixPath(words[0].text).name == service.program:
        words = words[1:]
    if words[1:] and words[0].text == "--sentinel" and words[1].text.endswith(".conf"):
        words = words[1:]
    is_as_shipped = not (service.mounted(".conf") or service.settings["build"])
    if (
        "bitnami" in service.image
        and is_as_shipped
        and (service.program == "run.sh" or not service.words)
    ):
        extra = (v for name, v in service.variables.items() if name.endswith("_EXTRA_FLAGS"))
        flags = _in_arguments([*(word for value in extra for word in words_of(value)), *words])
        own = (_directive(line, place) for line in bitnami.directives_of(service, reading))
        return Setup([*own, *flags], place, service.name, service, "sentinel" in service.image)
    path = words[0].text if words and not words[0].text.startswith("--") else ""
    directives, file = [*_in_arguments(words)], service.file(path)
    is_default = is_as_shipped and _OFFICIAL_IMAGE.fullmatch(service.image)
    if not (_PROGRAM.fullmatch(service.program) if service.words else is_default) or (
        path and not file
    ):
        reason = (
            f"the settings of {named([service.name])} are made inside its container, "
            "or its file is missing"
        )
        raise InputError(f"{reason}; give each container's .conf in a subfolder instead", place)
    is_kept = bool(file) and service.keeps(path) and all(d.name != "replicaof" for d in directives)
    if file:
        directives = [*_in_file(file, service.file, reading), *directives]
    setup = Setup(
        directives,
        Place(file.source) if file and is_kept else place,
        service.name,
        service,
        is_kept,
    )
    if setup.is_sentinel and not service.can_write(path):
        reading.unknown(SURVIVAL, place, "a sentinel does not start with a file that is read-only")
    return setup


def _is_own(service: Service) -> bool:
    if _PROGRAM.fullmatch(service.program):
        return True
    image = PurePosixPath(service.image).name.partition(":")[0]
    is_built = not image and re.search("redis|valkey|sentinel", service.name)
    return bool(_PROGRAM.fullmatch(image) or is_built) and not service.program.endswith("-cli")


def _of_files(reading: Reading) -> list[Setup]:
    files, included = reading.take("sentinel.conf", "redis.conf", "short redis.conf"), set()

    def setup(file: Text) -> Setup:
        def beside(path: str) -> Text | None:
            local = file.path.parent / PurePosixPath(path).name
            if not local.is_file() or local == file.path:
                return None
            included.add(local)
            return reading.take_file(local)

        return Setup([*_in_file(file, beside, reading)], Place(file.source), file.home)

    setups = [*map(setup, files)]
    return [own for file, own in zip(files, setups, strict=True) if file.path not in included]


def read_setups(reading: Reading, services: Sequence[Service]) -> list[Setup]:
    setups = [_of_service(s, reading) for s in services if _is_own(s)] or _of_files(reading)
    for setup in setups:
        reading.look_up(SETTINGS, ((d.name, d[0]) for d in setup.directives))
    rewritten = Counter(s.place for s in setups if s.service and s.place != s.service.place)
    for place in (place for place in rewritten if rewritten[place] > 1):
        reason = (
            "several containers rewrite this one file, and so share a role or an id; "
            "give each its own"
        )
        reading.unknown(ALL, place, reason)
    return setups


def entries_in(file: Text) -> Iterator[dict[str, str]]:
    """Of what redis-cli prints for SENTINEL MASTER, REPLICAS or SENTINELS."""
    words = [re.sub(r'^\s*(\d+\) +)*"?|"?\s*$', "", line[:500]) for line in file.text.split("\n")]
    starts = [index for index, word in enumerate(words) if word == "name"]
    for start, end in zip(starts, [*starts[1:], None], strict=False):
        entry = dict(zip(words[start:end:2], words[start + 1 : end : 2], strict=False))
        if not {"ip", "port", "flags"} <= entry.keys():
            raise InputError(
                "this entry is cut; save the output again", Place(file.source, start + 1)
            )
        yield entry
