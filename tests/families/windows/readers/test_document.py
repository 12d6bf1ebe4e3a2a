"""A cluster as a document: reading it gives the same cluster, and no default is written."""

import json
import pathlib
from typing import Any

import jsonschema
import pytest
from hypothesis import given

from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    NodeMajority,
    Requirements,
    Resource,
    WindowsVersion,
)
from quorate.families.windows.readers import document, json_schema, read_cluster, read_document
from quorate.families.windows.readers.keys import KEYS
from tests.corpus.random_clusters import clusters
from tests.corpus.random_groups import random_clusters_with_groups
from tests.sweeping import examples

FILES = sorted((pathlib.Path(__file__).parents[4] / "proofs" / "clusters").glob("*.toml"))
NOTHING_SAID = Requirements()
VALIDATOR = jsonschema.Draft202012Validator(json_schema())


def travelled(cluster: Cluster, requirements: Requirements = NOTHING_SAID) -> Cluster:
    """The cluster after it was written as JSON and read again, as in a trace line."""
    text = json.dumps(document(cluster, requirements, exposure=requirements.exposure))
    read = read_document(json.loads(text), "a trace")
    assert read.requirements == requirements
    VALIDATOR.validate(json.loads(text))
    return read.cluster


@pytest.mark.slow
@examples(50)
@given(random_clusters_with_groups())
def test_a_cluster_with_groups_is_read_back_from_a_document_without_defaults(cluster):
    assert travelled(cluster) == cluster
    assert list(defaults_written(document(cluster, Requirements()), "")) == []


@pytest.mark.slow
@given(clusters())
def test_a_cluster_that_only_votes_is_read_back_from_its_document(cluster):
    assert travelled(cluster) == cluster


@pytest.mark.slow
@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_a_cluster_file_is_read_back_from_its_document(path):
    imported = read_cluster(path)
    assert travelled(imported.cluster, imported.requirements) == imported.cluster


def test_a_default_value_is_left_out_of_the_document():
    resources = (Resource("a"), Resource("b", restart_threshold=0))
    cluster = Cluster(
        "c",
        (Node("A"),),
        NodeMajority(),
        groups=(Group("g", resources),),
        version=WindowsVersion.WINDOWS_2008,
    )
    assert document(cluster, Requirements()) == {
        "name": "c",
        "version": "2008",
        "quorum": {"mode": "node-majority"},
        "nodes": ["A"],
        "groups": [
            {
                "name": "g",
                "resources": [
                    "a",
                    {"name": "b", "restart_threshold": 0},
                ],
            }
        ],
    }


def defaults_written(value: Any, path: str):
    """The paths of the keys that could be left out without changing the meaning."""
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from defaults_written(inner, f"{path}.{name}" if path else name)
    elif isinstance(value, list) and value:
        for inner in value:
            yield from defaults_written(inner, f"{path}[]")
    elif any(key.path == path and value in (key.default, []) for key in KEYS if not key.required):
        yield path
