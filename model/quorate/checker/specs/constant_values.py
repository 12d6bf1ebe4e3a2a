"""Lists the values that `init` allows for an integer constant, so that CPython can try each one."""

from contextlib import suppress
from functools import lru_cache

from quorate.spec.compiler.slicing import compile_slice
from quorate.spec.instance import MISSING, SpecInstance
from quorate.spec.types import IntType
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Model, Solver, Unsatisfiable
from quorate.system.first_order.translation import UntranslatableError, within

_SMALL, _SECONDS = fo.Numbers(-100, 100), 2.0


@lru_cache(maxsize=64)
def allowed_values(instance: SpecInstance) -> dict[str, tuple[int, ...] | None]:
    """Return the values of each int constant that has none, or None if they are not all small."""
    constants = (a for a in instance.declared if a.is_constant and a.start is MISSING)
    listed = dict.fromkeys(a.name for a in constants if a.type == IntType() and not instance.free)
    if not listed:
        return listed
    spec = compile_slice(instance, ()).spec
    # The search must also try a value for which init raises an error.
    system = spec.errors.system if spec.errors else spec.system
    solver = Solver(system.sorts, {s.__name__: len(own) for s, own in instance.members.items()})
    with suppress(UntranslatableError):
        for symbol in (symbol for symbol in system.variables if symbol.name in listed):
            formulas, values = [system.initial], []
            answer = solver.check([*formulas, fo.not_(within(symbol(), _SMALL))], _SECONDS)
            if isinstance(answer, Unsatisfiable):
                while isinstance(answer := solver.check(formulas, _SECONDS), Model):
                    values.append(answer.value(symbol()))
                    formulas.append(fo.not_(fo.equal(symbol(), fo.number(values[-1]))))
            if isinstance(answer, Unsatisfiable):
                listed[symbol.name] = (*sorted(values),)
    return listed
