"""Tells objects, tables and templates apart, and says how to render a chart or kustomization."""

import os
import re
from collections.abc import Iterable
from pathlib import Path

from quorate.errors import InputError, input_arguments
from quorate.families.deployment.recognition import text_of
from quorate.files.source import shown

SMALLER = "save only the database's namespace, with kubectl get -n NAMESPACE"

HEADER = re.compile(
    r"(?m)^[ \t]*+(?:NAMESPACE\s++)?NAME\s++(?:READY\s++(?:STATUS|AGE|UP-TO-DATE)|STATUS\s++VOLUME"
    r"|CAPACITY\s++ACCESS|MIN AVAILABLE|TYPE\s++CLUSTER-IP)\s"
)
OBJECT = re.compile(
    r"""(?m)^["']?apiVersion["']?: ++["']?[a-z{]|\A\s*+(?:---\s++)?apiVersion: ++[a-z]"""
    r"""|^\{\s*+(?:"kind": ?"\w++",\s*+)?"apiVersion":"""
)
_TEMPLATE = re.compile(r"\{\{[^{}\n]{0,200}?(?:\.Values\b|\.Release\.|(?:include|template) \")")
_VALUES = re.compile(r"(?m)^ {0,4}(?:replicaCount|(?:full)?nameOverride|architecture): ")


def chart_of(path: Path) -> Path | None:
    """Return the outermost chart that has this file as its metadata, values or template."""
    folders = [above.parent for above in path.parents if above.name in {"templates", "charts"}]
    if path.name == "Chart.yaml" or "values" in path.name:
        folders.insert(0, path.parent)
    return next((own for own in reversed(folders) if os.path.isfile(own / "Chart.yaml")), None)


def is_template(path: Path, text: str) -> bool:
    is_rendered = "# Source: " in text or "resourceVersion" in text
    return bool(chart_of(path) or (not is_rendered and _TEMPLATE.search(text)))


def unrendered(paths: Iterable[Path]) -> InputError | None:
    """Return the error for the first file that Helm or Kustomize has yet to render, if any."""
    for path in paths:
        text, chart = text_of(path), chart_of(path)
        command = f"helm template {_argument(chart) if chart else 'CHART'}"
        if chart and _lacks_dependencies(chart):
            command += " --dependency-update"
        if path.suffix not in {".yaml", ".yml", ""}:
            continue
        if path.stem.lower() == "kustomization":
            what, command = "a kustomization", f"kubectl kustomize {_argument(path.parent)}"
        elif not OBJECT.search(text) and ("values" in path.name or _VALUES.search(text)):
            what, command = "a Helm values file", f"{command} -f {_argument(path)}"
        elif is_template(path, text):
            what, path = "a Helm chart", chart or path  # noqa: PLW2901
        else:
            continue
        reason = f"this is {what}, which must be rendered first; run `{command} | quorate check -`"
        return InputError(reason, shown(path))
    return None


def _lacks_dependencies(chart: Path) -> bool:
    """Whether Helm must download other charts, because the chart does not bundle any."""
    return "\ndependencies:" in text_of(chart / "Chart.yaml") and not any(
        chart.glob("charts/[!.]*")
    )


def _argument(path: Path) -> str:
    return input_arguments(shown(path), None)
