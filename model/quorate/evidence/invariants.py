"""The obligations of a proof by an invariant: what must be checked to believe it.

They are built from the system and the invariant alone; no engine is imported. Defined functions,
such as the votes of a set, stay uninterpreted. A step may assume only instances of theorems about
them, and every theorem that is used is an obligation of its own, proved from the definitions for
all values. So an obligation that is unsatisfiable without the definitions is unsatisfiable with
them.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import count

import z3

from quorate.errors import EvidenceError
from quorate.evidence.obligation import Exemption, Obligation, Role
from quorate.system import (
    Action,
    Always,
    Definition,
    EachStep,
    Formula,
    Instance,
    Lemma,
    System,
    Theorem,
    expanded,
)
from quorate.system.connectives import And, Not, replaced
from quorate.system.counting.bit_laws import Counts, Use
from quorate.system.steps import after, of_step
from quorate.system.terms import TermNode, constants
from quorate.system.transforms.unary import in_unary


def opaque(*formulas: Formula) -> tuple[Formula, ...]:
    """`formulas` with a new whole number instead of each choice between numbers. The same choice
    gets the same number in all of them. There must be at least one formula.

    A sum over Booleans is a sum of such numbers, 1 or 0. A solver that looks inside them tries
    exponentially many combinations, although the known facts about each number would settle the
    query with one line of arithmetic. With constants there is nothing to try. If no numbers at all
    satisfy a formula, then the real ones do not either.
    """
    choices, seen = list[TermNode](), set[TermNode]()
    stack = [TermNode.of(formula) for formula in reversed(formulas)]
    while stack:
        node = stack.pop()
        if node in seen or not node.has_numbers:
            continue
        seen.add(node)
        if node.kind == z3.Z3_OP_ITE and node.head.is_integer:
            choices.append(node)
        else:
            stack.extend(reversed(node.children))
    taken = constants(*formulas)
    names = (name for name in (f"number {place}" for place in count(1)) if name not in taken)
    pairs = ((choice.term, z3.Int(name)) for choice, name in zip(choices, names, strict=False))
    return tuple(replaced(And(*formulas), pairs).children())


def start_obligation(system: System) -> Obligation:
    """An initial state exists. Otherwise every claim would hold, because there would be no runs."""
    return Obligation(
        Role.START,
        "a first state exists",
        tuple(expanded(system.definitions, part) for part in system.full_initial),
        written_out=True,
        satisfiable=True,
    )


def stage_obligations(system: System, assumed: Sequence[Lemma]) -> Iterator[Obligation]:
    """The lemmas of the last stage hold initially, and every action preserves them, if they and
    those of earlier stages hold before."""
    stage = max(lemma.stage for lemma in assumed)
    lemmas = [lemma for lemma in assumed if lemma.stage == stage]
    yield _initiation(system, lemmas, stage)
    yield from _consecutions(system, lemmas, assumed, stage)


def _initiation(system: System, lemmas: Sequence[Lemma], stage: int) -> Obligation:
    violated = (*system.full_initial, Not(And(*(lemma.formula for lemma in lemmas))))
    return _written_out(system, Role.INITIATION, f"initiation of stage {stage}", violated, lemmas)


def _consecutions(
    system: System, lemmas: Sequence[Lemma], assumed: Sequence[Lemma], stage: int
) -> Iterator[Obligation]:
    reads = _reads(lemmas)
    if _is_written_out(lemmas):
        before = [lemma.formula for lemma in assumed]
        for action in system.actions:
            if touches(action, reads):
                name = f"consecution of stage {stage} by {action.name}"
                broken = Not(And(*_kept(system, action, assumed, stage)))
                formulas = (*before, *action.full_guard, broken)
                yield _written_out(system, Role.CONSECUTION, name, formulas, lemmas)
        return
    yield from _by_theorems(system, assumed, stage, reads)


def _by_theorems(
    system: System, assumed: Sequence[Lemma], stage: int, reads: frozenset[str]
) -> Iterator[Obligation]:
    """What a step may assume of defined functions are theorems."""
    touching = [
        (action, _reads(assumed) | action.reads_after(reads))
        for action in system.actions
        if touches(action, reads)
    ]
    used = [i for action, known in touching for i in _helpful(action, known, assumed)]
    yield from theorem_obligations(system.definitions, used)
    for action, known in touching:
        yield _consecution(system, action, known, assumed, stage)


def touches(action: Action, reads: frozenset[str]) -> bool:
    """The action may change the value of a formula that reads only `reads`."""
    return not reads.isdisjoint(action.updates)


def exemptions(system: System, invariant: Sequence[Lemma]) -> Iterator[Exemption]:
    """For each stage, the actions that cannot change the value of its lemmas, which need no
    obligation."""
    for stage in sorted({lemma.stage for lemma in invariant}):
        reads = _reads(lemma for lemma in invariant if lemma.stage == stage)
        for action in system.actions:
            if not touches(action, reads):
                yield Exemption(
                    f"consecution of stage {stage} by {action.name}",
                    "it changes nothing that the lemmas of the stage speak of",
                )


def claim_obligations(
    system: System, claim: Always, invariant: Sequence[Lemma]
) -> Iterator[Obligation]:
    """The invariant implies the property."""
    lemmas = tuple(lemma.formula for lemma in invariant)
    if _is_written_out(invariant):
        formulas = (*lemmas, Not(claim.formula))
        yield _written_out(system, Role.IMPLICATION, "implication", formulas, invariant)
        return
    yield from theorem_obligations(system.definitions, claim.instances)
    instances = _formulas(claim.instances)
    yield Obligation(
        Role.IMPLICATION,
        "implication",
        (*lemmas, *instances, Not(claim.formula)),
        theorem_names(claim.instances),
    )


def step_obligations(
    system: System, claim: EachStep, invariant: Sequence[Lemma]
) -> Iterator[Obligation]:
    """The obligations that every step that the property is about satisfies it, if the invariant
    holds before the step."""
    actions = [system.action[name] for name in claim.formulas]
    lemmas = tuple(lemma.formula for lemma in invariant)
    is_written_out = _is_written_out(invariant)
    if not is_written_out:
        used = [instance for action in actions for instance in action.instances]
        yield from theorem_obligations(system.definitions, used)
    for action in actions:
        name = f"each step of {action.name}"
        then = of_step(system, action, claim.formulas[action.name])
        if is_written_out:
            formulas = (*lemmas, *action.full_guard, Not(then))
            yield _written_out(system, Role.EACH_STEP, name, formulas, invariant)
        else:
            yield kept(Role.EACH_STEP, name, action, lemmas, then, ())


def kept(  # noqa: PLR0917 - the parts of a step, in their order
    role: Role,
    name: str,
    action: Action,
    before: tuple[Formula, ...],
    then: Formula,
    instances: Sequence[Instance],
) -> Obligation:
    """The obligation that if `before` holds, a step of `action` makes `then` true. `then` is
    written in terms of the state before the step. `instances` are theorems that `before` includes
    already."""
    return Obligation(
        role,
        name,
        (*before, *action.full_guard, *_formulas(action.instances), Not(then)),
        theorem_names((*instances, *action.instances)),
        inputs=action.inputs,
    )


def theorem_obligations(
    definitions: Sequence[Definition], used: Iterable[Instance]
) -> Iterator[Obligation]:
    """The theorems behind the instances, each once, including those that their hints use. A theorem
    with hints must follow from them, whatever the numbers in it are."""
    waiting, seen = [instance.theorem for instance in used], dict[str, Theorem]()
    while waiting:
        theorem = waiting.pop()
        if theorem.name in seen:
            if theorem != seen[theorem.name]:
                raise EvidenceError(f"two theorems have the name {theorem.name!r}")
            continue
        seen[theorem.name] = theorem
        waiting += {hint.theorem.name: hint.theorem for hint in theorem.hints}.values()
        yield _theorem_obligation(tuple(definitions), theorem)


def with_laws(
    definitions: Sequence[Definition], obligation: Obligation, uses: Iterable[Use]
) -> list[Obligation]:
    """The theorems behind these laws of counting, and then the obligation with their instances."""
    instances = Counts(definitions, obligation.formulas).instances(uses)
    formulas = (*_formulas(instances), *obligation.formulas)
    names = (*obligation.instances, *theorem_names(instances))
    extended = replace(obligation, formulas=formulas, instances=names)
    return [*theorem_obligations(definitions, instances), extended]


@lru_cache(maxsize=256)
def _theorem_obligation(definitions: tuple[Definition, ...], theorem: Theorem) -> Obligation:
    """The obligation that proves a theorem; cached, since a system's claims share theorems."""
    refuted = Not(expanded(definitions, theorem.statement))
    return Obligation(
        Role.THEOREM,
        f"theorem: {theorem.name}",
        opaque(*_formulas(theorem.hints), refuted) if theorem.hints else (refuted,),
        theorem_names(theorem.hints),
        written_out=True,
    )


