"""`compare` fails if a Windows cluster loses a safeguard, and warns about other worse cells."""

import pytest

import quorate
from quorate.families.windows.readers import parse_native
from quorate.families.windows.safeguards import safeguards
from tests.families.windows.two_sites import STATIC, campus, two_sites

pytestmark = pytest.mark.usefixtures("asked_once")

FOUR_COPIES = two_sites(more=campus("four"))
STRETCHED = 'pool = "P"\nvolumes = ["V"]\nstorage = [{ name = "V", sites = ["A", "B"] }]'

CHANGES = {
    "static votes": (two_sites(), two_sites(more=STATIC), "dynamic quorum"),
    "fewer votes": (two_sites(), two_sites("11+10"), "2 voting nodes in site B"),
    "the main site's vote": (
        two_sites("111+0", manual=True),
        two_sites("110+0", manual=True),
        "3 voting nodes in site A",
    ),
    "fewer copies": (
        FOUR_COPIES,
        two_sites(more=campus("three")),
        "the resiliency of 4 copies for the volume V",
    ),
    "a weaker successor": (
        FOUR_COPIES,
        two_sites(more=campus("two", "New")),
        "the resiliency of 4 copies for every volume",
    ),
    "more copies": (two_sites(more=campus("two")), FOUR_COPIES, None),
    "two mirrors": (two_sites(more='pool = "P"'), two_sites(more=STRETCHED), None),
    "a manual site": (two_sites(manual=True), two_sites("11+00", manual=True), None),
    "balanced sites": (two_sites("111+11"), two_sites("110+11"), None),
    "a moved vote": (two_sites("10+10"), two_sites("01+10"), None),
    "new voteless nodes": (two_sites(), two_sites("110+110"), None),
}


@pytest.mark.parametrize("change", CHANGES)
def test_which_safeguard_a_change_removes(change):
    *texts, lost = CHANGES[change]
    before, after = (safeguards(parse_native(text, "c.toml").cluster) for text in texts)
    assert next((name for name in after if before.get(name) and not after[name]), None) == lost


def compared(folder, *texts):
    """Compare two repositories, and return the exit code and the mark of each regression."""
    for side, text in zip(("old", "new"), texts, strict=True):
        (folder / side).mkdir()
        (folder / side / "c.toml").write_text(text)
        (folder / side / "other.toml").write_text('nodes = ["X"]\nquorum.mode = "node-majority"')
    report = quorate.compare(folder / "old", folder / "new")
    assert report.is_repository
    found = (one for cluster in report.clusters for one in cluster.regressions)
    return report.exit_code, {one.title: one.mark.value for one in found}


@pytest.mark.slow
def test_fewer_copies_fail_and_the_worse_cell_is_a_warning(tmp_path):
    exit_code, marks = compared(tmp_path, FOUR_COPIES, two_sites(more=campus("two")))
    assert exit_code == 1
    assert marks["the resiliency of 4 copies for the volume V"] == "fail"
    assert marks["Two nodes crash"] == marks["survives-two-harmless-faults"] == "warning"


@pytest.mark.slow
def test_a_worse_cell_alone_is_a_warning(tmp_path):
    texts = (two_sites(votes, witness="file-share") for votes in ("11+11", "1+1"))
    exit_code, marks = compared(tmp_path, *texts)
    assert (exit_code, marks["Two nodes crash"]) == (0, "warning")


@pytest.mark.slow
@pytest.mark.parametrize(
    "texts",
    [(two_sites("11+1", manual=True), two_sites("11+0", manual=True)), CHANGES["more copies"][:2]],
    ids=["no votes in a manual site", "more copies"],
)
def test_a_prescribed_or_safer_change_is_quiet(tmp_path, texts):
    assert compared(tmp_path, *texts) == (0, {})
