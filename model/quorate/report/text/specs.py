"""The report about specs: a line for each property, then what went wrong."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.checker.deciding.any_size import INDUCTION
from quorate.checker.notes import Note, NoteKind
from quorate.checker.query import LeftUndecided, ProofFound, SizesSearched
from quorate.checker.results import InductionCounterexample, Mark, Result
from quorate.checker.specs.constant_values import allowed_values
from quorate.checker.specs.files import WHOLE_TICKS, SpecScenario, sizes_in_words
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.other_sizes import AnySizeSpecModel, sizes_of
from quorate.checker.specs.python_model import LARGER_CAPACITY, PythonModel
from quorate.checker.specs.solved_results import free_in, is_solved, solution_remarks
from quorate.errors import Place, input_arguments
from quorate.report.findings import Finding, Report
from quorate.report.text.table import flowing
from quorate.spec.compiler import NotCompiled
from quorate.spec.compiler.blockers import blockers
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS, assignments
from quorate.spec.instance import SpecInstance, summary
from quorate.spec.language import LIVENESS, Role, Spec
from quorate.spec.network import CAPACITY
from quorate.spec.types import IntType
from quorate.spec.values import call, spelling
from quorate.system import HoldsTo, Refuted
from quorate.text import enumerated, escaped, number_of
lazy from quorate.checker.specs.explanation import ShownMethod
lazy from quorate.checker.specs.observation import observed
lazy from quorate.checker.specs.short_timers import shortened
lazy from quorate.checker.specs.stopped_clock import LONGEST_TIMER, stopping_fault
lazy from quorate.checker.specs.unreached_values import unreached_values

_NOT_COMPILED = "Not compiled: "
_MOST_STEPS = 8
"""The maximum number of steps that a warning lists."""


def are_of_specs(results: Sequence[Result]) -> bool:
    return bool(results) and all(isinstance(r.claim.scenario, SpecScenario) for r in results)


def scenario_of(result: Result) -> SpecScenario:
    scenario = result.claim.scenario
    if not isinstance(scenario, SpecScenario):
        raise TypeError(f"{result.title} is not about a spec")
    return scenario


def _grouped[Key](
    results: Iterable[Result], key: Callable[[Result], Key]
) -> dict[Key, list[Result]]:
    groups: dict[Key, list[Result]] = {}
    for result in results:
        groups.setdefault(key(result), []).append(result)
    return groups


def by_spec(results: Iterable[Result]) -> dict[type[Spec], list[Result]]:
    return _grouped(results, lambda result: scenario_of(result).instance.spec)


def properties(results: Iterable[Result]) -> list[list[Result]]:
    """The results of each property at all sizes. That an action can happen is no property."""
    promised = (result for result in results if result.is_promised)
    return [*_grouped(promised, lambda r: (scenario_of(r).instance.spec, r.claim.name)).values()]


def lines(
    report: Report,
    *,
    quiet: bool = False,
    every_run: bool = False,
    lemmas: bool = False,
) -> Iterator[str]:
    """With `every_run`, also the runs of variants that are broken on purpose, how to replay,
    and inferred lemmas. With `lemmas`, only the last of these, even if `quiet`."""
    results, notes = report.results, report.notes
    for spec, own in by_spec(results).items():
        shown = [
            p for p in properties(own) if not quiet or Mark.worst(p) in {Mark.FAIL, Mark.UNKNOWN}
        ]
        inferred = [*_inferred(spec.__name__, own)] if lemmas or every_run else []
        if lemmas and not inferred and not spec.__violates__:
            inferred = [escaped(f"No lemmas were inferred for {spec.__name__}."), ""]
        if quiet and not shown:
            if lemmas:
                yield from inferred
            continue
        constants = ", ".join(
            f"{n} = {value}" for n, value in scenario_of(own[0]).constants.items()
        )
        broken = f", broken on purpose{summary(spec) and ': '}{summary(spec)}"
        heading = f"{spec.__name__}{constants and f' ({constants})'}"
        yield flowing(escaped(heading + (broken if spec.__violates__ else "")))
        width = max((len(sizes[0].claim.name) for sizes in shown), default=0)
        yield from (escaped(f"  {p[0].claim.name:{width}}  {answer(p)}") for p in shown)
        yield from (flowing(escaped(f"  {remark}")) for remark in remarks(own))
        yield ""
        yield from inferred
    for sizes in properties(results):
        for result in [r for r in sizes if r.run and (every_run or r.mark is Mark.FAIL)][:1]:
            yield from _run(result, with_line=every_run)
    for own in by_spec(results).values():
        for step in failed_inductions(own):
            yield from (flowing(step.text), "")
    if every_run:
        for result in filter(is_deadlock, results):
            yield from _run(result, with_line=True)
    if notes and not quiet:
        yield from (flowing(escaped(f"Note: {note.where}: {note.text}.")) for note in notes)
        yield ""


def failed_inductions(results: Sequence[Result]) -> list[InductionCounterexample]:
    """Return the smallest counterexample to induction for each unrefuted property of one spec."""
    refuted = {result.claim.name for result in results if result.counterexample is not None}
    steps = (r.induction for r in results if r.induction and r.claim.name not in refuted)
    smallest: dict[str, InductionCounterexample] = {}
    for step in sorted(steps, key=lambda step: sum(step.data["sizes"].values())):
        smallest.setdefault(step.violated, step)
    return [step for name, step in smallest.items() if name not in refuted]


def _inferred(spec: str, results: Sequence[Result]) -> Iterator[str]:
    """A property that is proved for any size needs no other lemmas for one size."""
    proofs = [(r, r.answer.inferred) for r in results if isinstance(r.answer, ProofFound)]
    general = {r.claim.name for r, _ in proofs if scenario_of(r).is_for_any_size}
    methods = {
        method: None
        for result, inferred in proofs
        if scenario_of(result).is_for_any_size or result.claim.name not in general
        for method in inferred
    }
    if methods:
        yield from (escaped(f"Inferred lemmas, to paste into {spec}:"), "")
    for method in methods:
        yield from (escaped(f"    {line}") for line in method.splitlines())
        yield ""


def _run(result: Result, *, with_line: bool) -> Iterator[str]:
    if result.run is not None:
        yield from (flowing(result.run.text), "")
        file = result.place.source if result.place else "FILE"
        if with_line:
            for line in result.run.replay:
                yield from (f"{line} --claims {input_arguments(file, None)}", "")


def _sizes(results: Sequence[Result]) -> str:
    """ " for 3 and 7 Node", or nothing if the spec has no sort."""
    every = [
        {**scenario_of(r).sizes, **({} if r.trace is None else sizes_of(r.trace))} for r in results
    ]
    if not every[0]:
        return ""
    if len(every[0]) > 1 or any(scenario_of(result).is_for_any_size for result in results):
        return f" for {', and for '.join(map(sizes_in_words, every))}"
    (sort,) = every[0]
    return f" for {enumerated([str(sizes[sort]) for sizes in every])} {sort}"


def _larger_capacity(results: Sequence[Result]) -> str:
    traces = (result.trace for result in results if result.trace is not None)
    capacity = max((trace.initial.get(LARGER_CAPACITY, 0) for trace in traces), default=0)
    return f" with {CAPACITY} = {capacity}" if capacity else ""


def _searched(result: Result) -> str:
    """Describe the search of other sizes, as in " (searched 1 to 16 Node fully)"."""
    if not isinstance(searched := result.answer, SizesSearched):
        return ""
    sorts = enumerated(searched.sorts)
    extents = {"fully": range(1, searched.complete_to + 1), "briefly": searched.brief}
    parts = [f"{_spans(sizes)} {sorts} {how}" for how, sizes in extents.items() if sizes]
    if parts and (bounds := scenario_of(result).bounds):
        parts.append(f"within {enumerated(bounds)}")
    return f" (searched {', '.join(parts) or 'none'})"


def _spans(numbers: Sequence[int]) -> str:
    firsts = (number for number in numbers if number - 1 not in numbers)
    lasts = (number for number in numbers if number + 1 not in numbers)
    pairs = zip(firsts, lasts, strict=True)
    return enumerated(
        [f"{first} to {last}" if last > first else f"{last}" for first, last in pairs]
    )


def _bounds(result: Result) -> tuple[str, ...]:
    return result.answer.bounds if isinstance(result.answer, ProofFound) else ()


def _verdict(result: Result) -> str:
    if result.is_undecided:
        return "unknown"
    return "REACHED" if result.verdict == "reached" else result.verdict_text


def _without_covered(results: Sequence[Result]) -> Sequence[Result]:
    """A proof for any size covers the sizes that agree with it in the other sorts."""
    are_bounded = all(map(_bounds, results)) or (free_in(results) and is_solved(results))
    are_bounded = are_bounded or WHOLE_TICKS in results[0].conditions
    share_bounds = are_bounded and len({r.condition for r in results}) == 1
    general = [
        r for r in results if scenario_of(r).is_for_any_size and (r.is_proved or share_bounds)
    ]
    if general and all(r.as_expected is not False for r in results):
        fixed = [pair for pair in scenario_of(general[0]).sizes.items() if isinstance(pair[1], int)]
        others = [r for r in results if any(p not in scenario_of(r).sizes.items() for p in fixed)]
        return [*general, *others]
    return results


def answer(results: Sequence[Result]) -> str:
    """The verdicts of one property, the worst first, each with the sizes that it is about."""
    results = _without_covered(results)
    worst_first = sorted(results, key=lambda r: (r.as_expected is not False, r.is_undecided))
    parts: list[str] = []
    for same in _grouped(worst_first, _verdict).values():
        result = same[0]
        word = "PROVED" if result.verdict == "proved on condition" else _verdict(result)
        if result.is_undecided and not parts and not results[0].as_expected:
            word = word.upper()
        is_rest = parts and result.is_undecided and scenario_of(same[-1]).is_for_any_size
        sizes = " for other sizes" if is_rest else _sizes(same)
        condition = f", if {result.condition}" if result.condition else ""
        parts.append(word + sizes + _larger_capacity(same) + condition + _searched(same[-1]))
    first = results[0]
    if scenario_of(first).instance.spec.__violates__ and not first.is_undecided:
        parts[0] += ", as intended" if first.as_expected else ", but it should be violated"
    elif all(isinstance(r.answer, ProofFound) and r.as_expected for r in results):
        is_partial = scenario_of(first).sizes and not any(
            scenario_of(r).is_for_any_size for r in results
        )
        parts += ["other sizes were not checked"] if is_partial else []
    return "; ".join(parts)


def _is_unseen(result: Result) -> bool:
    """Of an action, or of the trigger of a `leads_to`."""
    return not result.is_promised and result.claim.is_sometimes and result.trace is None


def _unseen_results(results: Sequence[Result]) -> list[Result]:
    """Return the actions and triggers that were not seen, unless something else explains that."""
    if any(result.claim.name == NO_ERRORS and result.trace is not None for result in results):
        return []  # A step that raises an error does not count as taken.
    has_run = any(result.trace is not None for result in results)
    unseen = (r for r in results if _is_unseen(r) and not isinstance(r.answer, LeftUndecided))
    return [result for result in unseen if has_run or not result.is_undecided]


def _may_be_shorter(result: Result) -> bool:
    is_shown = result.is_promised and not result.claim.is_sometimes
    return is_shown and isinstance(result.answer, Refuted) and not result.answer.shortest


def is_deadlock(result: Result) -> bool:
    return result.claim.is_warning and result.run is not None


def _is_cut_short(result: Result) -> bool:
    return result.claim.is_warning and result.claim.name == NO_DEADLOCK and result.is_undecided


def _coverage(results: Sequence[Result]) -> Iterator[str]:
    """What the proofs are about."""
    searched = {
        (_sizes([result]), result.answer.states, result.answer.symmetry): None
        for result in results
        if isinstance(result.answer, ProofFound) and result.answer.states and result.is_promised
    }
    for sizes, states, symmetry in searched:
        alike = ", counting symmetric states once" if symmetry else ""
        extent = "the only state" if states == 1 else f"all {states:,} states"
        yield f"Searched {extent}{sizes}{alike}."
    if any(isinstance(result.answer, ProofFound) and result.answer.tried for result in results):
        yield "Other int values were not tried. Use q.Range to declare the bounds."
    scenario = scenario_of(results[0])
    bounds = {bound for result in results if result.is_promised for bound in _bounds(result)}
    for length in (length for length in scenario.lengths if length.text in bounds):
        place, test = length.tests[0]
        yield (
            f"`{test}` ({place.relative()}) may hide traces in which {length.attribute} "
            "grows longer. If the real system has no such limit, remove the guard and q.Length."
        )
    shown = [result for sizes in properties(results) for result in _without_covered(sizes)]
    if any(bound in scenario.capacity for result in shown for bound in _bounds(result)):
        yield (
            "The default network capacity may hide a trace, and larger capacities were searched "
            "only briefly. To choose the bound yourself, add capacity=N to the class."
        )
    if any(result.is_promised and isinstance(result.answer, ProofFound) for result in results):
        yield from _ranges(scenario.instance)
    is_broken = scenario.instance.spec.__violates__
    if is_broken and scenario.sizes and not all(result.as_expected for result in results):
        yield (
            "A variant with violates= is checked at its first size only. If its bug needs more "
            "members, use --size, or remove violates= to search the other sizes."
        )
    has_any_size = any(scenario_of(result).is_for_any_size for result in results)
    has_failure = any(result.as_expected is False for result in results)
    is_undecided = any(result.is_promised and result.is_undecided for result in results)
    for name, values in allowed_values(scenario.instance).items() if is_undecided else ():
        if values is None:
            yield f"The search cannot list the values of {name}. Bound it in init, or use --const."
    if is_undecided and not (is_broken or has_any_size or has_failure) and scenario.not_compiled:
        # Only a spec that the compiler accepts, but that is too large to ground, has no slice.
        causes = _blockers(scenario) if scenario.slice else [_spelt(scenario.not_compiled)]
        for first in causes[:1]:
            yield f"Checked as plain Python. A proof by invariants needs a change: {first}."
        yield from (f"{_NOT_COMPILED}{blocker}." for blocker in causes[1:])


def _spelt(refusal: NotCompiled) -> str:
    return f"{refusal.place.relative()}: {refusal.reason}"


def _blockers(scenario: SpecScenario) -> list[str]:
    return [*map(_spelt, blockers(scenario.slice))] if scenario.slice else []


def _ranges(instance: SpecInstance) -> Iterator[str]:
    """A bound of a parameter ends runs silently, where that of an attribute gives an error."""
    names: dict[IntType, dict[str, None]] = {}
    for name, type_ in (
        parameter for action in instance.actions for parameter in action.parameters
    ):
        if isinstance(type_, IntType) and type_.low is not None:
            names.setdefault(type_, {})[name] = None
    if names:
        each = (f"{enumerated([*own])} from {t.low} to {t.high}" for t, own in names.items())
        yield f"Actions take {'; '.join(each)}."


def _without_start(results: Sequence[Result]) -> list[str]:
    general = (
        r for r in results if scenario_of(r).is_for_any_size and r.verdict.startswith("proved")
    )
    first = next(general, None)
    if first is None or not scenario_of(first).instance.with_role(Role.INIT):
        return []
    model = first.query.model()
    assert isinstance(model, AnySizeSpecModel)
    return [
        f"there is no initial state with {enumerated([*map(str, sizes)], 'or')} {sort}, "
        "so a proof says nothing about those sizes."
        for sort, sizes in model.sizes_without_start
    ]


def _weaknesses(results: Sequence[Result]) -> Iterator[str]:
    """Yield the reasons why the proofs about one spec may say less than they seem to."""
    verdicts = {result.verdict for result in results if result.is_promised}
    if "refuted" in verdicts or verdicts.isdisjoint(("proved", "proved on condition")):
        return
    instance = scenario_of(results[0]).instance
    if fault := stopping_fault(instance):
        state = ", ".join(assignments({(name,): value for name, value in fault.state.items()}))
        state += "" if shortened(instance, LONGEST_TIMER) is instance else " (with shorter timers)"
        yield (
            f"the clock stops after {call(fault.action, fault.arguments)}, in the state {state}. "
            "A property may hold only because time stands still during this fault. Let the tick "
            "wait only for steps that the fault leaves possible."
        )
    for attribute, value, result in unreached_values(results):
        how = "was not seen to have" if result.is_undecided else "never has"
        yield f"{attribute} {how} the value {spelling(value)}{_sizes([result])}."


def _ends_with_parameters(results: Sequence[Result]) -> list[str]:
    return [
        f"@q.end accepts a state if {end.name} holds for some "
        f"{enumerated([name for name, _ in end.parameters])}, not for all. Use all(...) or "
        "any(...) instead of a parameter."
        for end in scenario_of(results[0]).instance.with_role(Role.END)
        if end.parameters
    ]


def _deadlock(result: Result) -> str:
    model = result.query.model()
    assert isinstance(model, SpecModel | PythonModel)
    assert result.trace is not None
    steps = [call(step.action, step.arguments) for step in model.run(result.trace).steps]
    if len(steps) > _MOST_STEPS:
        steps[_MOST_STEPS // 2 : -_MOST_STEPS // 2] = ["..."]
    when = f"after {', '.join(steps)}" if steps else "at the start"
    if scenario_of(result).instance.with_role(Role.FAULT):
        when += " (faults do not count)"
    return (
        f"deadlock{_sizes([result])}{_larger_capacity([result])}: no action is possible "
        f"{when}. If this is a valid end state, mark it with @q.end."
    )


def _unseen(result: Result) -> str:
    shown = result.claim.shown
    assert isinstance(shown, ShownMethod)
    how = "was not seen to" if result.is_undecided else "can never"
    for method in scenario_of(result).instance.methods:
        if method.stuttering_of and method.name == shown.method:
            return (
                f"the refinement {method.stuttering_of} {how} take a step of the abstract "
                f"spec{_sizes([result])}, so it only stutters; check its mapping."
            )
        if method.label and method.name == shown.method:
            process, label = method.label
            return f"the process {process} {how} reach the label {label!r}{_sizes([result])}."
    if any(action.name == shown.method for action in scenario_of(result).instance.actions):
        return f"the action {shown.method} {how} happen{_sizes([result])}."
    return f"{shown.method} {how} hold{_sizes([result])}."


def _scope(results: Sequence[Result]) -> Iterator[str]:
    """Say what the verdicts about one spec cover and assume."""
    yield from solution_remarks(results)
    yield from _coverage(results)
    if (reset := observed(results).reset) is not None:
        yield f"A crash resets {enumerated(reset) if reset else 'nothing'}."
    if longer := [result.claim.name for result in results if _may_be_shorter(result)]:
        yield f"There may be a shorter counterexample for {enumerated([*dict.fromkeys(longer)])}."
    liveness = [role.value for role in LIVENESS if scenario_of(results[0]).instance.with_role(role)]
    for assumed in dict.fromkeys(filter(None, (result.claim.assuming for result in results))):
        yield f"Assumed for {enumerated(liveness)}: {assumed}."


def _finding(mark: Mark, text: str, results: Sequence[Result]) -> Finding:
    return Finding(mark, escaped(text), results[0].place or Place(""), results)


def _warnings(results: Sequence[Result]) -> Iterator[Finding]:
    """Yield the warnings about one spec."""
    obstacles = {result.reason for result in results if result.mark is Mark.UNKNOWN}
    if (disagreement := results[0].disagreement) and disagreement not in obstacles:
        yield _finding(Mark.WARNING, f"{disagreement}.", results[:1])
    for result in results:
        if is_deadlock(result):
            yield _finding(Mark.WARNING, _deadlock(result), [result])
        elif (
            _is_cut_short(result)
            and not disagreement
            and Mark.worst(results) is not Mark.FAIL
            and result.reason not in obstacles
        ):
            text = (
                f"the search for a deadlock was cut short{_sizes([result])}. Add a @q.end method "
                "to search all states."
            )
            if scenario_of(result).not_compiled:
                text += " If the state can grow without end, add a @q.constraint too."
            yield _finding(Mark.WARNING, text, [result])
    yield from (_finding(Mark.WARNING, _unseen(r), [r]) for r in _unseen_results(results))
    texts = [*_without_start(results), *_ends_with_parameters(results), *_weaknesses(results)]
    instance = scenario_of(results[0]).instance
    if not instance.with_role(Role.ALWAYS, Role.EACH_STEP, *LIVENESS, Role.SOMETIMES, Role.END):
        texts.append("there is no property; mark a method with @q.always.")
    file = Place(results[0].place.source if results[0].place else "")
    for text in map(escaped, texts):
        yield Finding(
            Mark.WARNING, text, file, note=Note(NoteKind.WARNING, file, text, id="incomplete-spec")
        )
    for note in observed(results).notes:
        yield Finding(Mark.WARNING, escaped(note.text), note.place, note=note)


def _unknowns(results: Sequence[Result]) -> Iterator[Finding]:
    undecided = (result for result in results if result.mark is Mark.UNKNOWN)
    by_reason = _grouped(undecided, lambda result: result.reason)
    for reason, same in by_reason.items():
        if reason == same[0].disagreement:
            yield _finding(Mark.UNKNOWN, f"{reason}.", same)
            continue
        names = enumerated([f"{result.claim.name}{_sizes([result])}" for result in same])
        if isinstance(same[0].answer, LeftUndecided):
            names = enumerated([*dict.fromkeys(result.claim.name for result in same)])
        finding = _finding(Mark.UNKNOWN, f"{names}: {reason}.", same)
        if any(scenario_of(r).is_for_any_size and r.answer.engine == INDUCTION for r in same):
            hint = (
                "This does not mean that the property is false. A @q.lemma may complete the proof."
            )
            if _blockers(scenario_of(same[-1])):
                hint = (
                    "This does not mean that the property is false. Its proof may need a guard "
                    "that is not compiled, so rewrite the code listed here before adding a lemma."
                )
            finding = replace(finding, remedies=[hint])
        elif any(isinstance(result.answer, HoldsTo) for result in same):
            hint = "Use a smaller model, add a @q.lemma, raise --timeout, or run quorate simulate."
            finding = replace(finding, remedies=[hint])
        if reason == [*by_reason][-1]:
            scenarios = (scenario_of(result) for group in by_reason.values() for result in group)
            general = next((scenario for scenario in scenarios if scenario.is_for_any_size), None)
            others = [b for b in _blockers(general) if b not in by_reason] if general else []
            listed = (escaped(f"{_NOT_COMPILED}{blocker}.") for blocker in others)
            finding = replace(finding, remedies=[*finding.remedies, *listed])
        yield finding


def remarks(results: Sequence[Result]) -> Iterator[str]:
    """Yield the scope of the verdicts about one spec, its warnings, and the reasons for UNKNOWN."""
    yield from _scope(results)
    for finding in (*_warnings(results), *_unknowns(results)):
        where = f"{finding.place}: " if finding.note and finding.place.line else ""
        yield from (f"{finding.mark.value.capitalize()}: {where}{finding.text}", *finding.fixes)


def _statement(sizes: Sequence[Result]) -> str:
    verdict = answer(sizes)
    verdict = "neither proved nor refuted" if verdict == "UNKNOWN" else verdict
    spec = scenario_of(sizes[0]).instance.spec
    return escaped(f"{sizes[0].claim.name} of {spec.__name__}: {verdict}")


def completed(report: Report) -> Report:
    """Return a report about specs with its findings, proofs and counts."""
    findings, proved, scope = list[Finding](), list[str](), list[str]()
    every = properties(report.results)
    for sizes in every:
        mark, statement = Mark.worst(sizes), f"{_statement(sizes)}."
        worst = [result for result in sizes if result.mark is mark]
        if mark is Mark.PASS:
            proved.append(statement)
        elif mark is not Mark.UNKNOWN:
            steps = worst[0].run.text.split("\n") if mark is Mark.FAIL and worst[0].run else ()
            findings.append(replace(_finding(mark, statement, worst), steps=steps))
    for spec, own in by_spec(report.results).items():
        name = escaped(spec.__name__)
        findings += (
            replace(f, text=f"{name}: {f.text}") for f in (*_unknowns(own), *_warnings(own))
        )
        scope += (f"{name}: {escaped(text)}" for text in _scope(own) if not spec.__violates__)
    findings += (Finding(Mark.WARNING, escaped(n.text), n.place, note=n) for n in report.notes)
    report = replace(
        report,
        description=f"Specs: {escaped(enumerated([s.__name__ for s in by_spec(report.results)]))}",
        findings=sorted(findings, key=lambda finding: finding.mark.rank),
        proved=proved,
        unknown_checks=sum(Mark.worst(sizes) is Mark.UNKNOWN for sizes in every),
        scope=scope,
        is_by_subject=True,
    )
    return replace(report, tally=tally([report]))


def _passed(results: Sequence[Result]) -> str:
    """How a property that is as expected counts in the last line."""
    first = results[0]
    if scenario_of(first).instance.spec.__violates__:
        return "violated as intended"
    if first.claim.is_sometimes:
        return "reached"
    scenario = scenario_of(_without_covered(results)[0])
    if scenario.is_for_any_size and len({*map(str, scenario.sizes.values())}) == 1:
        return "proved for any size"
    return "proved for some sizes" if scenario.sizes else "proved"


def tally(reports: Sequence[Report]) -> str:
    """Return the first property that does not pass, or else count the properties."""
    results = [result for report in reports for result in report.results]
    every = properties(results)
    bug = "; PYTHON DISAGREES with the compiler" if any(r.disagreement for r in results) else ""
    for mark in (Mark.FAIL, Mark.UNKNOWN):
        if worst := [sizes for sizes in every if Mark.worst(sizes) is mark]:
            more = f" (and {len(worst) - 1} more)" if worst[1:] else ""
            return _statement(worst[0]) + more + bug
    counts = Counter(map(_passed, every))
    parts = [f"{counts[how]} {how}" for how in sorted(counts)]
    total = "1 property" if len(every) == 1 else f"{len(every)} properties"
    count = sum(len(report.marked(Mark.WARNING)) for report in reports)
    warnings = f" ({number_of(count, 'warning')})" if count else ""
    conditions = "".join({f", if {r.condition}": None for r in results if r.condition})
    frees = filter(None, (free_in(report.results) for report in reports))
    skipped = [*{name: None for free in frees for name in free.skipped_specs}]
    unchecked = escaped(f"; not checked: {enumerated(skipped)}") if skipped else ""
    return f"{total}{': ' if parts else ''}{', '.join(parts)}{conditions}{warnings}{unchecked}{bug}"
