"""Reads quorate's own format: TOML 1.0 with the keys in `keys.KEYS`.
docs/reference/windows-inputs.md
describes it."""

import pathlib
from collections.abc import Callable, Iterable, Iterator, Sequence
from copy import deepcopy
from dataclasses import replace

from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError
from quorate.families.kit.cluster import RATES
from quorate.families.kit.names import rejected
from quorate.families.kit.origin import Origin
from quorate.families.kit.steps import why_not_required
from quorate.families.kit.toml import corrected_toml
from quorate.families.windows.config import (
    COUNTED,
    CURRENT,
    Availability,
    Cluster,
    Dependency,
    DependencyError,
    Exposure,
    FailbackPolicy,
    Failing,
    Fault,
    Group,
    GroupSet,
    Heartbeats,
    Migration,
    Node,
    OfflineAction,
    Promises,
    QuorumRule,
    Reason,
    RefusedError,
    Requirements,
    Resource,
    ResourceKind,
    RestartAction,
    Risk,
    Site,
    SiteLink,
    StartupTrigger,
    VersionSource,
    Window,
    WindowsVersion,
    Witness,
    WitnessKind,
    check_exposure,
    parse_dependency,
    with_brackets,
    witness_not_counted,
)
from quorate.families.windows.config.requirements import PARTIAL_FAULTS
from quorate.families.windows.config.steps import StepError, read_steps
from quorate.families.windows.config.witnesses import path_in
from quorate.families.windows.readers.acceptances import read_acceptances
from quorate.families.windows.readers.affinity_rules import without_open_rules
from quorate.families.windows.readers.carried_notes import carried_notes
from quorate.families.windows.readers.checked import Table, checked, respelled
from quorate.families.windows.readers.common_checks import with_common_checks
from quorate.families.windows.readers.dependencies import meant_dependency, unreadable, written
from quorate.families.windows.readers.document import EXPOSURE_ROWS
from quorate.families.windows.readers.doubts import defaults, doubts, promises, storage_notes
from quorate.families.windows.readers.group_doubts import group_doubts, resource_doubts
from quorate.families.windows.readers.group_keys import REQUIRED_SECONDARIES
from quorate.families.windows.readers.hosted_witness import (
    node_of,
    notes_on,
)
from quorate.families.windows.readers.imported import Imported
from quorate.families.windows.readers.key import KeyPath, RefusedKeyError, key_path
from quorate.families.windows.readers.keys import KEY_NAMES, rule_of
from quorate.families.windows.readers.leases import beside_leases, lease_notes, with_leases
from quorate.families.windows.readers.refusals import all_refused, native_remedy
from quorate.families.windows.readers.replica_hosts import (
    replica_notes,
    restricted_listeners,
    restricted_resources,
    with_replica_hosts,
)
from quorate.families.windows.readers.replica_modes import (
    check_group_options,
    mode_notes,
    with_replicas,
)
from quorate.families.windows.readers.spellings import normalise
from quorate.families.windows.readers.storage import (
    read_storage,
    replication_notes,
    with_disk_owners,
)
from quorate.families.windows.readers.unmodelled import unmodelled
from quorate.families.windows.readers.unmodelled_resources import (
    about_copies,
    complete_copy_notes,
    synchronised_replica_notes,
    unmodelled_types,
    with_scale_out_servers,
    without_answered,
)
from quorate.families.windows.readers.unnamed_sites import unnamed_site_notes
from quorate.families.windows.readers.virtual_disks import (
    pool_notes,
    virtual_disks,
    with_pool_layout,
)
from quorate.families.windows.readers.wait_keys import read_objectives, read_timers
from quorate.families.windows.stored import upgraded
from quorate.text import MASK, masked_label


def parse_native(text: str, source: str) -> Imported:
    """The cluster in a text. Raises only `InputError`, with everything that one reading found.
    Errors and notes use `source` as the path; without its suffix it is the default name of the
    cluster."""
    text, document, mistakes = corrected_toml(text, source, KEY_NAMES)
    if not mistakes:
        return _native(document, Origin(source, text))
    try:
        _native(document, Origin(source, text))
    except InputError as error:
        mistakes = (*mistakes, error)
    raise mistakes[0].and_others(mistakes[1:])


def read_document(document: Table, source: str) -> Imported:
    """The cluster in a parsed document. Raises only `InputError`. Errors and notes name keys but no
    lines."""
    return _native(deepcopy(document), Origin(source))


