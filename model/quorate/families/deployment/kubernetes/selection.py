"""Finds the workloads that form one database cluster among everything else in the input."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence

from quorate.checker.candidates import TOOLS
from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.deployment.containers import export_remedy
from quorate.families.deployment.images import program_of_image
from quorate.families.deployment.kubernetes import profiles
from quorate.families.deployment.kubernetes.objects import (
    Object,
    Objects,
    same_namespace,
    strings_in,
    texts,
)
from quorate.families.deployment.kubernetes.workloads import (
    CONTROLLERS,
    Workload,
    template_of,
    workloads_of,
)
from quorate.families.deployment.reading import Reading
from quorate.families.deployment.relevance import CHANGES_SETTINGS
from quorate.families.deployment.sources import OtherFamilyError
from quorate.families.deployment.values import Value
from quorate.families.kit.runs import named
from quorate.text import written

_SIGNS = {
    "patroni": r"(?:^|[\s/])patroni(?:\.py)?(?:\s|$)|\bPATRONI_(?:NAME|SCOPE|CONFIGURATION)\b",
    "etcd": r"(?m)(?:^|exec |bin/)etcd(?:[\s\\]++-|$)|\bETCD_INITIAL_",
    "sentinel": r"(?:redis|valkey)-sentinel\s++\S*conf|\s--sentinel\b(?!-)",
    "redis": r"(?:redis|valkey)-server\s",
}
_SERVER = re.compile(r"redis|valkey|sentinel|etcd|patroni|postg|timescale|\b(?:pg|db)\b")
_RELEASE = "app.kubernetes.io/instance"
_ADDRESS = re.compile(r"[a-z0-9][a-z0-9.-]*+")
_SCOPE = re.compile(r"(?m)^(?: *+scope: |(?:PATRONI_)?SCOPE\n)[\"']?([\w.-]++)")


def programs_in(container: Value) -> set[str]:
    """Return the programs that a container appears to run, before its scripts are read."""
    image, name = container["image"].text, container["name"].text
    command = " ".join(word.text for key in ("command", "args") for word in container[key].items)
    variables = " ".join(row["name"].text for row in container["env"].items)
    found = {own for own, sign in _SIGNS.items() if re.search(sign, f"{command}\n{variables}")}
    if not found and (TOOLS.search(image) or "operator" in image.rpartition("/")[2]):
        return set()
    if re.fullmatch(
        r"(?:\S*sh -c )?(?:sleep \S+|tail -f \S+)|.*etcd (?:grpc-proxy|gateway).*", command[:500]
    ):
        return set()
    found |= {program_of_image(image) or ""} | ({name} & _SIGNS.keys())
    is_sentinel = "sentinel" in f"{name} {command}" or "SENTINEL" in variables.split()
    return (found | {"sentinel"} if "redis" in found and is_sentinel else found) - {""}


def programs_of(owner: Object) -> set[str]:
    if owner.kind not in {*CONTROLLERS, "Pod"}:
        return {*profiles.programs_of(owner)}
    return {p for own in template_of(owner)["spec.containers"].items for p in programs_in(own)}


def cluster_in(objects: Objects, reading: Reading, saved: str) -> list[Workload]:
    """Select one cluster's workloads. `saved` is the text of its other files and saved output."""
    workloads = [*workloads_of(objects)]
    running = {*own.labels.values() for own in workloads if programs_of(own.owner)}
    resources = (o for o in objects if o.group and profiles.programs_of(o))
    workloads += (Workload(o.name, o.namespace, o) for o in resources if o.name not in running)
    programs = {own: programs_of(own.owner) for own in workloads}
    wanted = {reading.family, "redis"} if reading.family == "sentinel" else {reading.family}
    links = _Links([own for own in workloads if programs[own]], objects)
    groups = links.groups([own for own in workloads if programs[own] & wanted])
    clusters = [group for group in groups if any(reading.family in programs[own] for own in group)]
    mentioned = _mentioned(workloads, saved)
    # A member list may name only the etcd of a Patroni cluster.
    is_dcs = all(programs[own] and not programs[own] & wanted for c in mentioned for own in c)
    if mentioned and not (clusters and is_dcs):
        group_of = {own: group for group in groups for own in group}
        clusters = [
            [*dict.fromkeys(w for own in c for w in group_of.get(own, [own]))] for c in mentioned
        ]
    _check_family({*programs[own] for own in workloads if own.title == reading.selected}, reading)
    chosen = _chosen(clusters, reading)
    if reading.family == "sentinel" and len(chosen) == 1 and not mentioned:
        chosen += _servers_of(chosen[0], [group for group in groups if group not in clusters])
    used = {other for own in chosen for other in links.targets(own)}
    stores = [own for own in workloads if programs[own] & {*reading.programs} - wanted]
    for group in links.groups([own for own in stores if own not in chosen]):
        chosen += group if used.intersection(group) else []
    if chosen and (others := [own for own in workloads if programs[own] and own not in chosen]):
        text = (
            f"quorate did not check {named([own.title for own in others])}; select another "
            f'cluster with a line such as name = "{written(others[0].title)}" (--with)'
        )
        spaces = {"", *(own.namespace for own in chosen)}
        is_near = any(programs[own] & wanted and own.namespace in spaces for own in others)
        if is_near:
            reading.note(NoteKind.WARNING, reading.place, text, id="similar-workloads")
        else:
            reading.note(NoteKind.WARNING, reading.place, text, id="other-workloads")
    _check_neighbours(
        chosen,
        [own.owner for own in workloads if not programs[own] and own not in chosen],
        objects,
        reading,
    )
    return chosen


