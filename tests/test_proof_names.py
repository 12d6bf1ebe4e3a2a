"""A misspelt name in proofs/ cannot drop a proof or a mutant unnoticed."""

import ast
from functools import cache
from pathlib import Path

import pytest

from quorate.checker.claim_files import load_claims
from quorate.errors import InputError, QuorateError
from quorate.spec.siblings import importing_from
from tests.sweeping import one_in

PROOFS = Path(__file__).parents[1] / "proofs"


def queries(tree, file):
    """Return the expected verdict of each claim and of each of its mutants."""
    scope = {"__file__": str(file)}
    with importing_from(file.parent):
        exec(compile(tree, file, "exec"), scope)
    return {
        (claim.scenario, claim.title, mutant): claim.expectation
        for claim in scope["CLAIMS"]
        for mutant in (None, *claim.mutants)
    }


@cache
def original(file):
    return queries(file.read_text("utf-8"), file)


def words_in(tree):
    strings = (n for n in ast.walk(tree) if isinstance(n, ast.Constant) and type(n.value) is str)
    return [node for node in strings if " " not in node.value]


WORDS = [
    (file.relative_to(PROOFS).as_posix(), index, word.value)
    for file in sorted(PROOFS.rglob("*.py"))
    if b"\nCLAIMS = " in file.read_bytes()
    for index, word in enumerate(words_in(ast.parse(file.read_bytes())))
]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "index", "word"), one_in(180, WORDS))
def test_a_misspelt_word_drops_nothing_silently(name, index, word):
    file = PROOFS / name
    before, tree = original(file), ast.parse(file.read_bytes())
    words_in(tree)[index].value = f"x{word}"
    try:
        after = queries(tree, file)
    except QuorateError, AttributeError, LookupError, OSError, TypeError, ValueError:
        return
    # `verify` refuses a file without claims, and fails for a wrong expectation.
    is_noticed = not after or any(before[key] != after[key] for key in before.keys() & after.keys())
    assert is_noticed or len(after) >= len(before)


def test_the_error_names_the_file_and_the_word(tmp_path):
    file = tmp_path / "mine.py"
    file.write_text('from quorate.checker.claim import named\nCLAIMS = named([], "acylic")')
    with pytest.raises(InputError, match=r"mine.py.*'acylic' matches no claim"):
        next(load_claims(file))