def read_converted(document: Table, origin: Origin) -> Imported:
    """The cluster in a document that was converted from another format. Raises only `InputError`.
    The messages name no keys, which its readers do not know."""
    return _read(document, origin, lambda _: "")


def _native(document: Table, origin: Origin) -> Imported:
    """Reads a document in the native format. If `convert` wrote it, it already lists what is left
    open."""
    origin = normalise(document, origin)
    document, remarks = upgraded(document)
    read = _read(document, origin, native_remedy)
    doubted = (
        Note(NoteKind.WARNING, origin.place(path), text, id="old-format") for path, text in remarks
    )
    notes = (*doubted, *unnamed_site_notes(read.cluster, origin), *read.notes)
    return with_common_checks(replace(read, notes=notes))


def _read(document: Table, origin: Origin, remedy: Callable[[Reason], str]) -> Imported:
    """Import a cluster file's document. Raises the first error, with all others attached."""
    try:
        return _imported(document, origin)
    except (RefusedKeyError, RefusedError) as error:
        errors = all_refused(document, error, lambda left: _imported(left, origin))
        first, *others = [_placed(refused, origin, remedy) for refused in errors]
        raise first.and_others(others) from None


def _placed(
    error: RefusedKeyError | RefusedError, origin: Origin, remedy: Callable[[Reason], str]
) -> InputError:
    """The error as the user sees it."""
    match error:
        case RefusedKeyError():
            return InputError(origin.respelled(error.reason, error.path), origin.place(error.path))
        case RefusedError():
            path = key_path(error.refusal.element)
            return error.at(
                origin.place(path), origin.respelled(remedy(error.refusal.reason), path)
            )


def _imported(document: Table, origin: Origin) -> Imported:
    """Build the cluster from a document. Raises `RefusedKeyError` or `RefusedError` for the first
    thing that is wrong."""
    values = with_replicas(respelled(checked(document)))
    values, open_rules = without_open_rules(values, origin)
    name = values["name"] or pathlib.PurePath(origin.source).stem or "cluster"
    cluster = _cluster(with_leases(values, document), name)
    cluster = with_pool_layout(cluster, per_site=values["pool_per_site"])
    cluster = with_replica_hosts(cluster, values["groups"])
    check_group_options(cluster)
    requirements = _requirements(values["survives"] or {}, document.get("survives", {}))
    _check_steps(requirements, cluster)
    exposed = _exposure(values)
    check_exposure(exposed, cluster)
    if exposed.risks or exposed.links:
        requirements = replace(requirements, exposure=exposed)
    settings = unmodelled(values["unmodelled"] or (), cluster, origin)
    cluster, unread, scale_out_notes = with_scale_out_servers(
        cluster, (*settings, *open_rules, *unmodelled_types(document, origin))
    )
    answered = without_answered(unread, cluster, values["groups"])
    not_modelled = (
        *about_copies(answered, cluster),
        *beside_leases(cluster, unread, origin),
        *restricted_resources(cluster, document, origin),
    )
    remarks = (
        *defaults(values, cluster),
        *doubts(cluster),
        *pool_notes(cluster, values),
        *resource_doubts(cluster),
        *group_doubts(cluster),
        *storage_notes(cluster, requirements),
        *promises(document.get("survives"), cluster),
    )
    places = origin.places([key_path(remark.element) for remark in remarks])
    notes = tuple(remark.at(place) for remark, place in zip(remarks, places, strict=True))
    assumptions = (
        *synchronised_replica_notes(values["groups"], origin),
        *replica_notes(cluster, values["groups"], origin),
        *mode_notes(cluster, document, origin),
        *replication_notes(cluster, values, origin),
        *restricted_listeners(cluster, document, origin),
        *scale_out_notes,
        *complete_copy_notes(unread),
        *lease_notes(cluster, values, origin),
        *carried_notes(values["notes"] or (), cluster, origin),
    )
    all_notes = (*notes_on(not_modelled), *notes, *assumptions)
    imported = Imported(cluster, requirements, all_notes, origin, not_modelled, exposure=exposed)
    return replace(
        imported,
        acceptances=tuple(read_acceptances(values["accept"] or (), imported)),
        timers=read_timers(values),
        objectives=read_objectives(values["objectives"], origin),
    )


