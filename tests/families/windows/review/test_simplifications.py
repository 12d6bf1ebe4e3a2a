"""What the review page says about the models is also in the documentation."""

import tomllib
from pathlib import Path

import pytest

from quorate.families.windows.review.configuration import GROUPS, MEMBERSHIP, simplifications

ROOT = Path(__file__).parents[4]


@pytest.mark.parametrize("page", [MEMBERSHIP, GROUPS])
def test_every_item_is_stated_in_plain_words(page):
    section = (
        (ROOT / "docs" / page).read_text(encoding="utf-8").split("simpler than the world\n")[1]
    )
    items = [line for line in section.split("\n## ")[0].splitlines() if line.startswith("- ")]
    found = simplifications(page)
    assert len(found) == len(items) > 20
    for item, one in zip(items, found, strict=True):
        assert item.startswith(f"- **{one.name}**")
        assert one.is_blind == ("** (blind" in item)
        assert not set("`*[]") & set(one.text)


def test_the_package_takes_these_pages_along():
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    taken = settings["tool"]["hatch"]["build"]["targets"]["wheel"]["force-include"]
    for page in (MEMBERSHIP, GROUPS):
        assert taken[f"docs/{page}"] == f"quorate/docs/{page}"
