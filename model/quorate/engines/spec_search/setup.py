"""Decides which shortcuts the calls of a spec may take, and checks that they were justified."""

import gc
from collections.abc import Collection, Iterator
from contextlib import contextmanager

from quorate.engines.spec_search.calls import Calls
from quorate.engines.spec_search.layout import CannotSplit
from quorate.engines.spec_search.outside import Globals, watchdog
from quorate.spec.history import HISTORY, History
from quorate.spec.instance import SpecInstance
from quorate.spec.language import Each
from quorate.spec.order.runs import OrderMatters
from quorate.spec.reading import EVERY, used_whole


class Setup:
    """The current `calls` of a spec. A spec that `is_compiled` depends on its state alone.

    A call raises `CannotSplit` or `OrderMatters` if a shortcut does not apply. The caller must then
    `restart`, which makes all earlier states and trees meaningless.
    """

    def __init__(
        self,
        instance: SpecInstance,
        *,
        is_compiled: bool,
        order_free: Collection[str] = (),
        keeps_histories: bool = False,
    ) -> None:
        self._instance, self._order_free = instance, order_free
        self._globals = None if is_compiled else Globals(instance)
        used = used_whole(instance.spec)
        self._reads_all = EVERY in used and not is_compiled
        self._whole = {
            attribute.name
            for attribute in instance.attributes
            if used & {EVERY, attribute.name}
            and not (is_compiled and isinstance(attribute.start, Each))
        }
        if keeps_histories and issubclass(instance.spec, History):
            self._whole.add(HISTORY)
        self._keeps_order = False
        self.restart()

    def restart(self, obstacle: CannotSplit | OrderMatters | None = None) -> None:
        """Replace the `calls` by new ones, which avoid the obstacle."""
        if isinstance(obstacle, CannotSplit):
            self._whole.add(obstacle.attribute)
        self._keeps_order |= isinstance(obstacle, OrderMatters)
        self.calls = Calls(
            self._instance,
            self._whole,
            checks_order=self._globals is not None,
            order_free=self._order_free,
            keeps_order=self._keeps_order,
            reads_all=self._reads_all,
            shared=self._globals.changeable if self._globals else (),
            after_call=self._globals.after_call if self._globals else None,
        )

    @contextmanager
    def guarded(self) -> Iterator[None]:
        """Raise `InputError` if a call never returns, or changes anything outside the state."""
        with watchdog(lambda: self.calls.pulse), _collecting_seldom():
            yield
        self.calls.check_class()
        if self._globals:
            self._globals.check()


@contextmanager
def _collecting_seldom() -> Iterator[None]:
    """The garbage collector would walk the growing trees again and again."""
    usual = gc.get_threshold()
    gc.set_threshold(200_000, 50, 50)
    try:
        yield
    finally:
        gc.set_threshold(*usual)
