"""Checks one side of a comparison, and tries its faults."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from math import inf
from typing import Any

from quorate.analysis.availability import estimated
from quorate.analysis.changes.hunks import with_new_names
from quorate.checker.acceptances import with_accepted_notes
from quorate.checker.comparison import Comparison, by_title, changed_lines
from quorate.checker.cross_check import Contradicted, cross_checked
from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Loaded
from quorate.checker.faults import Step
from quorate.checker.layout import Layout, Mappable, placement_of
from quorate.checker.notes import Note
from quorate.checker.objectives import Estimate, takeovers_of
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.results import Mark, Result
from quorate.checker.selection import Selection
from quorate.checker.takeovers import Takeover
from quorate.errors import InputError, QuorateError
from quorate.families.kit.takeovers import with_simulated
from quorate.report.design_cells import DATA_CELLS, OPERATOR, UNKNOWN, Cell
from quorate.report.designs import Design
from quorate.report.faults import Answers, Fault, Faults, answers_to, double_crashes, single_faults
from quorate.report.impact import Impact
from quorate.report.reports import Checked, placed
from quorate.report.text.availability import Availability
from quorate.report.text.what_if import Simulator, WhatIf

MOST_PAIRS = 28
"""All double crashes are tried for up to eight machines."""

MOST_ESTIMATED = 16
"""With more nodes, estimating the downtime can take longer than checking the cluster."""


@dataclass(frozen=True)
class Revision:
    """A cluster before or after a change, which is checked when its results are first needed."""

    loaded: Loaded[Any]
    limits: Limits
    progress: Progress
    known: Sequence[Result] | None = None
    """The results, if a search for fixes already has them."""
    spared_nodes: frozenset[str] = frozenset()
    """The nodes whose own faults are not simulated."""
    plain: bool = False
    """Whether to omit the generic properties, as `check` does without -v."""
    shared: SharedAnswers | None = None
    """The answers about the other revisions."""

    @cached_property
    def checked(self) -> Checked:
        if self.known is not None:
            return Checked(self.loaded, self._cross_checked(self.known))
        return self._check(Selection.of(self.loaded, plain=self.plain))

    @cached_property
    def parts(self) -> list[Result]:
        """The results, with a separate one for each accepted fault."""
        return _properties(self.checked)

    @cached_property
    def results(self) -> list[Result]:
        return _whole(self.parts)

    def refuting_faults(self, title: str) -> set[Step] | None:
        """Return all accepted faults that refute a property, or None if others may do so too."""
        faults = set[Step]()
        for part in (part for part in self.parts if part.claim.whole_title == title):
            if part.accepted and part.claim.fault:
                faults.add(part.claim.fault)
            elif part.lists_all_faults:
                faults.update(part.accepted_faults)
            elif part.is_undecided or part.counterexample is not None:
                return None
        return faults

    def on_request(self, title: str) -> Result | None:
        """Check a property that the files do not ask for. Return None if it does not apply."""
        with suppress(InputError):
            checked = self._check(Selection.of(self.loaded, (title,)))
            return _titled(_whole(_properties(checked))).get(title)
        return None

    def _check(self, selection: Selection) -> Checked:
        results = solve(selection, self.limits, self.progress, shared=self.shared)
        results = self._cross_checked(results)
        return Checked(
            with_accepted_notes(selection, self.loaded, results), placed(self.loaded, results)
        )

    def _cross_checked(self, results: Sequence[Result]) -> list[Result]:
        return cross_checked(
            self.loaded, results, lambda: with_simulated(self.takeovers, self._single_answers)
        )

    @property
    def contradicted(self) -> set[str]:
        """The titles of the required properties whose proofs an outcome contradicts."""
        return {r.title for r in self.parts if r.is_promised and isinstance(r.answer, Contradicted)}

    @cached_property
    def layout(self) -> Layout:
        family = self.loaded.family
        if isinstance(family, Mappable) and isinstance(family, Simulator):
            return family.layout(self.loaded.config)
        return Layout(())

    @property
    def safeguards(self) -> dict[str, bool]:
        sites = {node.site for node in self.layout.nodes} - {None}
        own = self.loaded.family.safeguards(self.loaded.config)
        return {"nodes in more than one site": len(sites) > 1, **own}

    @cached_property
    def impacts(self) -> dict[str, Impact]:
        """The impact of each fault of a node, site, link or witness, by its `what-if` step."""
        return self._impacts(self._single_answers)

    @cached_property
    def _single_answers(self) -> Answers:
        every = (
            fault
            for fault in single_faults(self.layout)
            if fault.kind != "node" or fault.part not in self.spared_nodes
        )
        faults = {f.step: f.alone for f in every if f.kind == "link" or not f.is_partial}
        return self._tried([*faults.values()], "every single fault")

    @property
    def estimate(self) -> Estimate:
        assert self.checked.estimate is not None
        return self.checked.estimate

    @cached_property
    def takeovers(self) -> list[Takeover]:
        """The wait and the data answer of every single fault, whether required or not."""
        with self.progress.doing("estimating the waits"):
            return takeovers_of(self.loaded, required_only=False)

    @cached_property
    def double_crashes(self) -> list[Impact] | None:
        """The impact of each simultaneous crash of two machines, unless some cannot be tried."""
        faults = [fault.alone for fault in double_crashes(self.layout)]
        answers = self._tried(faults, "two crashes at once") if len(faults) <= MOST_PAIRS else {}
        impacts = self._impacts(answers)
        return [*impacts.values()] if len(impacts) == len(faults) else None

    @property
    def hosts(self) -> dict[str, list[str]]:
        """The nodes on which each service may run before any fault."""
        answer = answers_to(self.loaded, [()], self.limits.processes, inf)[()]
        hosts: dict[str, set[str]] = {}
        for outcome in answer.outcomes if isinstance(answer, WhatIf) else ():
            for service in (service for service in outcome.services if not service.doubt):
                hosts.setdefault(service.name, set()).update(service.nodes)
        return {name: sorted(nodes) for name, nodes in hosts.items() if nodes}

    @cached_property
    def design(self) -> Design:
        """The cluster's column in a table of designs."""
        return Design(
            self.loaded.config.name,
            self.layout,
            self.checked.report,
            [*self.impacts.values()],
            self.double_crashes,
            self._availability(),
            self.hosts,
            self.takeovers,
            self.estimate,
        )

    def loss_of_only_site(self) -> Cell:
        """Return the effect of losing every node together with the shared storage."""
        placement = placement_of(self.loaded.family, self.loaded.config)
        unpinned = {node.name for node in self.layout.nodes if not node.machine}
        # If the files leave the machine to a scheduler, it may use zones that they do not name.
        if any(one.machine.place and one.node in unpinned for one in placement):
            return replace(UNKNOWN, wait=UNKNOWN, data=UNKNOWN)
        crash = Step.of("crash", (node.name for node in self.layout.nodes))
        faults = Fault("site", "", "fail", crash, "").alone
        answer = answers_to(self.loaded, [faults], self.limits.processes, inf)[faults]
        outcomes = answer.outcomes if isinstance(answer, WhatIf) else ()
        on_nodes = [loss for outcome in outcomes for loss in outcome.losses.values()]
        on_storage = [one.data for one in self.takeovers if one.fault.kind == "lose-storage"]
        loss = DataAnswer.worst((on_nodes or [DataAnswer(DataLoss.UNKNOWN)]) + on_storage).loss
        # If a named service has data, it does not matter where in the site that is.
        if loss is not DataLoss.NONE and any(any(outcome.losses) for outcome in outcomes):
            loss = DataLoss.ALL
        return Cell("DOWN", Mark.FAIL, wait=OPERATOR, data=DATA_CELLS[loss])

    def _availability(self) -> Availability:
        if len(self.layout.nodes) > MOST_ESTIMATED:
            reason = (
                f"compare estimates the downtime of up to {MOST_ESTIMATED} nodes; "
                "run quorate availability"
            )
            return Availability(self.loaded, "", reason=reason)
        try:
            with self.progress.doing("estimating the downtime"):
                return estimated(self.loaded, with_variations=False)
        except QuorateError as error:
            return Availability(self.loaded, "", reason=str(error))

    def _tried(self, faults: Sequence[Faults], what: str) -> Answers:
        with self.progress.doing(f"trying {what}"):
            return answers_to(self.loaded, faults, self.limits.processes, inf)

    def _impacts(self, answers: Answers) -> dict[str, Impact]:
        return {
            fault.step: Impact.of(fault, answer, self.layout)
            for (fault,), answer in answers.items()
            if isinstance(answer, WhatIf)
        }

    @property
    def skipped(self) -> set[str]:
        return {*self.loaded.family.not_checked(self.loaded.config)}

    @cached_property
    def subjects(self) -> set[str]:
        """The services that have properties. The empty name stands for the cluster itself."""
        return {"", *(result.claim.about for result in self.results)}

    @cached_property
    def names(self) -> set[str]:
        """The names of the nodes and sites."""
        faults = [impact.fault for impact in self.impacts.values()]
        return {name for fault in faults for name in (fault.part, *fault.takes_down)}


