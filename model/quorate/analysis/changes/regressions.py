"""Finds what a change of one cluster makes worse.

Verdicts alone would miss a new outage behind a property that was already refuted, so the outcomes
of all single faults are compared too.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain

lazy import networkx as nx

from quorate.analysis.changes.hunks import with_new_names
from quorate.analysis.changes.lost_properties import lost_properties, regression_of
from quorate.analysis.changes.revision import Revision, RevisionPair, holds, renamings, verdicts_of
from quorate.analysis.changes.takeover_regressions import takeover_regressions
from quorate.checker.claim import Acceptance
from quorate.checker.faults import Step
from quorate.checker.results import Mark
from quorate.errors import Place
from quorate.report.design_cells import Cell
from quorate.report.faults import Fate
from quorate.report.impact import Impact
from quorate.report.text.notes import as_sentence
from quorate.report.text.results import some
lazy from quorate.report.comparison import Regression
lazy from quorate.report.designs import REQUIREMENTS, Design

_HAZARDS = {
    Fate.SPLIT_BRAIN: "a split brain is now possible",
    Fate.BRIEF_SPLIT_BRAIN: "a temporary split brain is now possible",
    Fate.CUT_OFF: "the cluster can now keep running on the isolated node alone",
    Fate.LOST_WRITE: "an acknowledged write can now be lost",
    Fate.DUAL_ACTIVITY: "a service can now be active on two nodes",
}


def regressions(before: Revision, after: Revision) -> list[Regression]:
    """Return everything that is worse after a change, including what only deserves a warning."""
    pair = RevisionPair(before, after)
    outages = {outage.title: outage for outage in _new_outages(before, after)}
    return [
        *_new_defects(pair),
        *outages.values(),
        *lost_properties(pair),
        *_lost_start_orders(pair),
        *_lost_safeguards(before, after),
        *(one for one in _newly_accepted(before, after) if one.title not in outages),
        *_wider_acceptances(before, after),
        *_new_hazards(pair),
        *_unknown_faults(pair),
        *_new_doubts(before, after),
        *takeover_regressions(before, after, is_prescribed=pair.drops_manual_votes),
    ]


def worse_cells(
    before: Revision, after: Revision, found: Sequence[Regression]
) -> Iterator[Regression]:
    """Yield each worse cell in the table of designs, unless it is already `found`.

    Such a cell is a warning, except that the requirements must not begin to fail.
    """
    if not (before.layout.nodes and after.layout.nodes):
        return
    renamed = renamings(before, after) or {}
    cells = _titled_cells(before.design).items()
    old_cells = {with_new_names(title, renamed): cell for title, cell in cells} | dict(cells)
    faults = (after.impacts[one.title].fault.single for one in found if one.title in after.impacts)
    reported = {after.design.title_of(after.design.row_of(fault)) for fault in faults}
    was_failing, is_failing = (side.design.report.mark is Mark.FAIL for side in (before, after))
    if any(one.mark is Mark.FAIL for one in found):
        reported.update(after.design.totals)
    elif is_failing and not was_failing:
        reported.add(REQUIREMENTS)
        text = f"A requirement fails, and none did before. {after.design.headline}"
        yield Regression(Mark.FAIL, "", REQUIREMENTS, text, Place(after.loaded.source), kind="cell")
    elif found:
        reported.add(REQUIREMENTS)
    for title, new in _titled_cells(after.design).items():
        old = old_cells.get(title)
        if old and new.is_worse_than(old) and title not in reported:
            text = f'"{title}" has gone from "{old.text}" to "{new.text}".'
            yield Regression(Mark.WARNING, "", title, text, Place(after.loaded.source), kind="cell")


def _titled_cells(design: Design) -> dict[str, Cell]:
    return {design.title_of(row): cell for row, cell in design.faults.items()} | design.totals


def improvements(before: Revision, after: Revision) -> list[str]:
    """Return a sentence for the faults that do less harm, and one for the new proofs."""
    verdicts, impacts = verdicts_of(before, after), after.impacts
    steps = [
        f'"{step}"'
        for step, old in before.impacts.items()
        if step in impacts and not impacts[step].unknown and old.new_outage(impacts[step])
    ]
    if _survives_two_crashes(after) and any(i.is_outage for i in before.double_crashes or ()):
        steps.append("any two crashes at once")
    titles = [
        title
        for title in verdicts.differing
        if holds(verdicts.after[title]) and not holds(verdicts.before[title])
    ]
    named = {"Now survived": steps, "Now proved": titles}
    return [f"{label}: {some(names)}." for label, names in named.items() if names]


def path_conditions(revision: Revision) -> list[str]:
    """Return what the comparison assumes about an isolated node's path to the witness."""
    return sorted({impact.path_condition for impact in revision.impacts.values()} - {""})


def _survives_two_crashes(revision: Revision) -> bool:
    impacts = revision.double_crashes or ()
    return bool(impacts) and not any(impact.is_outage or impact.doubt for impact in impacts)


