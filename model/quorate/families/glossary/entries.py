"""The explanation of an id."""

from collections.abc import Iterator
from dataclasses import dataclass


@dataclass(frozen=True)
class Entry:
    """What an id means for the families in `scope`. `accept` has the keys that accept it."""

    scope: str
    meaning: str
    source: str = ""
    effect: str = ""
    remedy: str = ""
    accept: tuple[str, ...] = ()
    timer_proof: str = ""

    def advice(self) -> Iterator[str]:
        """Yield the lines about the effect and the remedy, which families may have in common."""
        if self.effect:
            yield from ("", f"Effect: {self.effect}")
        if self.remedy:
            yield f"Remedy: {self.remedy}"
        if self.accept:
            yield "To accept the finding, add this to the cluster file or settings file (--with):"
            yield from (f"  {line}" for line in ("[[accept]]", *self.accept, 'reason = "..."'))
