"""Says which files belong to a cluster, and which parts of a file that deploys other things too."""

import os
import re
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from quorate.checker.candidates import has_cluster_word, is_candidate, is_document, is_inert
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import Loaded
from quorate.checker.settings_files import named_after
from quorate.errors import InputError
from quorate.families.deployment.footprint import (
    KUBERNETES,
    PATH,
    cluster_part,
    deployment_kind,
    mounted_by,
)
from quorate.families.deployment.recognition import (
    COMPOSE,
    MOST_FILES,
    PASTED,
    all_below,
)
from quorate.files.folder import peek
from quorate.files.source import EXPORT
from quorate.inputs.found import Found, nodes_of
from quorate.inputs.paths import PROJECT_FILE

_MAY_NAME_FILES = {".sh", ".bash", ".ps1", ".yml", ".yaml", ".conf"}
_COMMENTS = {".ini": "[#;]", ".sql": "--", ".xml": "<!--[^>]*-->$", "keepalived.conf": "[#!]"}
"""How a comment begins, by the suffix or the name of a file. The default is #, except for #!."""


def files_of(loaded: Loaded[Any]) -> Mapping[Path | str, Path]:
    """Return a cluster's files, by keys that stay the same if the cluster is renamed."""
    source, folder = Path(loaded.source), folder_of(loaded)
    roles: dict[Path, str] = {source: "source", Path(loaded.supplement or folder): "settings"}
    named = [source, *map(Path, loaded.others)]
    inside = [file for path in named for file in (all_below(path) if path.is_dir() else [path])]
    if inside[MOST_FILES:]:
        inside = [*filter(is_candidate, inside)]
    return {
        roles.get(file) or Path(os.path.relpath(file, folder)): file
        for file in filter(os.path.isfile, (*roles, *inside, *_used_by(loaded)))
    }


def _used_by(loaded: Loaded[Any]) -> list[Path]:
    """Return the files that were read, and those that the cluster may use besides."""
    folder = folder_of(loaded)
    read = [Path(loaded.source), *map(Path, loaded.others), *sorted(loaded.files_read)]
    if loaded.family is not CLAIM_FILES:
        return [*read, *mounted_by(read, nodes_of(loaded)), *named_by(loaded), folder / ".env"]
    # A spec can import the modules and packages beside it.
    modules = [Path(loaded.source)]
    for module in modules:
        imports = re.findall(r"(?m)^\s*(?:from|import) (.*)", peek(module).skimmed)
        for name in re.findall(r"\w+", " ".join(imports)):
            files = {folder / f"{name}.py", *(folder / name).rglob("*.py")}
            modules += sorted(filter(os.path.isfile, files - {*modules}))
    return modules


def named_by(loaded: Loaded[Any]) -> list[Path]:
    """Return the files that the cluster's scripts and settings may run, include or copy."""
    own = {Path(loaded.source), *map(Path, loaded.others), *loaded.files_read}
    queue = sorted(p for p in own if p.suffix in _MAY_NAME_FILES and not deployment_kind(p))
    named: list[Path] = []
    for file in queue:
        words = PATH.findall(str(contents(file)).replace("\\", "/"))
        for name in sorted({*(word.lstrip("/") for word in words), *map(os.path.basename, words)}):
            path = Path(os.path.normpath(file.parent / name))
            if os.path.isfile(path) and path not in {*own, *named} and not is_inert(path):
                named.append(path)
                queue += [path] if path.suffix in _MAY_NAME_FILES else []
    return named


def relevant_paths(found: Found) -> list[Path]:
    """Return the files that can affect a cluster, which need not be readable."""
    if found.loaded:
        return [*_relevant_files(found.loaded).values()]
    named = [found.path, *found.files.others, *filter(None, [found.files.supplement])]
    below = all_below(found.path) if os.path.isdir(found.path) else ()
    files = [*named, *(path for path in below if is_candidate(path) and has_cluster_word(path))]
    return [*files, *named_after(found.path), *mounted_by(files)]


def folder_of(loaded: Loaded[Any]) -> Path:
    source = Path(loaded.source)
    return source if source.is_dir() else source.parent


def cluster_contents(loaded: Loaded[Any]) -> Mapping[Path | str, object]:
    """Return everything in the files that can affect the cluster, whether it is modelled or not."""
    nodes = nodes_of(loaded)
    files = _relevant_files(loaded)
    # The objects of a Kubernetes deployment refer to each other across files.
    manifests = [file for file in files.values() if deployment_kind(file) == KUBERNETES]
    objects = cluster_part(manifests, nodes) if manifests else ""
    others = {key: file for key, file in files.items() if not (objects and file in manifests)}
    return {"objects": objects} | {key: contents(file, nodes) for key, file in others.items()}


def _relevant_files(loaded: Loaded[Any]) -> Mapping[Path | str, Path]:
    files, used = files_of(loaded), {*_used_by(loaded)}
    is_deployment = any(deployment_kind(file) for file in files.values())

    def matters(key: Path | str, file: Path) -> bool:
        if isinstance(key, str):
            return True
        if file.name == PROJECT_FILE or file.match(".quorate-*.schema.json"):
            return False
        if file in used:
            return True
        may_matter = is_candidate(file) and not is_document(file)
        return may_matter and (has_cluster_word(file) or not is_deployment)

    return {key: file for key, file in files.items() if matters(key, file)}


def contents(file: Path, nodes: Collection[str] = ()) -> object:
    """Return the text of a file without comments, and without the services of other programs."""
    if not os.path.isfile(file):
        return os.path.islink(file) and os.readlink(file)
    try:
        text = peek(file).text(EXPORT)
    except InputError as error:
        return peek(file).content if os.access(file, os.R_OK) else error.reason
    part = cluster_part([file], nodes) if deployment_kind(file) == COMPOSE else ""
    lines = (line.rstrip() for line in (part or text).split("\n") if line.strip())
    if file.suffix in PASTED:
        return "\n".join(lines)  # In a saved terminal, a command can follow a #.
    comment = _COMMENTS.get(file.name) or _COMMENTS.get(file.suffix, "#(?!!)")
    return "\n".join(line for line in lines if not re.match(comment, line.lstrip()))
