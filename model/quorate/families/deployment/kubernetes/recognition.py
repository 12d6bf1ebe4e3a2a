"""Detects Kubernetes input, and which database families it deploys.

Every command loads this module, so it imports the readers only when it needs them.
"""

import os
import re
from collections.abc import Sequence
from itertools import islice
from pathlib import Path

from quorate.checker.candidates import has_cluster_word
from quorate.errors import InputError
from quorate.families.deployment.export import export_command
from quorate.families.deployment.kubernetes.formats import (
    HEADER,
    OBJECT,
    SMALLER,
    chart_of,
    is_template,
    unrendered,
)
from quorate.families.deployment.recognition import MOST_FILES, files_below, text_of
from quorate.families.deployment.sources import Source
from quorate.files.folder import peek
from quorate.files.source import Limit, shown
lazy from quorate.families.deployment.kubernetes import documents, selection

_KIND = re.compile(r"""(?m)^["']?kind["']?: ++["']?(\w++)""")
_WORDS = {"patroni": "patroni|spilo", "sentinel": "sentinel", "etcd": "etcd"}


class Kubernetes(Source):
    kind = "kubernetes"
    reader = f"{__package__}.reader"
    limit = Limit(16 * 1024 * 1024, SMALLER)

    def recognises(self, text: str) -> bool:
        """A static pod of kubeadm is the file of one host, which the etcd family reads itself."""
        if not ("apiVersion" in text and OBJECT.search(text)):
            return "NAME" in text and bool(HEADER.search(text))
        is_static = _KIND.findall(text) == ["Pod"] and "etcd" in text
        return not is_static or bool(re.search(r"(?i)kind: (?:Stateful|Replica)Set|patroni", text))

    def deploys(self, family: str, path: Path, text: str) -> bool:
        if not (OBJECT.search(text) and has_cluster_word(path)):
            return False
        try:
            objects = (
                () if is_template(path, text) else documents.objects_in(_all(path), shown(path))
            )
            if objects:
                return any(family in selection.programs_of(own) for own in objects)
        except InputError:
            pass  # The reader reports the error, if the file seems to be about this family.
        return "containers" in text and bool(re.search(_WORDS[family], text, re.IGNORECASE))

    def why_unusable(self, path: Path, *, is_recognised: bool) -> InputError | None:
        """A family may mistake a values file for the configuration that the file embeds."""
        if not is_recognised:
            return _why_no_cluster(path)
        return unrendered([path] if os.path.isfile(path) else ())

    def alternatives(self, paths: Sequence[Path]) -> Sequence[Path]:
        """Manifests in several folders are often applied together, so only charts are separate."""
        charts = [*dict.fromkeys(filter(None, map(chart_of, paths)))]
        plain = [path.parent for path in paths if not chart_of(path)]
        return [Path(os.path.commonpath(plain))] if plain else charts[:1]


SOURCE = Kubernetes()


def _all(path: Path) -> str:
    return peek(path).text(Kubernetes.limit)


def _why_no_cluster(path: Path) -> InputError | None:
    """Explain Kubernetes input in which no family has found a cluster. None for other input."""
    if path.suffix.lower() == ".ps1":  # A Windows build script may embed a manifest.
        return None
    paths = [*islice(files_below(path), MOST_FILES)] if os.path.isdir(path) else [path]
    own = [file for file in paths if SOURCE.recognises(text_of(file))]
    if (error := unrendered(paths)) or not own:
        return error
    what = "a table of pods does not show how their programs are configured"
    for file in (file for file in own if OBJECT.search(text_of(file))):
        what = "quorate found no etcd, Patroni or Sentinel in these Kubernetes objects"
        objects = documents.objects_in(_all(file), shown(file))
        if any("redis" in selection.programs_of(found) for found in objects):
            reason = "these pods run Redis without Sentinel; add the manifests of the Sentinels"
            return InputError(reason, shown(file))
    text = text_of(own[0]).replace("redis", "sentinel").replace("postgres", "patroni")
    family = next((name for name in _WORDS if re.search(_WORDS[name], text)), "FAMILY")
    command = export_command(family, "kubectl")
    return InputError(f"{what}; export the running cluster with `{command}`", shown(path))