def _lost_start_orders(pair: RevisionPair) -> Iterator[Regression]:
    """Yield each proved order that no chain of dependencies keeps, although both ends remain."""
    before, after = pair.before, pair.after
    old, new = (side.loaded.family.start_order(side.loaded.config) for side in (before, after))
    if old == new:
        return
    old_graph, new_graph = (nx.from_dict_of_lists({**o}, nx.DiGraph) for o in (old, new))
    gone, added = old.keys() - new.keys(), new.keys() - old.keys()
    if len(gone) == len(added) == 1:  # A resource was renamed or replaced.
        old_graph = nx.relabel_nodes(old_graph, {gone.pop(): added.pop()})
    elif gone and len(gone) == len(added) and new_graph.size() < old_graph.size():
        text = "Several resources have new names, so their start order cannot be compared."
        yield Regression(Mark.UNKNOWN, "", "start order", text, Place(after.loaded.source))
    # No order within a cycle was proved, and a refuted order may have to be reversed.
    for cycle in [*nx.strongly_connected_components(old_graph)]:
        old_graph.remove_edges_from([*old_graph.subgraph(cycle).edges])
    refuted = (r.claim.name for r in before.results if r.counterexample is not None)
    may_reverse = "online-needs-dependencies" in refuted
    for step in (step for step in new if step in old_graph):
        lost = nx.descendants(old_graph, step) - nx.descendants(new_graph, step)
        if may_reverse:
            lost -= nx.ancestors(new_graph, step)
        if remaining := sorted(lost & new.keys()):
            text = as_sentence(f"{step} no longer waits for {some(remaining)}")
            yield Regression(Mark.FAIL, "", step, text, Place(after.loaded.source))


def _lost_safeguards(before: Revision, after: Revision) -> Iterator[Regression]:
    renamed = renamings(before, after) or {}
    earlier = {name for name, is_on in before.safeguards.items() if is_on}
    earlier |= {with_new_names(name, renamed) for name in earlier}
    for name, is_on in after.safeguards.items():
        if name in earlier and not is_on:
            text = f"The cluster no longer has {name}."
            yield Regression(Mark.FAIL, "", name, text, Place(after.loaded.source))


def _new_outages(before: Revision, after: Revision) -> Iterator[Regression]:
    """Yield the faults that stop something that they did not stop before."""
    gone = [old for step, old in before.impacts.items() if step not in after.impacts]
    survived = {old.kind for old in before.impacts.values() if not old.is_fatal}
    for step, new in after.impacts.items():
        renamed = (one for one in gone if one.kind == new.kind and one.nodes & new.nodes)
        old = before.impacts.get(step) or max(
            renamed, key=lambda one: (len(one.nodes & new.nodes), not one.is_fatal), default=None
        )
        if not (stopped := new.new_outage(old)):
            continue
        is_split = Fate.SPLIT_BRAIN in new.fates
        namesakes = [one for one in gone if one.kind == new.kind and not new.new_outage(one)]
        if namesakes and not old:
            gone.remove(namesakes[0])  # The node or site was renamed or replaced.
        elif not _without_confined(new, before, after).new_outage(old):
            effect = f"{stopped} can now go down instead of making an unsupported failover"
            yield _of_fault(Mark.WARNING, new, effect, after)
        elif (new.kind in survived or (new.fault.takes_witness and not new.nodes)) and not (
            old and old.unknown
        ):
            effect = _HAZARDS[Fate.SPLIT_BRAIN] if is_split else f"{stopped} can now go down"
            yield _of_fault(Mark.FAIL, new, effect, after)
        else:
            # No such fault was known to be survived, as when sites are first described.
            effect = "a split brain is possible" if is_split else f"{stopped} can go down"
            yield _of_fault(Mark.WARNING, new, f"{effect}, which was not known before", after)


def _without_confined(impact: Impact, before: Revision, after: Revision) -> Impact:
    """Leave out the hosts that stop only because they may no longer join another replica."""
    services = {**impact.services}
    for name, new_hosts in after.layout.replica_nodes.items():
        old_hosts = before.layout.replica_nodes.get(name, {})
        for host in new_hosts.keys() & old_hosts.keys() & services.keys():
            kept = {*new_hosts[host]}
            removed = {*old_hosts[host]} - kept
            was_shared = all(
                removed <= {node for other in hosts if other != host for node in hosts[other]}
                for hosts in (old_hosts, new_hosts)
            )
            is_cut = impact.fault.kind == "link" or removed <= impact.fault.cuts_off
            if removed and was_shared and (is_cut or kept <= impact.nodes):
                services[host] = 0
    return replace(impact, services=services)


def _newly_accepted(before: Revision, after: Revision) -> Iterator[Regression]:
    """Yield the faults for which a property held, and which an [[accept]] entry now covers."""
    titles = {part.claim.whole_title for part in before.parts}
    for part in (part for part in after.parts if part.accepted):
        title, place = part.claim.whole_title, part.place or Place(after.loaded.source)
        if title not in titles or (earlier := before.refuting_faults(title)) is None:
            continue
        for fault in [part.claim.fault] if part.claim.fault else part.accepted_faults:
            is_renamed = (after.names - before.names).intersection(chain(*fault.targets))
            if fault not in earlier and not is_renamed:
                text = f'{title} no longer holds after "{fault}".'
                yield Regression(Mark.FAIL, "", str(fault), text, place, is_fault=True)