def _servers_of(sentinels: Workload, groups: Sequence[list[Workload]]) -> list[Workload]:
    """Find the only servers in the sentinels' Helm release, whose names a script may compute."""
    containers = template_of(sentinels.owner)["spec.containers"].items
    release = sentinels.labels.get(_RELEASE)
    if not release or sum(bool(programs_in(own)) for own in containers) > 1:
        return []
    wanted = (sentinels.namespace, release)
    found = [g for g in groups if all((w.namespace, w.labels.get(_RELEASE)) == wanted for w in g)]
    return found[0] if len(found) == 1 else []


def _check_family(selected: Collection[str], reading: Reading) -> None:
    families = [own for own in ("patroni", "sentinel", "etcd") if own in selected]
    if families and reading.family not in families:
        error = OtherFamilyError("the settings file selects another kind of cluster", reading.place)
        error.family = families[0]
        raise error


def _check_neighbours(
    chosen: Sequence[Workload], unknown: Sequence[Object], objects: Objects, reading: Reading
) -> None:
    """Report workloads that look like members with an unknown image, and Jobs that configure."""
    like = re.compile("redis|valkey|sentinel" if reading.family == "sentinel" else "patroni|etcd")
    for owner in (*unknown, *objects.of_kind("Job")):
        if not any(same_namespace(owner.namespace, own.namespace) for own in chosen):
            continue
        template = owner["spec.template"] or owner.value
        for own in template["spec.containers"].items:
            command = " ".join(word.text for key in ("command", "args") for word in own[key].items)
            whole = " ".join([owner.name, *(value.text for value in strings_in(own))]).lower()
            image = own["image"].text.rpartition("/")[2]
            is_server = owner.kind == "StatefulSet" and _SERVER.search(f"{owner.name} {image}")
            if (
                like.search(whole)
                and not TOOLS.search(image)
                and (is_server or CHANGES_SETTINGS.search(command))
            ):
                text = (
                    f"{named([owner.name])} may run or configure a database, but quorate cannot "
                    f"read its settings; accept this note, or {export_remedy(reading, 'kubectl')}"
                )
                reading.note(NoteKind.WARNING, owner.place, text, id="skipped-service")


def _chosen(clusters: Sequence[list[Workload]], reading: Reading) -> list[Workload]:
    titles, name = [cluster[0].title for cluster in clusters], reading.selected
    if name and clusters[1:]:
        clusters = [c for c in clusters if any(name in {w.title, w.name, w.namespace} for w in c)]
    if titles and len(clusters) != 1:
        problem = (
            "there are several clusters" if clusters else f"there is no cluster {written(name)}"
        )
        reason = (
            f"{problem} in this input; choose {named(titles, 'or')} with a line such as "
            f'name = "{written(titles[0])}" in a settings file (--with)'
        )
        raise InputError(reason, reading.place)
    return clusters[0] if clusters else []


