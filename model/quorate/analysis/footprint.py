"""Says which files belong to a cluster, and which parts of a file that deploys other things too."""

import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

import yaml

from quorate.analysis.damaged_files import entries_of
from quorate.analysis.found import Found, nodes_of
from quorate.checker.candidates import has_cluster_word, is_candidate
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import Loaded
from quorate.checker.files import MOST_EXPORTED_BYTES, exported_text, read_bytes
from quorate.checker.settings_files import named_after
from quorate.errors import InputError
from quorate.families.deployment.recognition import COMPOSE, MOST_FILES, PASTED, all_below, text_of
from quorate.families.deployment.relevance import is_document
from quorate.families.deployment.sources import source_of

_PRODUCT = re.compile("(?i)etcd|patroni|spilo|postgres|redis|valkey|sentinel|consul|zookeeper")
_MEMBER_VARIABLE = re.compile("PATRONI_|ETCD_(?:NAME|INITIAL)")
_CLIENT_KEYS = {"environment", "env", "envFrom", "depends_on", "links"}
"""A mere client of the cluster mentions it under these keys."""
_RELATIVE_PATH = re.compile(r"(?<![\w./-])\.[\w./-]*|(?<![\w./:-])\w[\w./-]*")


def files_of(loaded: Loaded[Any]) -> Mapping[Path | str, Path]:
    """Return a cluster's files, by keys that stay the same if the cluster is renamed."""
    source, folder = Path(loaded.source), folder_of(loaded)
    roles: dict[Path, str] = {source: "source", Path(loaded.supplement or folder): "settings"}
    named = [source, *map(Path, loaded.others)]
    inside = [file for path in named for file in (all_below(path) if path.is_dir() else [path])]
    if inside[MOST_FILES:]:
        inside = [*filter(is_candidate, inside)]
    # A spec can import the modules beside it.
    modules = folder.glob("*.py") if source.suffix == ".py" else ()
    files = (*roles, *inside, *mounted_by(inside, nodes_of(loaded)), *modules, folder / ".env")
    return {
        roles.get(file) or Path(os.path.relpath(file, folder)): file
        for file in filter(os.path.isfile, files)
    }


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
    return {key: contents(file, nodes) for key, file in _relevant_files(loaded).items()}


def _relevant_files(loaded: Loaded[Any]) -> Mapping[Path | str, Path]:
    files, nodes = files_of(loaded), nodes_of(loaded)
    named = {*map(Path, loaded.others), *mounted_by(files.values(), nodes)}
    named.add(folder_of(loaded) / ".env")
    is_deployment = any(_kind_of(file) for file in files.values())

    def matters(key: Path | str, file: Path) -> bool:
        if file in named or isinstance(key, str) or loaded.family is CLAIM_FILES:
            return True
        may_matter = is_candidate(file) and not is_document(file)
        return may_matter and (has_cluster_word(file) or not is_deployment)

    return {key: file for key, file in files.items() if matters(key, file)}


def contents(file: Path, nodes: Collection[str] = ()) -> object:
    """Return the lines of a file without comments, and without the services of other programs."""
    try:
        content = read_bytes(file, MOST_EXPORTED_BYTES)
    except InputError as error:
        return error.reason, os.path.islink(file) and os.readlink(file)
    with suppress(InputError):
        text = exported_text(content, "")
        lines = (line.rstrip() for line in (_cluster_part(file, text, nodes) or text).split("\n"))
        # In a saved terminal, a command can follow a #.
        is_pasted = file.suffix in PASTED
        return [line for line in lines if line and (is_pasted or line.lstrip()[0] != "#")]
    return content


def mounted_by(files: Iterable[Path], nodes: Collection[str] = ()) -> Iterator[Path]:
    """Yield the files that the database services of Compose files mount, build or include."""
    for file in (file for file in files if _kind_of(file) == COMPOSE):
        text = _cluster_part(file, text_of(file), nodes) or text_of(file)
        keys = r"(?m)^ *(?:build|context|dockerfile|env_file|file|source|path): (.*)|^ *- (.*)"
        for value in {key or item for key, item in re.findall(keys, text)}:
            for name in _RELATIVE_PATH.findall(value.partition(":")[0]):
                path = Path(os.path.normpath(file.parent / name))
                if name.strip("./") and os.path.isdir(path):
                    yield from all_below(path)
                elif os.path.isdir(path):
                    yield from path.glob("Dockerfile*")  # The rest is the whole repository.
                elif os.path.isfile(path):
                    yield path


def _kind_of(file: Path) -> str:
    source = source_of(text_of(file)) if file.suffix in {".yml", ".yaml"} else None
    return source.kind if source and source.kind in {COMPOSE, "kubernetes"} else ""


def _cluster_part(file: Path, text: str, nodes: Collection[str]) -> str:
    """Return the database's services or objects with all that they refer to, if that is clear."""
    with suppress(yaml.YAMLError, RecursionError):
        if kind := _kind_of(file):
            documents = filter(None, yaml.compose_all(text, yaml.SafeLoader))
            parts = [part for one in documents for part in _parts(one, kind)]
            texts = {id(node): f"{name}:\n{yaml.serialize(node)}" for name, node in parts}
            related = [id(node) for name, node in parts if _is_of_cluster(name, node, nodes)]
            for referring in related:
                words = {*re.findall(r"[\w.-]+", texts[referring])}
                related += (id(n) for name, n in parts if name in words and id(n) not in related)
            return "".join(sorted(texts[part] for part in related))
    return ""


def _parts(document: yaml.Node, kind: str) -> Iterator[tuple[str, yaml.Node]]:
    """Yield a Kubernetes object, or the services, volumes and networks of a Compose file."""
    sections = entries_of(document)
    if kind != COMPOSE:
        name = entries_of(sections.get("metadata")).get("name")
        yield str(name.value) if name else "", document
        return
    for key, section in sections.items():
        if not key.startswith("x-"):
            yield from entries_of(section).items() or [("", section)]


def _is_of_cluster(name: str, part: yaml.Node, nodes: Collection[str]) -> bool:
    if name in {"", "default"} or name.lower() in nodes:
        return True
    words = " ".join((name, *_scalars(part, _CLIENT_KEYS)))
    return bool(_PRODUCT.search(words) or _MEMBER_VARIABLE.search(" ".join(_scalars(part, ()))))


def _scalars(top: yaml.Node, skipped_keys: Collection[str]) -> Iterator[str]:
    nodes, seen = [top], {id(top)}
    for node in nodes:
        if isinstance(node, yaml.ScalarNode):
            yield node.value
            continue
        pairs = (pair for pair in node.value if isinstance(node, yaml.MappingNode))
        children = [n for pair in pairs if str(pair[0].value) not in skipped_keys for n in pair]
        for child in node.value if isinstance(node, yaml.SequenceNode) else children:
            if id(child) not in seen:
                seen.add(id(child))
                nodes.append(child)