def _wider_acceptances(before: Revision, after: Revision) -> Iterator[Regression]:
    """Yield the [[accept]] entries that would hide a failure which no earlier entry would."""
    olds, news = (side.loaded.family.acceptances(side.loaded.config) for side in (before, after))
    renamed = renamings(before, after) or {}

    def covers(old: Acceptance, new: Acceptance) -> bool:
        fault = old.fault
        if fault:
            targets = ([renamed.get(name, name) for name in names] for names in fault.targets)
            fault = Step.of(fault.kind, *targets)
        has_group = renamed.get(old.group, old.group).casefold() in {"", new.group.casefold()}
        is_same = (old.claim, old.note) == (new.claim, new.note)
        has_lines = not old.lines or (bool(new.lines) and {*new.lines} <= {*old.lines})
        return is_same and has_group and has_lines and fault in {None, new.fault}

    for new in (new for new in news if not any(covers(old, new) for old in olds)):
        group = f" of {new.group}" if new.group else ""
        scope = f'"{new.fault}"' if new.fault else "any fault"
        what = (
            f"the note {new.note}" if new.note else f"a failure of {new.claim}{group} after {scope}"
        )
        text = f"An [[accept]] entry now covers {what}."
        yield Regression(Mark.WARNING, "", text, text, new.place, kind="acceptance")


def _new_hazards(pair: RevisionPair) -> Iterator[Regression]:
    """Yield the faults that newly risk data. A hazard that moves with the primary is not new."""
    before, after = pair.before, pair.after
    pairs = [(old, after.impacts[s]) for s, old in before.impacts.items() if s in after.impacts]
    pairs = [(old, new) for old, new in pairs if not old.unknown]
    for fate, effect in _HAZARDS.items():
        earlier = Counter(old.kind for old in before.impacts.values() if fate in old.fates)
        now = Counter(new.kind for _, new in pairs if fate in new.fates)
        # A pair whose nodes both reach the witness disk is no worse than one with a fixed winner.
        is_evened_out = (
            fate is Fate.CUT_OFF
            and any(fate in old.certain for old, _ in pairs)
            and not any(fate in new.certain for _, new in pairs)
        )
        for old, new in pairs:
            is_excused = pair.excuses_isolation and fate not in new.certain
            if fate is Fate.CUT_OFF and (old.is_fatal or is_excused):
                continue
            if fate in new.fates - old.fates and now[new.kind] > earlier[new.kind]:
                # A failover has risks that an outage lacks. The requirements judge those.
                is_trade = is_evened_out or (old.blocks_clients and not new.blocks_clients)
                yield _of_fault(Mark.WARNING if is_trade else Mark.FAIL, new, effect, after)


def _of_fault(mark: Mark, impact: Impact, effect: str, after: Revision) -> Regression:
    title, is_name = impact.fault.title, impact.fault.kind == "node"
    text = f"If {title if is_name else title[0].lower() + title[1:]}, {effect}."
    return Regression(mark, "", impact.fault.step, text, Place(after.loaded.source), is_fault=True)


def _unknown_faults(pair: RevisionPair) -> Iterator[Regression]:
    before, after = pair.before, pair.after
    steps: dict[str, list[str]] = {}
    for step, new in after.impacts.items():
        if new.unknown and not (step in before.impacts and before.impacts[step].is_fatal):
            steps.setdefault(new.unknown, []).append(step)
    for reason, same in steps.items():
        if reason in pair.new_defects:
            continue
        quoted = some([f'"{step}"' for step in same])
        text = f"The effect of {quoted} cannot be compared: {reason}."
        yield Regression(Mark.UNKNOWN, "", same[0], text, Place(after.loaded.source))


def _new_defects(pair: RevisionPair) -> Iterator[Regression]:
    for note in pair.new_defects.values():
        yield Regression(Mark.FAIL, note.id, note.text, as_sentence(note.text), note.place)


def _new_doubts(before: Revision, after: Revision) -> Iterator[Regression]:
    """Yield the new warnings about the files, and the new conditions of earlier proofs."""
    # A settings file that neither side reads could hide the whole change.
    known = {(n.id, n.subjects) for n in before.loaded.notes if n.id != "unused-supplement"}
    for note in after.loaded.notes_as_accepted():
        is_new = (note.id, note.subjects) not in known
        if is_new and note.is_warning and note not in after.loaded.defects:
            yield Regression(Mark.WARNING, note.id, note.id, as_sentence(note.text), note.place)
    assumed = {q.id or q.text for result in before.results for q in result.qualifiers}
    proved = {result.title for result in before.results if holds(result)}
    for result in (result for result in after.results if result.title in proved):
        for condition in result.qualifiers:
            if (key := condition.id or condition.text) not in assumed and not condition.decided_by:
                assumed.add(key)
                text = f"{result.title} now holds only if {condition.text}."
                yield replace(regression_of(Mark.WARNING, result.title, result, after), text=text)