def _mentioned(workloads: Sequence[Workload], saved: str) -> list[list[Workload]]:
    """Return the workloads whose pods the saved text names, by namespace if that is ambiguous."""
    addresses = {*_ADDRESS.findall(saved)}
    spaces: dict[str, set[str]] = {}
    for name, *rest in (address.split(".") for address in addresses):
        spaces.setdefault(name, set()).update(rest[1:2] if rest[2:3] in ([], ["svc"]) else ())
    uses = Counter(pod["status.podIP"].text for own in workloads for pod in own.live)
    by_ip, by_name = [], []
    for own in workloads:
        # Pods on the host's network all have the address of their node.
        ips = {p["status.podIP"].text for p in own.live if not p["spec.hostNetwork"].data}
        seen = [spaces[pod.name] for pod in own.live if pod.name in spaces]
        is_static = any(
            pod.name.removeprefix("etcd-") == pod["spec.nodeName"].text in spaces
            for pod in own.live
        )
        if is_static or any(uses[ip] == 1 for ip in ips & addresses):
            by_ip.append(own)
        elif any(not (own.namespace and known) or own.namespace in known for known in seen):
            by_name.append(own)
    certain = {own.name for own in by_ip}
    found = by_ip + [own for own in by_name if own.name not in certain]
    is_ambiguous = len({own.name for own in found}) < len(found)
    groups: dict[str, list[Workload]] = {}
    for own in found:
        groups.setdefault(own.namespace if is_ambiguous else "", []).append(own)
    return [*groups.values()]


class _Links:
    """Connects workloads that name each other's pods or Services, or share a Patroni scope."""

    def __init__(self, workloads: Sequence[Workload], objects: Objects) -> None:
        self._objects = objects
        self._names: dict[str, dict[str, list[Workload]]] = {}
        labelled: dict[tuple[str, str, str], set[Workload]] = {}
        for own in workloads:
            pods = (name for pod in own.live for name in (pod.name, pod["status.podIP"].text))
            self._add(own, (f"{own.name}-0", *pods, *self._scopes(own)))
            for label in own.labels.items():
                for space in (own.namespace, "*"):
                    labelled.setdefault((space, *label), set()).add(own)
        for service in objects.of_kind("Service"):
            labels = texts(service["spec.selector"]).items()
            for space in (service.namespace or "*", ""):
                having = (labelled.get((space, *label), set()) for label in labels)
                for own in min(having, key=len, default=set()):
                    if labels <= own.labels.items():
                        self._add(own, (service.name, service["spec.clusterIP"].text))

    def _add(self, workload: Workload, names: Iterable[str]) -> None:
        for name in names:
            self._names.setdefault(name, {}).setdefault(workload.namespace, []).append(workload)

    def _text(self, workload: Workload) -> str:
        """Return the commands and variables of a workload, and the ConfigMaps that it uses."""
        spec = template_of(workload.owner)["spec"]
        containers = (*spec["containers"].items, *spec["initContainers"].items)
        parts = [own[key] for own in containers for key in ("command", "args", "env")]
        for name in {value.text for value in strings_in(spec)}:
            maps = self._objects.all_named("ConfigMap", name, workload.namespace)
            parts += (own["data"] for own in maps)
        text = "\n".join(value.text for part in parts for value in strings_in(part))
        # Directories such as /etc/redis are no references to a Service.
        return re.sub(r"(?m)^ *+#.*|(?<![/:])/[\w.-]++", " ", text)

    def _scopes(self, workload: Workload) -> list[str]:
        scopes = [v for key, v in workload.labels.items() if key.endswith("/patroni")]
        return [f"scope {scope}" for scope in scopes or _SCOPE.findall(self._text(workload))]

    def targets(self, workload: Workload) -> Iterator[Workload]:
        for address in {*_ADDRESS.findall(self._text(workload)), *self._scopes(workload)}:
            first, *rest = address.split(".")
            spaces = self._names.get(address) or self._names.get(first, {})
            own = [workload.namespace, ""] if workload.namespace else [*spaces]
            for space in [part for part in rest[:2] if part in spaces][-1:] or own:
                yield from spaces.get(space, ())

    def groups(self, workloads: Collection[Workload]) -> list[list[Workload]]:
        parents = {own: own for own in workloads}

        def root(own: Workload) -> Workload:
            while parents[own] is not own:
                parents[own] = parents[parents[own]]
                own = parents[own]
            return own

        for own in workloads:
            for other in filter(parents.__contains__, self.targets(own)):
                parents[root(other)] = root(own)
        groups: dict[Workload, list[Workload]] = {}
        for own in workloads:
            groups.setdefault(root(own), []).append(own)
        return [*groups.values()]
