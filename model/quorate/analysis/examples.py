"""The examples that `quorate init` writes."""

import ast
import re
from collections.abc import Mapping
from pathlib import Path

from quorate.checker.family import Example
from quorate.checker.installed import families

_INSTALLED = Path(__file__).parents[1] / "examples"
_IN_CHECKOUT = Path(__file__).parents[3] / "proofs" / "specs"


def spec_examples() -> Mapping[str, Example]:
    """The wheel has a copy of the folder that `make verify` checks."""
    folder = _INSTALLED if _INSTALLED.is_dir() else _IN_CHECKOUT
    examples = {}
    for file in sorted(folder.glob("*.py")):
        text = file.read_text(encoding="utf-8")
        summary = (ast.get_docstring(ast.parse(text)) or "").partition("\n")[0]
        examples[file.stem.replace("_", "-")] = Example(file.name, summary, text)
    return examples


def cluster_examples() -> Mapping[str, Example]:
    offered = dict(pair for family in families().values() for pair in family.examples().items())
    return {name: offered[name] for name in sorted(offered)}


def gate_file(name: str) -> str:
    """Return the Makefile or the workflow with which a repository runs `make verify`."""
    return (Path(__file__).with_name("repository") / name).read_text(encoding="utf-8")


def with_source(workflow: str, source: str | None) -> str:
    """Make a workflow install quorate from `source` instead of the repository variable."""
    if not source:
        return workflow
    pinned_step = f'run: python -m pip install "quorate @ {source}"'
    return re.sub(r'(?s)env:\s+QUORATE_SOURCE.*\$QUORATE_SOURCE"', pinned_step, workflow)


def repository_example(source: str | None = None) -> Example:
    """Return a repository with two of the example clusters, a Makefile and a GitHub workflow."""
    clusters = cluster_examples()
    files = {
        ".github/workflows/verify.yml": with_source(gate_file("verify.yml"), source),
        ".gitignore": "/.quorate/\n",
        "Makefile": gate_file("Makefile"),
        **files_of(clusters["stretched-cluster"], "clusters/hyper-v.toml"),
        **files_of(clusters["patroni-synchronous"], "clusters/postgres"),
    }
    # A saved status would contradict every proposed change of the replication settings.
    del files["clusters/postgres/patronictl-list.txt"]
    return Example("repository", "Two clusters, with make verify and a GitHub workflow", files)


def files_of(example: Example, path: str) -> dict[str, str]:
    """Return the text of each file that an example has if it is written to `path`."""
    if isinstance(example.text, str):
        return {path: example.text}
    return {f"{path}/{inside}": text for inside, text in example.text.items()}
