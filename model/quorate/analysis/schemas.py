"""The JSON Schemas with which editors check cluster files, settings files and quorate.toml."""

import os
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from quorate.checker.installed import default_family
from quorate.checker.settings_files import is_settings_file
from quorate.files.outputs import NEW_FILE, json_text
from quorate.files.writing import write
from quorate.inputs.paths import PROJECT_FILE
from quorate.inputs.project import SCHEMA

_LINUX_NODE_KEYS = {
    "watchdog": {
        "description": "For Linux: hardware, if the watchdog runs while the host is frozen.",
        "enum": ["hardware", "software"],
    },
    "machine": {"description": "For databases: the machine that runs the node.", "type": "string"},
    "persistent": {
        "description": "For databases: whether the node's data outlasts its pod or container.",
        "type": "boolean",
    },
}


def _settings_schema() -> Mapping[str, Any]:
    """A settings file has any part of a cluster file, and the keys that Windows lacks."""
    schema = _partial(default_family().config_schema())
    keys = schema["properties"]
    keys["nodes"]["items"]["properties"] |= _LINUX_NODE_KEYS
    keys["survives"]["properties"]["rolling-restart"] = {
        "description": "For databases: 1 requires that writes resume during a rolling restart.",
        "type": "integer",
        "minimum": 0,
    }
    fencing = "The longest time that a fence device needed, without its delays."
    time = keys["objectives"]["properties"]["takeover"]
    keys["measured"] = {
        "description": "For Pacemaker: the times that you measured on this cluster.",
        "type": "object",
        "properties": {"fencing": {**time, "description": fencing}},
        "additionalProperties": False,
    }
    description = "The sites and requirements that a cluster's own files do not record."
    return {**schema, "title": "quorate settings file", "description": description}


def _partial(schema: Any) -> Any:
    """Copy a schema without the rules that the cluster's own files may satisfy."""
    if isinstance(schema, list):
        return [*map(_partial, schema)]
    if not isinstance(schema, Mapping):
        return schema
    copy = {key: _partial(value) for key, value in schema.items() if key != "allOf"}
    if "required" in copy:
        copy["required"] = [key for key in copy["required"] if key in {"name", "reason"}]
    return copy


SCHEMAS: Mapping[str, Callable[[], Mapping[str, Any]]] = {
    "cluster": lambda: default_family().config_schema(),
    "settings": _settings_schema,
    "project": SCHEMA.copy,
}


def write_with_schema(path: Path, text: str) -> None:
    """Write a new file. A TOML file names its schema, which is written beside it if missing.

    The schema is a hidden file, so that no reader takes it for a part of the cluster.
    """
    if path.suffix.lower() != ".toml":
        write(path, text, NEW_FILE)
        return
    kind = "settings" if is_settings_file(path) else "cluster"
    if path.name == PROJECT_FILE:
        kind = "project"
    schema = path.with_name(f".quorate-{kind}.schema.json")
    write(path, f"#:schema ./{schema.name}\n{text}", NEW_FILE)
    if not os.path.lexists(schema):
        write(schema, json_text(SCHEMAS[kind]()), NEW_FILE)