def _consecution(
    system: System, action: Action, known: frozenset[str], assumed: Sequence[Lemma], stage: int
) -> Obligation:
    """The obligation of one step. `known` is what a lemma or a new value mentions. Parts of the
    guard, and theorems, about anything else are left out. That allows more steps, so it can only
    make the obligation harder to meet."""
    before = tuple(lemma.formula for lemma in assumed)
    kept = _kept(system, action, assumed, stage)
    instances = _helpful(action, known, assumed)
    return Obligation(
        Role.CONSECUTION,
        f"consecution of stage {stage} by {action.name}",
        (*before, *action.guard_about(known), *_formulas(instances), Not(And(*kept))),
        theorem_names(instances),
    )


def _helpful(action: Action, known: frozenset[str], assumed: Sequence[Lemma]) -> Sequence[Instance]:
    """The theorems about `known` terms, except those about functions that neither the lemmas nor
    the step use."""
    counted = action.counts.union(*(lemma.counts for lemma in assumed))
    return [i for i in action.instances_about(known) if i.theorem.counts <= counted]


def _is_written_out(lemmas: Iterable[Lemma]) -> bool:
    return any(lemma.written_out or lemma.in_unary for lemma in lemmas)


def _written_out(
    system: System, role: Role, name: str, formulas: Iterable[Formula], lemmas: Iterable[Lemma]
) -> Obligation:
    """An obligation in which defined functions are replaced by their definitions, and sums are in
    unary if one of the `lemmas` asks for that."""
    parts = tuple(expanded(system.definitions, formula) for formula in formulas)
    if any(lemma.in_unary for lemma in lemmas):
        parts = in_unary(*parts)
    return Obligation(role, name, parts, written_out=True)


def _kept(
    system: System, action: Action, assumed: Sequence[Lemma], stage: int
) -> Sequence[Formula]:
    """The lemmas of the stage, said of the state after the step. Lemmas that the action cannot
    change are left out: they are assumed before the step, and so they still hold."""
    return [
        after(system, action, lemma.formula)
        for lemma in assumed
        if lemma.stage == stage and touches(action, lemma.reads)
    ]


def _reads(lemmas: Iterable[Lemma]) -> frozenset[str]:
    return frozenset[str]().union(*(lemma.reads for lemma in lemmas))


def _formulas(instances: Sequence[Instance]) -> tuple[Formula, ...]:
    return tuple(instance.formula for instance in instances)


def theorem_names(instances: Sequence[Instance]) -> tuple[str, ...]:
    """The theorems that these are instances of, each once."""
    return tuple(dict.fromkeys(instance.theorem.name for instance in instances))
