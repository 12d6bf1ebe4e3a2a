"""Looks for the changes that repair a cluster."""

from quorate.analysis.check import Show, ignore
from quorate.analysis.fixes import find_advice
from quorate.checker.advice import Advice
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.files.folder import sharing_files
from quorate.inputs.loading import read_one
from quorate.inputs.paths import AnyPath


@sharing_files()
def advise(
    path: AnyPath,
    *others: AnyPath,
    supplement: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
) -> Advice:
    """Find verified configuration changes that fix a cluster's failing properties.

    `others` are additional files for the same cluster. Raises `InputError` for invalid input.
    """
    loaded = read_one([path, *others], supplement)
    return find_advice(loaded, limits or Limits(), progress=Progress(progress))
