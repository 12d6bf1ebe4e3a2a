"""Breaks the model on purpose, one guard, update or helper at a time, and asks whether a claim
notices.

    python benchmarks/mutants.py [--write] [--room ROOM] [--only ACTION] [--every N]

A mutant is a system in which an action lacks one part of its guard, or one of its updates, so that
the variable keeps its value. Or it is a whole model made with one broken helper function. A mutant
is noticed if a claim gets another result than expected: a proof fails, a premise is not reached, or
a refutation disappears. Then a run that breaks a claim is searched too.

A mutant may have no effect. It is `idle` if a solver confirms that: the
dropped guard follows from the rest and the lemmas, or allows only steps that the system has anyway,
or the update never changed anything. All others are survivors. For each of them, the shortest run
to a difference is searched and replayed.

With `--write`, the score replaces the one in docs/benchmarks.md, or the rows of one room. The exit
code is 1 if a mutant survives.
"""

import argparse
import sys
from collections.abc import Callable, Sequence
from concurrent.futures import ProcessPoolExecutor, as_completed
from multiprocessing import get_context
from pathlib import Path

from mutation.fates import Fate, fate_of, parts
from mutation.helper_fates import chosen, helper_fate
from mutation.helpers import helpers
from mutation.score import score, unnoticed
from mutation.sites import ROOMS, sites
from run import replaced

PAGE = Path(__file__).resolve().parent.parent / "docs" / "benchmarks.md"

PROCESSES = 2


def all_fates(
    rooms: Sequence[str], only: str, every: int, said: Callable[[str], None]
) -> list[Fate]:
    """The fate of every mutant, or of one in `every`, computed in a few processes."""
    there = [(part, on) for part, on in parts(only).items() if part[0] in rooms]
    waiting = dict(there[::every])
    broken = [number for number in chosen(only) if helpers()[number].room in rooms][::every]
    said(f"{len(waiting) + len(broken)} mutants on {len(sites())} systems")
    found: list[Fate] = []
    with ProcessPoolExecutor(PROCESSES, mp_context=get_context("spawn")) as pool:
        asked = [pool.submit(fate_of, part, numbers) for (_, part), numbers in waiting.items()]
        asked += [pool.submit(helper_fate, number) for number in broken]
        for done in as_completed(asked):
            try:
                one = done.result()
            except BaseException:
                pool.shutdown(wait=False, cancel_futures=True)
                raise
            found.append(one)
            said(
                f"{len(found)}/{len(asked)} {one.seconds:.1f} s "
                f"{one.room}: {one.part.verb}: {one.part.title}: {one.words} [{one.where}]"
            )
    order = [*waiting, *((helpers()[number].room, helpers()[number].part) for number in broken)]
    return sorted(found, key=lambda one: order.index((one.room, one.part)))


def main() -> None:
    parser = argparse.ArgumentParser(description="Break the model and see whether a claim notices.")
    parser.add_argument("--write", action="store_true", help="the score, into docs/benchmarks.md")
    parser.add_argument("--room", choices=ROOMS, help="the model that is broken, both by default")
    parser.add_argument("--only", default="", help="mutants of what has this in its name")
    parser.add_argument("--every", type=int, default=1, help="a sample: one of so many mutants")
    options = parser.parse_args()
    if options.write and (options.only or options.every > 1):
        parser.error("a score of some mutants is not the score")
    rooms = [options.room] if options.room else list(ROOMS)
    fates = all_fates(
        rooms,
        options.only,
        options.every,
        lambda line: print(line, file=sys.stderr, flush=True),
    )
    page = PAGE.read_text(encoding="utf-8")
    text = "".join(score(fates, rooms, page))
    print(f"{text}\n{''.join(unnoticed(fates))}")
    if options.write:
        PAGE.write_text(replaced(page, "mutants", text), encoding="utf-8")
    sys.exit(any(one.survives for one in fates))


if __name__ == "__main__":
    main()
