"""Resolves a Compose file as `docker compose config` does: variables, extends and overrides."""

import os
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from itertools import islice
from pathlib import Path

from quorate.errors import InputError
from quorate.families.deployment.compose.recognition import DEFAULT_NAMES
from quorate.families.deployment.reading import ALL, Reading
from quorate.families.deployment.recognition import MOST_FILES, text_of
from quorate.families.deployment.records import Text
from quorate.families.deployment.values import Value, from_environment, from_yaml
from quorate.files.source import shown

RESOLVED = "check the output of: docker compose config"

_VARIABLE = re.compile(r"\$(?:(\$)|(\w+)|\{(\w+)(?:(:?)([-?])((?:[^{}]|\{[^{}]*+\})*+))?\})")
_MOST_EXTENDS, _MOST_CHARACTERS = 8, 1_000_000
_LAUNCHERS = ("*.sh", "*.ps1", "*.bat", "Makefile", "scripts/*.sh")
_SAMPLES = (".env.example", ".env.sample", ".env.dist", "env.example", "example.env")


def resolved(file: Text, reading: Reading) -> Value:
    folder = file.path.parent
    variables = variables_in(folder / ".env", reading, may_guess="$" in file.text) or {}
    _check_invocation(file, variables, reading)
    documents: dict[Path, Value] = {}

    def loaded(text: Text) -> Value:
        if text.path not in documents:
            documents[text.path] = _loaded(text, variables)
        return documents[text.path]

    def extended(service: Value, text: Text, depth: int = 0) -> Value:
        if not (base := service["extends"]):
            return service
        name = base["service"] if isinstance(base.data, dict) else base
        if isinstance(base.data, dict) and base["file"]:
            if not os.path.isfile(path := folder / base["file"].text):
                # The value may be a URL with a login.
                reason = f"the file that this service extends is missing; add it, or {RESOLVED}"
                raise InputError(reason, base["file"].place)
            text = reading.take_file(path)
        other = loaded(text)["services"].entries.get(name.text)
        if not other or depth == _MOST_EXTENDS or text.path.parent != folder:
            raise InputError(f"quorate cannot follow this extends; {RESOLVED}", base.place)
        return replace(_merged(extended(other, text, depth + 1), service), place=service.place)

    document = Value(None, reading.place)
    stems = DEFAULT_NAMES if file.path.stem in DEFAULT_NAMES else (file.path.stem,)
    overrides = (folder / f"{stem}.override.{end}" for stem in stems for end in ("yml", "yaml"))
    for text in (file, *map(reading.take_file, [*filter(os.path.isfile, overrides)][:1])):
        services = loaded(text)["services"]
        own = {name: extended(service, text) for name, service in services.entries.items()}
        document = _merged(
            document, loaded(text).with_value("services", replace(services, data=own))
        )
    return document


def launchers(file: Text) -> Iterator[tuple[Path, str]]:
    """Yield the scripts that may start a Compose file, each with its text without comments."""
    scripts = (path for pattern in _LAUNCHERS for path in sorted(file.path.parent.glob(pattern)))
    return ((path, re.sub("#.*", "", text_of(path))) for path in islice(scripts, MOST_FILES))


def _check_invocation(file: Text, variables: Mapping[str, Value], reading: Reading) -> None:
    """Report the signs that Compose is started with other files or variables."""
    if (chosen := variables.get("COMPOSE_FILE")) and chosen.text.removeprefix(
        "./"
    ) != file.path.name:
        reading.unknown(ALL, chosen.place, f"COMPOSE_FILE selects other files; {RESOLVED}")
    if not (used := {match[2] or match[3] for match in _VARIABLE.finditer(file.text)} - {None}):
        return
    for path, text in launchers(file):
        assigned = re.findall(r"\b(\w++) ?[:?]?=", text)
        has_file = re.search(r"(?:--env-file|\bsource)[ =](?!(?:\./)?\.env\s)", text)
        if re.search(r"compose\b|stack deploy", text) and (has_file or used & {*assigned}):
            what = (
                f"{shown(Path(path.name))} starts Compose with the values in .env or the defaults"
            )
            reading.condition(ALL, what)


def _loaded(file: Text, variables: Mapping[str, Value]) -> Value:
    written = from_yaml(file.text, file.source, allows_tabs=True)
    document = _with_texts(written, lambda text: filled(text, variables))
    if document["include"]:
        raise InputError(f"quorate does not follow include; {RESOLVED}", document["include"].place)
    if not document.entries.keys() & {"services", "version", "networks", "volumes"}:
        document = replace(document, data={"services": document})  # The first file format.
    return normalised(document, variables)