def _requirements(values: Table, written: Table) -> Requirements:
    in_order = values.pop("in_order", None) or ()
    rows = tuple(tuple(Fault(name) for name in row["faults"]) for row in in_order)
    repeated = frozenset(f for f in COUNTED if written.get(f.value) == Requirements().times(f))
    isolation = Fault.ISOLATION in repeated
    values["what_if"] = tuple((row["name"], row["steps"]) for row in values.get("what_if") or ())
    values["partial"] = tuple((key, n) for key in PARTIAL_FAULTS if (n := values.pop(key, 0)))
    values["properties"] = tuple(values.get("properties") or ())
    return Requirements(**values, in_order=rows, isolation_is_written=isolation, repeated=repeated)


def _check_steps(requirements: Requirements, cluster: Cluster) -> None:
    for index, (_, steps) in enumerate(requirements.what_if):
        try:
            read_steps(steps, cluster)
        except StepError as error:
            path = ("survives", "what_if", index, "steps", error.index)
            raise RefusedKeyError(path, why_not_required(steps, error)) from None


def _cluster(values: Table, name: str) -> Cluster:
    nodes = tuple(
        Node(row["name"], row["votes"], row["site"], row["subnets"] or ())
        for row in values["nodes"]
    )
    quorum = values["quorum"]
    witness = values["witness"]
    rule = rule_of(quorum["mode"], witness is not None, witness and witness["kind"])
    stored = tuple(read_storage(values, nodes))
    return Cluster(
        name=name,
        nodes=nodes,
        rule=rule,
        witness=_witness(witness, rule, nodes) if witness else None,
        sites=tuple(Site(row["name"], row["manual_failover"]) for row in values["sites"] or ()),
        groups=with_disk_owners(_groups(values["groups"] or ()), stored, nodes),
        volumes=values["volumes"] or (),
        storage=stored,
        pool=values["pool"],
        campus=values["campus"],
        virtual_disks=tuple(virtual_disks(values)),
        group_sets=_group_sets(values["group_sets"] or ()),
        **_version(values["version"]),
        dynamic_quorum=quorum["dynamic"],
        lower_priority=quorum["lower_priority"],
        preferred_site=quorum["preferred_site"],
        **(values["failover"] or {}),
        heartbeats=Heartbeats(**(values["heartbeats"] or {})),
    )


def _version(named: str | None) -> Table:
    if named is None:
        return {"version": CURRENT, "version_source": VersionSource.ASSUMED}
    return {"version": WindowsVersion(named), "version_source": VersionSource.NAMED}


def _witness(values: Table, rule: QuorumRule, nodes: tuple[Node, ...]) -> Witness:
    kind = WitnessKind(values["kind"]) if values["kind"] else rule.witness_kind
    if kind is None:
        raise witness_not_counted(rule)
    reached_by, name = values["reached_by"], masked_label(values["name"] or kind.title)
    if path_in(values["name"] or "") and not path_in(name):
        # The server in the path decides whether the witness fails together with a node.
        reason = "this name contains a password or key before its path; write the path alone"
        raise RefusedKeyError(("witness", "name"), reason)
    names = tuple(node.name for node in nodes)
    on = values["on_node"]
    if on is None and kind is WitnessKind.FILE_SHARE:
        on = node_of(path_in(name), names)
    # The file may repeat the site of that node.
    known = {node.site for node in nodes if node.name == on}
    return Witness(
        name=name,
        kind=kind,
        reached_by=names if reached_by is None else reached_by,
        site=None if values["site"] in known else values["site"],
        on_node=on,
    )


def _groups(rows: Iterable[Table]) -> tuple[Group, ...]:
    """The groups of a cluster. Raises `RefusedKeyError` for a dependency that cannot be parsed.
    `Cluster` checks whether names agree with each other."""
    return tuple(_group(row, ("groups", index)) for index, row in enumerate(rows))


def _group_sets(rows: Iterable[Table]) -> tuple[GroupSet, ...]:
    """The group sets of a cluster."""
    return tuple(
        GroupSet(
            name=row["name"],
            groups=row["groups"],
            starts_after=row["starts_after"] or (),
            trigger=StartupTrigger(row["trigger"]),
            count=row["count"],
            is_global=row["global"],
        )
        for row in rows
    )


