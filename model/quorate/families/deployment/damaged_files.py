"""Detects files that are meant to describe a cluster, but are too damaged for any family to find.

A product's name is not enough, because playbooks, alert rules and Helm values mention it too.
"""

import re
from difflib import get_close_matches
from pathlib import Path

import yaml

from quorate.errors import InputError
from quorate.families.deployment.kubernetes.formats import is_template
from quorate.families.deployment.recognition import text_of
from quorate.files.folder import peek
from quorate.files.source import EXPORT

_PRODUCT = "etcd|patroni|spilo|sentinel"
_YAML = {".yml", ".yaml"}
_SUFFIXES = {*_YAML, "", ".conf", ".crm", ".env", ".ini"}
_ANSIBLE_FOLDERS = {"roles", "tasks", "templates", "vars", "group_vars", "host_vars"}
_RESERVED_NAME = re.compile(r"(?:redis-)?sentinel\.conf|etcd\.conf\.ya?ml|pigsty\.yml|.+\.crm")
_LIKELY_NAME = re.compile(rf"(?:{_PRODUCT}|corosync).*\.\w+")
_RUNS_PRODUCT = re.compile(rf"(?:image|command)\b.{{0,200}}(?:{_PRODUCT})|--sentinel\b")
_COMPOSE_KEY = re.compile(r"version|name|volumes|networks|configs|secrets|x-.*")
_INVENTORY = re.compile(
    r"(?m)^\[(?:postgres_cluster|etcd_cluster|kube_control_plane)\b|\b(?:pg|etcd)_seq:"
)


def why_damaged(path: Path, root: Path) -> str | None:
    """Return what is wrong with a file below `root` that belongs to no cluster, if anything."""
    is_of_ansible = _ANSIBLE_FOLDERS.intersection(path.relative_to(root).parts)
    if path.suffix not in _SUFFIXES or is_of_ansible:
        return None
    text = re.sub(r"(?<!\S)#.*", "", text_of(path))
    if is_template(path, text):
        return None
    if path.suffix in _YAML and (mistake := _yaml_mistake(path, text)):
        return mistake
    if _INVENTORY.search(text):
        return "this inventory describes no cluster that quorate can read; check its group names"
    if _RESERVED_NAME.fullmatch(path.name) or (
        _LIKELY_NAME.fullmatch(path.name) and re.search(r"(?m)\A\s*+\Z|^scope:", text)
    ):
        return "this file is named like a cluster but describes none; correct it or rename it"
    return None


def _yaml_mistake(path: Path, text: str) -> str | None:
    is_compose = "compose" in path.name and re.search(_PRODUCT, text, re.IGNORECASE)
    if not (is_compose or _RUNS_PRODUCT.search(text) or _LIKELY_NAME.fullmatch(path.name)):
        return None
    try:
        # The parser needs the whole file, and a # may be part of a string.
        whole = peek(path).text(EXPORT)
        whole = re.sub(r"(?<=\S)[ \t]++(?=#)", " ", whole)  # PyYAML rejects tabs.
        documents = [*yaml.compose_all(whole, yaml.SafeLoader)]
    except InputError as error:
        return error.reason
    except yaml.YAMLError, RecursionError:
        if not is_compose and re.search(r"\{[{%]", text):
            return None
        return "this is not valid YAML; check the indentation and the quotes"
    for document in map(entries_of, documents):
        sections = [
            key
            for key, section in document.items()
            if any(
                {"image", "build"} & {*entries_of(entry)} for entry in entries_of(section).values()
            )
        ]
        has_unknown_key = not all(map(_COMPOSE_KEY.fullmatch, document))
        lacks_services = not re.search(r"(?m)^(?:services|include):", text)
        if lacks_services and (
            (is_compose and has_unknown_key) or get_close_matches("services", sections, cutoff=0.8)
        ):
            return "this Compose file has no line 'services:'; check its spelling and indentation"
        if _RUNS_PRODUCT.search(text) and _is_misspelt_stateful_set(document):
            return "this StatefulSet is invalid; check its kind and spec.template.spec.containers"
    return None


def _is_misspelt_stateful_set(document: dict[str, yaml.Node]) -> bool:
    kind = str(document["kind"].value) if isinstance(document.get("kind"), yaml.ScalarNode) else ""
    if kind != "StatefulSet":
        return bool(get_close_matches(kind.lower(), ["statefulset"], cutoff=0.85))
    for key in ("spec", "template", "spec"):
        document = entries_of(document.get(key))
    return not {"containers", "initContainers"} & {*document}


def entries_of(node: yaml.Node | None) -> dict[str, yaml.Node]:
    pairs = node.value if isinstance(node, yaml.MappingNode) else ()
    return {key.value: value for key, value in pairs if isinstance(key, yaml.ScalarNode)}