def normalised(document: Value, variables: Mapping[str, Value]) -> Value:
    """Write each service's environment, networks and build as mappings."""
    services = {}
    for name, service in document["services"].entries.items():
        own = {**service.entries}
        for key in own.keys() & {"environment", "networks"}:
            own[key] = replace(own[key], data=pairs(own[key]))
        for key, given in own.get("environment", Value(None, service.place)).entries.items():
            # A variable without a value comes from the shell that runs Compose.
            own["environment"].data[key] = given or variables.get(
                key, replace(given, data=f"${key}")
            )
        if isinstance(service["build"].data, str):
            own["build"] = replace(own["build"], data={"context": own["build"]})
        services[name] = replace(service, data=own)
    return document.with_value("services", replace(document["services"], data=services))


def pairs(value: Value) -> dict[str, Value]:
    """Read a mapping, or a list of NAME=VALUE."""
    if isinstance(value.data, dict):
        return {**value.data}
    parts = ((item, *item.text.partition("=")) for item in value.items)
    return {name: replace(item, data=rest if sign else None) for item, name, sign, rest in parts}


def _merged(base: Value, other: Value, key: str = "") -> Value:
    if key in {"command", "entrypoint"}:
        return other
    if isinstance(base.data, dict) and isinstance(other.data, dict):
        own = {
            k: _merged(base.data[k], v, k) if k in base.data else v for k, v in other.data.items()
        }
        return replace(base, data=base.data | own)
    if isinstance(base.data, list) or key == "env_file":
        return replace(other, data=[*base.items, *other.items])
    return other or base


def variables_in(
    path: Path, reading: Reading, *, may_guess: bool = True
) -> dict[str, Value] | None:
    """Read an environment file. Projects rarely commit .env, so its example stands in for it."""
    if is_missing := not os.path.isfile(path):
        samples = (path.parent / name for name in _SAMPLES if path.name == ".env" and may_guess)
        if not (sample := next(filter(os.path.isfile, samples), None)):
            return None
        reading.condition(ALL, f"the missing .env has the values of {sample.name}")
        path = sample
    file = reading.take_file(path)
    lines = file.text.split("\n")
    variables: dict[str, Value] = {}
    for name, value in from_environment(file.text, file.source).items():
        is_literal = re.match(r"[^=]*= *'", lines[(value.place.line or 1) - 1])
        variables[name] = value if is_literal else filled(value, variables)
        if is_missing and not value.text:  # An example leaves such values to its user.
            variables[name] = replace(value, data=f"${{{name}}}")
    return variables


def filled(value: Value, variables: Mapping[str, Value]) -> Value:
    """Substitute the variables of Compose or of a Dockerfile.

    A variable without a value stays as it is, since quorate's environment is not that of Compose.
    """
    size = 0

    def text(match: re.Match[str]) -> str:
        nonlocal size
        dollar, bare, name, colon, operator, default = match.groups()
        given = variables.get(bare or name)
        if not given or (colon and not given.text):
            return dollar or (_VARIABLE.sub(text, default) if operator == "-" else match[0])
        size += len(given.text)
        if size > _MOST_CHARACTERS:
            raise InputError("the variables make this value too long; shorten them", value.place)
        return given.text

    return replace(value, data=_VARIABLE.sub(text, value.text))


def for_task(service: Value, name: str, slot: str) -> Value:
    """Fill in the templates by which Swarm tells the containers of a service apart."""

    def change(value: Value) -> Value:
        pattern = r"\{\{ ?\.Task\.(?:(Slot)|Name) ?\}\}"
        return replace(value, data=re.sub(pattern, lambda m: slot if m[1] else name, value.text))

    keys = service.entries.keys() & {"hostname", "environment", "volumes"}
    return replace(
        service, data={**service.entries, **{k: _with_texts(service[k], change) for k in keys}}
    )


def _with_texts(value: Value, change: Callable[[Value], Value]) -> Value:
    match value.data:
        case dict():
            return replace(value, data={k: _with_texts(v, change) for k, v in value.data.items()})
        case list():
            return replace(value, data=[_with_texts(item, change) for item in value.data])
        case str():
            return change(value)
    return value
