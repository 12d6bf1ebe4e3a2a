"""Asks fresh solvers of obligations, from their files alone: z3 and, where installed, cvc5."""

import importlib.util
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import z3

from quorate.errors import EvidenceError
from quorate.evidence.first_order import FIRST_ORDER
from quorate.system.cpu_time import countdown, solved
from quorate.system.first_order.solver import ATTEMPTS, quantifier_solver

Z3, CVC5 = "z3", "cvc5"

_CVC5_OPTIONS: Sequence[Mapping[str, str]] = (
    {
        "bv-solver": "bitblast-internal",
        "decision": "internal",
        "sat-solver": "cadical",
        "incremental": "false",
    },
    {},
)
"""The ways in which cvc5 is asked, until it knows. With the first, one SAT solver sees the bits of
sets and everything else, and obligations about 64 nodes take seconds. With the defaults, they take
minutes."""

_CVC5_QUANTIFIER_OPTIONS: Sequence[Mapping[str, str]] = (
    {"finite-model-find": "true", "pre-skolem-quant": "agg", "ite-lift-quant": "all"},
    {"enum-inst": "true"},
    {"mbqi": "true"},
)
"""The same for first-order obligations. The first decides EPR. Unless it skolemizes first, it
does not finish on quantifiers that are nested in conditions."""

_CVC5_INTEGER_OPTIONS: Sequence[Mapping[str, str]] = (
    {"enum-inst": "true", "purify-triggers": "true"},
    *_CVC5_QUANTIFIER_OPTIONS[1:],
    _CVC5_QUANTIFIER_OPTIONS[0],
)
"""The same with quantifiers over the integers. The first also matches terms like `item(i + 1)`."""


def solvers() -> tuple[str, ...]:
    """The solvers that are installed."""
    return (Z3, CVC5) if importlib.util.find_spec(CVC5) is not None else (Z3,)


def recheck(path: Path, solver: str, seconds: float, script: str = "") -> str:
    """What a fresh solver says of an obligation: 'unsat', 'sat' or 'unknown'. The file is read
    unless its `script` is given. Raises `EvidenceError` if it is missing or is not SMT-LIB."""
    try:
        script = script or path.read_text(encoding="utf-8")
    except (OSError, UnicodeDecodeError) as error:
        raise EvidenceError(f"{path}: this file is missing or cannot be read") from error
    if "(assert" not in script or "(check-sat)" not in script:
        raise EvidenceError(f"{path}: this file contains no solver query")
    return _ask_z3(path, script, seconds) if solver == Z3 else _ask_cvc5(path, script, seconds)


def _is_first_order(script: str) -> bool:
    return script.startswith(f"; {FIRST_ORDER}\n")


def _ask_z3(path: Path, script: str, seconds: float) -> str:
    if not _is_first_order(script):
        solver = z3.Then("simplify", "propagate-values", "solve-eqs", "smt").solver()
        return _ask_z3_once(path, script, seconds, solver)
    answer, remaining = "unknown", countdown(seconds)
    for attempt in range(ATTEMPTS):
        if answer == "unknown" and (left := remaining()) > 0:
            answer = _ask_z3_once(path, script, left, quantifier_solver(z3.Context(), attempt))
    return answer


def _ask_z3_once(path: Path, script: str, seconds: float, solver: Any) -> str:
    try:
        solver.from_string(script)
    except z3.Z3Exception as error:
        raise EvidenceError(f"{path}: this is not an SMT-LIB 2 file") from error
    return str(solved(solver, seconds))


def _ask_cvc5(path: Path, script: str, seconds: float) -> str:
    ways = _CVC5_QUANTIFIER_OPTIONS if _is_first_order(script) else _CVC5_OPTIONS
    if _is_first_order(script) and " Int)) " in script:
        ways = _CVC5_INTEGER_OPTIONS
    if "(* " not in script and not _is_first_order(script):
        # Spares cvc5 the theories that the language does not have, which cost a sixth of its time.
        script = script.replace("(set-logic ALL)", "(set-logic QF_UFBVLIA)", 1)
    answer = "unknown"
    for options in ways:
        answer = _ask_cvc5_once(path, script, seconds / len(ways), options)
        if not answer.startswith("unknown"):
            return answer
    return answer


def _ask_cvc5_once(path: Path, script: str, seconds: float, options: Mapping[str, str]) -> str:
    import cvc5  # noqa: PLC0415 - an extra that need not be installed

    terms = cvc5.TermManager()
    solver = cvc5.Solver(terms)
    solver.setOption("tlimit-per", str(max(1, int(seconds * 1000))))
    for option, value in options.items():
        solver.setOption(option, value)
    parser = cvc5.InputParser(solver)
    parser.setStringInput(cvc5.InputLanguage.SMT_LIB_2_6, script, path.name)
    symbols, answer = parser.getSymbolManager(), "unknown"
    try:
        while not (command := parser.nextCommand()).isNull():
            text = str(command.invoke(solver, symbols)).strip()
            answer = text or answer
    except RuntimeError as error:
        raise EvidenceError(f"{path}: cvc5 cannot read this file: {error}") from error
    return answer
