"""Finds every outcome of given steps."""

import os
from collections.abc import Sequence
from dataclasses import replace
from itertools import count, takewhile
from pathlib import Path

from quorate.analysis.interruptions import timed_answer, timed_steps
from quorate.checker.faults import Steps, steps_in
from quorate.drawing.layout import svg
from quorate.errors import InputError
from quorate.families.kit.family import ClusterFamily
from quorate.files.outputs import DOT, SVG
from quorate.files.writing import refuse_unwritable_file, remove
from quorate.inputs.loading import read_cluster
from quorate.inputs.paths import AnyPath
from quorate.inputs.untaken import without_stray_requirements
from quorate.report.faults import isolation_in, worst_first
from quorate.report.files.diagram import DiagramFile, diagram_file
from quorate.report.files.labels import always
from quorate.report.files.output import as_far_as_possible
from quorate.report.files.pictures import Pictures
from quorate.report.reports import Diagram, Written
from quorate.report.text.what_if import Simulator, WhatIf
from quorate.text import written


def what_if(
    path: AnyPath,
    *steps: str | Sequence[str],
    supplement: AnyPath | None = None,
    now: bool = False,
    output: AnyPath | None = None,
    diagram: AnyPath | None = None,
) -> WhatIf:
    """Find every possible outcome of a sequence of steps, such as "crash A", on a cluster.

    Steps can be passed individually or as a list, after any additional files for the cluster. With
    `now`, the steps start from the state recorded in an export. A diagram of each outcome is
    written to the `output` folder, and that of the worst outcome to `diagram`, which is an .svg,
    .png or .dot file. One step can have a duration, as in "isolate A for 25s". Raises
    `InputError` for invalid input.
    """
    texts = [text for step in steps for text in ([step] if isinstance(step, str) else step)]
    if output is not None:
        refuse_unwritable_file(Path(output, "outcome-1.svg"), SVG)
        refuse_unwritable_file(Path(output, "outcome-1.dot"), DOT)
    more = [*takewhile(os.path.isfile, texts)]
    with diagram_file(diagram) as file:
        answer = _answer([path, *more], steps_in(texts[len(more) :]), supplement, now=now)
    if file:
        answer = replace(answer, diagram=_draw_worst(answer, file))
    return answer if output is None else _with_pictures(answer, Path(output))


def _answer(
    paths: Sequence[AnyPath], steps: Steps, supplement: AnyPath | None, *, now: bool
) -> WhatIf:
    loaded = without_stray_requirements(read_cluster(paths, supplement, "what-if"))
    if not isinstance(loaded.family, Simulator):
        reason = f"what-if is not supported for {loaded.family.name}; use quorate check"
        raise InputError(reason, loaded.source)
    if not steps and not now and isinstance(loaded.family, ClusterFamily):
        first = loaded.family.cluster_of(loaded.config).names[0]
        raise InputError(f'name a step, such as "crash {written(first)}"')
    simulator = loaded.family

    def ask(asked: Steps) -> WhatIf:
        return simulator.what_if(loaded, asked, now=now).with_doubts(now=now)

    # A name may contain " for ", so the steps are first read as having no duration.
    try:
        return ask(steps)
    except InputError:
        if not (timed := timed_steps(steps)):
            raise
    return timed_answer(loaded, timed, ask, now=now)


def _draw_worst(answer: WhatIf, file: DiagramFile) -> Diagram:
    if answer.interruption and answer.interruption.during and not answer.has_harm:
        answer = answer.interruption.during
    if answer.reason or not answer.outcomes:
        return file.omit("the outcome is unknown")
    index = worst_first(answer, isolation_in(answer))[0]
    subject = "the outcome" if answer.certain else f"outcome {index + 1} (the worst)"
    picture = answer.outcomes[index].picture
    return file.draw(subject, picture) if picture else file.omit(f"{subject} has no trace to draw")


def _with_pictures(answer: WhatIf, folder: Path) -> WhatIf:
    def draw(files: Written) -> None:
        for number, outcome in enumerate(answer.outcomes, 1):
            if outcome.picture is not None:
                Pictures(folder, always(""), svg).draw(f"outcome-{number}", outcome.picture, files)
        # Those of an earlier question would pass for further outcomes.
        others = (folder / f"outcome-{number}.dot" for number in count(len(answer.outcomes) + 1))
        for old in takewhile(Path.exists, others):
            remove(old, DOT)
            remove(old.with_suffix(".svg"), SVG)

    return replace(answer, written=as_far_as_possible(draw))
