"""Measures the CPU time of a whole Windows map, without the rest of the review.

python -m benchmarks.windows_map
"""

import gc
import os

import quorate
from benchmarks.timing import ROOT
from quorate.checker.layout import Mappable
from quorate.report.html.survey import survey

EXAMPLE = ROOT / "model/quorate/families/windows/examples/availability-group-dr.toml"


def main() -> None:
    gc.set_threshold(200_000, 10, 20)  # The quorate command uses these thresholds.
    loaded = quorate.load(EXAMPLE)
    assert isinstance(loaded.family, Mappable)
    start = sum(os.times()[:4])
    answers = survey(loaded, loaded.family.layout(loaded.config), 600, processes=1).answers
    cpu = sum(os.times()[:4]) - start
    print(f"{len(answers)} answers in {cpu:.2f} CPU seconds")


if __name__ == "__main__":
    main()