@dataclass(frozen=True)
class RevisionPair:
    """The facts about a change that several kinds of regression depend on."""

    before: Revision
    after: Revision

    @cached_property
    def verdicts(self) -> Comparison:
        return verdicts_of(self.before, self.after)

    @cached_property
    def renamed(self) -> dict[str, str]:
        return renamings(self.before, self.after) or {}

    @cached_property
    def new_defects(self) -> dict[str, Note]:
        """The new defects by their texts, which are the reasons of what they leave unknown."""
        known = {note.text for note in self.before.loaded.defects}
        return {note.text: note for note in self.after.loaded.defects if note.text not in known}

    @cached_property
    def skips_more(self) -> bool:
        """Whether something still exists, but is no longer checked."""
        before, after = self.before, self.after
        skipped = before.skipped | {with_new_names(text, self.renamed) for text in before.skipped}
        return before.loaded.family is not after.loaded.family or bool(after.skipped - skipped)

    @cached_property
    def drops_manual_votes(self) -> bool:
        """Whether nodes lose their votes, and only in manual sites, as Microsoft prescribes."""
        old, new = self.before.layout, self.after.layout
        lost = {n.name for n in old.nodes if n.votes} - {n.name for n in new.nodes if n.votes}
        return bool(lost) and lost <= {n.name for n in new.nodes if n.site in new.manual_sites}

    @property
    def excuses_isolation(self) -> bool:
        """Whether the change is not to blame if an isolated node can now win the witness.

        A newly described path to the witness adds a fault that was not tried before.
        """
        old, new = self.before.layout, self.after.layout
        has_new_path = new.has_separate_witness_path and not old.has_separate_witness_path
        return has_new_path or self.drops_manual_votes