def _group(row: Table, where: KeyPath) -> Group:
    window = row["failback_window"]
    names = tuple(resource["name"] for resource in row["resources"])
    bracketed = with_brackets(names)
    return Group(
        name=row["name"],
        resources=tuple(
            _resource(resource, names, bracketed, (*where, "resources", place))
            for place, resource in enumerate(row["resources"])
        ),
        preferred_owners=row["preferred_owners"] or (),
        automatic_failover_set=row["automatic_failover_set"] or (),
        replicas=row["replicas"],
        required_secondaries=row[REQUIRED_SECONDARIES],
        is_basic=row["basic"],
        db_failover=row["db_failover"],
        failover_threshold=row["failover_threshold"],
        failback=FailbackPolicy(row["failback"]),
        window=Window(**window) if window else None,
        anti_affinity=row["anti_affinity"] or (),
        apart_by_rule=row["apart_by_rule"] or (),
        migration=Migration(row["migration"]),
        stateless=row["stateless"],
        auto_start=row["auto_start"],
        promises=_promises(row["survives"] or {}),
    )


def _promises(values: Table) -> Promises:
    written = {name: value for name, value in values.items() if value is not None}
    repeated = (name for name, value in written.items() if value == getattr(Promises, name))
    return Promises(**written, repeated=frozenset(repeated))


def _resource(
    row: Table, names: Sequence[str], bracketed: tuple[str, ...], where: KeyPath
) -> Resource:
    threshold = row["restart_threshold"]
    return Resource(
        name=row["name"],
        kind=ResourceKind(row["kind"]),
        depends_on=_dependency(row, names, bracketed, (*where, "depends_on")),
        possible_owners=row["possible_owners"],
        restart=RestartAction(row["restart"]),
        restart_threshold=Resource.restart_threshold if threshold is None else threshold,
        writes_to=row["writes_to"] or (),
        subnet=row["subnet"],
        offline_action=OfflineAction(row["offline_action"]),
        lease_timeout=row["lease_timeout"],
        declared_type=row.get("declared_type"),
    )


def _dependency(
    row: Table, names: Sequence[str], bracketed: tuple[str, ...], where: KeyPath
) -> Dependency:
    text, own = row["depends_on"] or "", row["name"]
    try:
        return parse_dependency(text.strip(), bracketed)
    except DependencyError as error:
        meant = meant_dependency(text, names, own)
        if meant is None:
            raise RefusedKeyError(where, unreadable(error)) from None
        providers = parse_dependency(meant).providers
        for provider in providers:
            if provider == own:
                reason = f"{own!r} depends on itself; remove that dependency"
                raise RefusedKeyError(where, reason) from None
            if provider not in names:
                is_masked = any(MASK in rejected(name, names) for name in providers)
                form = "its name in [brackets]" if is_masked else written(meant)
                reason = (
                    f"{rejected(provider, names)} is not a resource of this group; declare it here "
                    f"and write {form}, or remove the dependency"
                )
                raise RefusedKeyError(where, reason) from None
        reason = f"names need [brackets] and are joined by 'and' or 'or'; write {written(meant)}"
        raise RefusedKeyError(where, reason, meant=meant) from None


def _exposure(values: Table) -> Exposure:
    """What the file says. `check_exposure` checks whether the names agree with the cluster."""
    usual = values["availability"] or {}
    return Exposure(
        links=tuple(SiteLink(row["name"], row["sites"]) for row in values["links"] or ()),
        risks=tuple(
            Risk(
                row["name"],
                row["nodes"] or (),
                row["sites"] or (),
                row["links"] or (),
                row["paths"] or (),
                row["witness"],
                row["accepted"],
            )
            for row in values["risks"] or ()
        ),
        availabilities=tuple(_availabilities(values)),
        fault_rates=tuple((key, usual[key]) for key in RATES if usual.get(key) is not None),
    )


def _availabilities(values: Table) -> Iterator[Availability]:
    for name, percent in (values["availability"] or {}).items():
        if percent is not None and name not in RATES:
            yield Availability(Failing(name.removesuffix("s")), percent)
    witness = values["witness"]
    if witness and witness["availability"] is not None:
        yield Availability(Failing.WITNESS, witness["availability"])
    for of, rows in EXPOSURE_ROWS.items():
        for row in values[rows] or ():
            if row["availability"] is not None:
                yield Availability(of, row["availability"], row["name"])
