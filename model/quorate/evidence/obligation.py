"""Proof obligations: formulas, and what a solver must say about them for a proof to be valid."""

import enum

from quorate.system import Formula
from quorate.values import dataclass

SAT, UNSAT = "sat", "unsat"


class Role(enum.Enum):
    """What an obligation is for."""

    START = "start"
    INITIATION = "initiation"
    CONSECUTION = "consecution"
    THEOREM = "theorem"
    IMPLICATION = "implication"
    EACH_STEP = "each step"
    PROGRESS = "progress"


@dataclass(frozen=True)
class Obligation:
    """Formulas that must be unsatisfiable together or, with `satisfiable`, must not be. `instances`
    names the theorems that some of them are instances of. If it is `written_out`, defined functions
    are replaced by their definitions."""

    role: Role
    name: str
    formulas: tuple[Formula, ...]
    instances: tuple[str, ...] = ()
    written_out: bool = False
    satisfiable: bool = False
    core: tuple[Formula, ...] = ()
    """Some of the formulas, which may be unsatisfiable by themselves, and which other obligations
    have too. A hint for the judge, who does not trust it."""

    @property
    def expected(self) -> str:
        """What a solver must say."""
        return SAT if self.satisfiable else UNSAT

    def to_smt2(self) -> str:
        """The obligation as an SMT-LIB 2 file, which any SMT solver can check."""
        from quorate.system.smtlib import script  # noqa: PLC0415 - most proofs are not written

        used = (f"uses an instance of the theorem: {name}" for name in self.instances)
        return script(self.formulas, [self.name, f"expected: {self.expected}", *used])


@dataclass(frozen=True)
class Exemption:
    """An obligation that a reader might expect but that is not needed: its name, and why."""

    name: str
    because: str
