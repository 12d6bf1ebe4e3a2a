"""Client histories for specs (docs/protocols/language.md#linearizability)."""

import ast
import inspect
from functools import lru_cache
from typing import Annotated, Any, ClassVar

from quorate.spec.language import Spec, always, sometimes
from quorate.spec.libraries import refuse_reserved_names
from quorate.spec.linearizability import (
    Abandon,
    Entry,
    Invoke,
    Respond,
    linearization,
    operations_in,
)
from quorate.spec.reading import tree_of
from quorate.spec.types import OtherType, copied

HISTORY = "history"
HISTORY_TYPE = OtherType(tuple, "q.History is not compiled; state an invariant instead")
_OWN_NAMES = (HISTORY, "invoke", "respond", "abandon", "linearizable", "some_call_returns")


class History(Spec):
    """A spec whose clients' calls must be linearizable with respect to a `sequential` class."""

    _sequential: ClassVar[Any] = None

    history: Annotated[tuple[Entry, ...], HISTORY_TYPE] = ()

    def __init_subclass__(cls, *, sequential: type | None = None, **others: Any) -> None:
        super().__init_subclass__(**others)
        refuse_reserved_names(cls, History, _OWN_NAMES)
        cls._sequential = model = sequential or cls._sequential
        if not isinstance(model, type) or issubclass(model, Spec):
            raise TypeError(
                "q.History needs a plain class with a method for each operation; write "
                "sequential=Register"
            )
        try:
            model()
        except TypeError as error:
            if error.__traceback__ and not error.__traceback__.tb_next:
                raise TypeError(
                    f"{model.__name__}() must create the initial state; give its arguments defaults"
                ) from None

    def invoke(self, client: Any, method: str, /, *arguments: Any) -> None:
        """Record that a client calls a method of the sequential class."""
        _check_call(self._sequential, method, len(arguments))
        if self._has_pending_call(client):
            raise ValueError(f"{client} already has a pending call; use respond or abandon first")
        self._add_to_history(Invoke(client, method, copied(arguments)))

    def respond(self, client: Any, result: Any = None) -> None:
        """Record that the client's pending call returns a result."""
        if not self._has_pending_call(client):
            raise ValueError(f"{client} has no pending call; use invoke first")
        self._add_to_history(Respond(client, copied(result)))

    def abandon(self, client: Any) -> None:
        """Give up the client's pending call, if any. The call may still take effect later."""
        if self._has_pending_call(client):
            self._add_to_history(Abandon(client))

    def _has_pending_call(self, client: Any) -> bool:
        own = [entry for entry in self.history if entry.client == client]
        return bool(own) and isinstance(own[-1], Invoke)

    def _add_to_history(self, entry: Entry) -> None:
        history = self.history
        # The order among adjacent calls, or adjacent returns, is irrelevant. Sorting saves states.
        first = len(history)
        while first and type(history[first - 1]) is type(entry):
            first -= 1
        alike = sorted((*history[first:], entry), key=lambda other: repr(other.client))
        self.history = (*history[:first], *alike)

    @always
    def linearizable(self) -> bool:
        """Each operation appears to take effect at one instant between its call and its return."""
        return linearization(self._sequential, self.history) is not None

    @sometimes
    def some_call_returns(self) -> bool:
        """A call returns a result to compare, so linearizability does not hold vacuously."""
        returned = (o for o in operations_in(self.history) if o.end is not None)
        return any(is_compared(self._sequential, o.call.method) for o in returned)


def is_compared(sequential: type, method: str) -> bool:
    """Whether a return from this method satisfies `some_call_returns`."""
    queries = _methods_with_results(sequential)
    return not queries or method in queries


def _methods(sequential: type) -> list[str]:
    return [n for n, _ in inspect.getmembers(sequential, callable) if not n.startswith("_")]


@lru_cache(maxsize=256)
def _methods_with_results(sequential: type) -> set[str]:
    """Find the methods whose result may vary. A write that always returns "ok" tests nothing."""
    found = set()
    for name in _methods(sequential):
        nodes = ast.walk(tree_of(getattr(sequential, name)) or ast.Pass())
        results = [node.value for node in nodes if isinstance(node, ast.Return)]
        if len(results) > 1 or any(r and not isinstance(r, ast.Constant) for r in results):
            found.add(name)
    return found


@lru_cache(maxsize=256)
def _check_call(sequential: type, method: str, argument_count: int) -> None:
    methods = _methods(sequential)
    if method not in methods:
        raise ValueError(
            f"invoke takes a client and the name of a method of {sequential.__name__}; use "
            + " or ".join(map(repr, methods))
        )
    try:
        inspect.signature(getattr(sequential(), method)).bind(*range(argument_count))
    except TypeError as error:
        raise TypeError(f"invoke cannot call {sequential.__name__}.{method}: {error}") from None
