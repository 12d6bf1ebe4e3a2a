"""Says which files, services and objects of a deployment have to do with its database."""

import os
import re
from collections.abc import Collection, Iterable, Iterator, Sequence, Set
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from math import inf
from pathlib import Path

import yaml

from quorate.checker.candidates import TOOLS, has_cluster_word
from quorate.errors import InputError
from quorate.families.deployment.damaged_files import entries_of
from quorate.families.deployment.kubernetes.formats import OBJECT, is_template
from quorate.families.deployment.recognition import COMPOSE, MOST_FILES, all_below, text_of
from quorate.families.deployment.relevance import CHANGES_SETTINGS
from quorate.families.deployment.sources import LIMIT, source_of
from quorate.files.folder import peek
from quorate.files.source import EXPORT

KUBERNETES = "kubernetes"
_PRODUCT = re.compile("(?i)etcd|patroni|spilo|postgres|redis|valkey|sentinel|consul|zookeeper")
_MEMBER_VARIABLE = re.compile("PATRONI_|ETCD_(?:NAME|INITIAL)")
_CLIENT_KEYS = {"environment", "env", "envFrom", "depends_on", "links"}
"""A mere client of the cluster mentions it under these keys."""
_COMPANION_KINDS = {
    *("Service", "ConfigMap", "Secret", "PodDisruptionBudget", "NetworkPolicy"),
    *("HorizontalPodAutoscaler", "PersistentVolumeClaim", "PersistentVolume", "StorageClass"),
}
_OBJECT_NAME = re.compile(r"""(?:[nN]ame|\bapp|/instance|\bcomponent): *["']?([\w.-]++)""")
_MOUNTED = re.compile(r"""([^\s"',:\[]++):/|\b(?:source|file): ["']?([^\s"',]++)""")
PATH = re.compile(r"(?<=build: )[\w.-]++|(?<=context: )[\w.-]++|[\w-]*+[./][\w./-]*+")


def mounted_by(files: Iterable[Path], nodes: Collection[str] = ()) -> Iterator[Path]:
    """Yield the files that the database services of Compose files may mount, build or include."""
    for file in (file for file in files if deployment_kind(file) == COMPOSE):
        for path in _mentioned(cluster_part([file], nodes) or text_of(file), file.parent):
            yield path
            if path.name.startswith("Dockerfile"):
                yield from _mentioned(text_of(path), path.parent)


def companions_of(manifest: Path) -> list[Path]:
    """Return the files beside a Kubernetes manifest that have its services, budgets and so on."""
    if deployment_kind(manifest) != KUBERNETES:
        return []
    names = {*_OBJECT_NAME.findall(text_of(manifest))}
    siblings = sorted(manifest.parent.glob("[!.]*.y*ml"))
    texts = {path: text for path in siblings if OBJECT.search(text := text_of(path))}
    return [
        path
        for path, text in texts.items()
        if path != manifest
        and {*re.findall(r"(?m)^kind: *(\w+)", text)} <= _COMPANION_KINDS
        and not (names.isdisjoint(_OBJECT_NAME.findall(text)) or is_template(path, text))
    ]


def _mentioned(text: str, folder: Path) -> Iterator[Path]:
    """Yield the files at each word that looks like a path, even after a variable."""
    words = {word.lstrip("-/") for word in PATH.findall(text)}
    for name in sorted({*words, *map(os.path.basename, words)} - {""}):
        yield from _files_at(folder, name)


def _files_at(folder: Path, name: str) -> Iterator[Path]:
    path = Path(os.path.normpath(folder / name))
    if os.path.isfile(path):
        yield path
    elif os.path.isdir(path) and name.strip("./"):
        # A mounted folder may hold a database's own data.
        files = filter(os.path.isfile, islice(all_below(path), MOST_FILES))
        yield from (file for file in files if file.stat().st_size <= LIMIT.size)
    elif os.path.isdir(path):
        # This is the whole repository, of which a build uses little.
        yield from path.glob("Dockerfile*")


def deployment_kind(file: Path) -> str:
    source = source_of(text_of(file)) if file.suffix in {".yml", ".yaml"} else None
    return source.kind if source and source.kind in {COMPOSE, KUBERNETES} else ""


def cluster_part(files: Sequence[Path], nodes: Collection[str]) -> str:
    """Return the database's services or objects, all that acts on them and all that they use.

    The text is empty if the files cannot be parsed or have no such part.
    """
    with suppress(InputError, yaml.YAMLError, RecursionError):
        parts = [
            _Part(
                name,
                yaml.serialize(node, width=inf),
                " ".join(_scalars(node, _CLIENT_KEYS)),
                file.parent,
            )
            for file in files
            for document in yaml.compose_all(peek(file).text(EXPORT), yaml.SafeLoader)
            for name, node in _parts(document, deployment_kind(file))
        ]
        parts = [part for part in parts if part.name.lower() in nodes or not part.is_tool]
        names = {part.name for part in parts if part.is_member(nodes)}
        related = [p for p in parts if p.name in {*names, "", "default"} or p.acts_on(names)]
        for referring in related:
            words = {*re.findall(r"[\w.-]+", referring.text)}
            related += (part for part in parts if part.name in words and part not in related)
        return "".join(sorted(f"{part.name}:\n{part.text}" for part in related)) if names else ""
    return ""


@dataclass(frozen=True)
class _Part:
    """A service or an object. Its `definition` leaves out what a mere client would have too."""

    name: str
    text: str
    definition: str
    folder: Path

    @property
    def is_tool(self) -> bool:
        """Whether the part runs only proxies, monitoring tools or plain PostgreSQL."""
        images = re.findall(r"(?m)^[ -]*image: .*?([^/\s]+)$", self.text)
        may_configure = CHANGES_SETTINGS.search(self.text) or re.search(r"sh\b|build:", self.text)
        is_plain = "patroni" not in self.text.lower()
        are_others = (TOOLS.search(i) or (is_plain and i.startswith("postgres:")) for i in images)
        return bool(images) and all(are_others) and not may_configure

    def is_member(self, nodes: Collection[str]) -> bool:
        is_product = _PRODUCT.search(f"{self.name} {self.definition}")
        return self.name.lower() in nodes or bool(is_product or _MEMBER_VARIABLE.search(self.text))

    def acts_on(self, names: Set[str]) -> bool:
        """Whether the part names a member, as an autoscaler does, or has a script about one."""
        scripts = (p for p in _mentioned(self.definition, self.folder) if p.suffix == ".sh")
        words = re.findall(r"[\w-]+", self.definition)
        return not names.isdisjoint(words) or any(map(has_cluster_word, scripts))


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


def kustomized(kustomization: Path, seen: set[Path]) -> Iterator[Path]:
    """Yield the files that a kustomization names, also through the folders that it names."""
    seen.add(kustomization)
    for name in re.findall(r"[\w./-]+", text_of(kustomization)):
        path = Path(os.path.normpath(kustomization.parent / name))
        yield path
        for other in {*path.glob("kustomization.y*ml")} - seen if os.path.isdir(path) else ():
            yield from kustomized(other, seen)


def mounts_of(file: Path) -> Iterator[Path]:
    """Yield the files that any service of a Compose file may mount, but not the whole project."""
    text = re.sub(r"(?<!\S)#.*", "", text_of(file)) if deployment_kind(file) == COMPOSE else ""
    for source in map("".join, _MOUNTED.findall(text)):
        if re.search("[$}]", source):
            yield from _mentioned(source, file.parent)
        elif not os.path.isabs(source):
            yield from _files_at(file.parent, source)