def holds(result: Result) -> bool:
    return result.verdict in {"proved", "proved on condition"}


def _properties(checked: Checked) -> list[Result]:
    return [r for r in checked.results if r.is_claim and not r.claim.is_warning]


def _whole(parts: Sequence[Result]) -> list[Result]:
    """Replace the parts of each property by the worst one, so that accepting improves nothing."""

    def worst(rest: Result) -> Result:
        own = (p for p in parts if p.claim.whole_title == rest.title and not p.has_no_fault)
        return min(own, key=lambda part: part.mark.rank, default=rest)

    return [worst(p) if p.claim.fault_scope else p for p in parts if not p.claim.fault]


def _titled(results: Sequence[Result], beside: Sequence[Result] = ()) -> dict[str, Result]:
    titled = by_title(results, beside).items()
    return {r.claim.whole_title if r.claim.fault else title: r for title, r in titled}


def renamings(before: Revision, after: Revision) -> dict[str, str] | None:
    """Pair the nodes, sites and services that a change removes with those that it adds, in order.

    Return None if it replaces several nodes by a different number of others.
    """
    renamed: dict[str, str] = {}
    for kind, (olds, news) in enumerate(zip(_names(before), _names(after), strict=True)):
        gone, added = [n for n in olds if n not in news], [n for n in news if n not in olds]
        if len(gone) == len(added):
            renamed |= dict(zip(gone, added, strict=True))
        elif kind == 0 and gone and added:
            return None
    return renamed


def _names(revision: Revision) -> list[list[str]]:
    nodes = revision.layout.nodes
    kinds = (
        (n.name for n in nodes),
        (n.site for n in nodes),
        (r.claim.about for r in revision.results),
    )
    return [[*dict.fromkeys(filter(None, names))] for names in kinds]


def verdicts_of(before: Revision, after: Revision) -> Comparison:
    old, new = before.loaded, after.loaded
    return Comparison(
        _titled(before.results, after.results),
        _titled(after.results, before.results),
        changed_lines(old.family.dump(old.config), new.family.dump(new.config)),
        (old.config.name, new.config.name),
        (old.family.describe(old.config), new.family.describe(new.config)),
    )
