"""A tab may separate the tokens of a line, unless the program's own parser rejects it."""

import pytest

import quorate
from quorate.families.deployment.values import from_yaml
from tests.families.edited import example, fixture

COMMENT = r"\1\t# a comment"


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("key: one\t# comment", "one"),
        ("key:\tone\t", "one"),
        ("key: 'one\ttwo'\t# comment", "one\ttwo"),
        ("key: one\ttwo", "one\ttwo"),
        ("key: |\t# comment\n  one\t# text", "one\t# text"),
        ('{\n\t"key": "one"\n}', "one"),
    ],
)
def test_a_tab_separates_tokens_and_stays_in_values(text, value):
    assert from_yaml(text, "a.yml", allows_tabs=True)["key"].text == value


def test_a_tab_is_no_indentation():
    with pytest.raises(quorate.InputError, match="indentation"):
        from_yaml("section:\n\tkey: one", "a.yml", allows_tabs=True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "line"),
    [
        (example("etcd-three-zones"), r"(name: .*)"),
        (example("etcd-kubernetes.yaml"), r"(replicas: 3)"),
        (fixture("deployments/minimal-spilo"), r"(image: .*)"),
        (fixture("deployments/pigsty-three"), r"(pg_role: .*)"),
    ],
)
def test_a_comment_after_a_tab_changes_nothing(tmp_path, files, line):
    plain = quorate.load(files.save(tmp_path / "plain"))
    tabbed = quorate.load(files.sub(line, COMMENT).save(tmp_path / "tabbed"))
    assert tabbed.config.nodes == plain.config.nodes
    assert [note.id for note in tabbed.notes] == [note.id for note in plain.notes]


def test_patroni_rejects_the_tab(tmp_path):
    with pytest.raises(quorate.InputError, match="not one valid YAML document"):
        quorate.load(example("patroni-synchronous").sub(r"(scope: .*)", COMMENT).save(tmp_path))
