"""No verdict, exit code, fix or comparison depends on the wording of quorate's own messages."""

import zlib

import pytest

import quorate
from quorate.checker.notes import Note
from quorate.families.kit.settings import Unmodelled
from quorate.families.windows import readers as windows
from tests.families.edited import TESTS, example, file, fixture
from tests.sweeping import one_in

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

MESSAGES = {
    Note: "text",
    Unmodelled: "reason",
    windows.Unmodelled: "why",
    quorate.InputError: "reason",
}
DEPLOYMENTS = [
    f"{folder}/{path.name}"
    for folder in ("deployments", "formation")
    for path in sorted((TESTS / "testdata" / folder).iterdir())
]
TWO_SENTINELS = example("sentinel-three-hosts").without("cache3/*")
MISSING_INCLUDE = TWO_SENTINELS.add("*/sentinel.conf", "include absent.conf")
TWO_PODS = example("etcd-kubernetes.yaml").sub("replicas: 3", "replicas: 2")
GENERATED = TWO_PODS.sub(r"- etcd(\s+- --.*)+", "- /generate.sh").sub("POD", "ETCD_NAME")


def scrambling(constructor, attribute):
    def construct(self, *arguments, **keywords):
        constructor(self, *arguments, **keywords)
        text = getattr(self, attribute)
        # A copy of a message must stay equal to its original, as it would after a rewording.
        if not text.startswith("#"):
            object.__setattr__(self, attribute, f"#{zlib.crc32(text.encode())}")

    return construct


def in_any_wording(ask):
    """Return an answer, after checking that it is the same if every message becomes a number."""
    answer = ask()
    with pytest.MonkeyPatch.context() as patch:
        for kind, attribute in MESSAGES.items():
            patch.setattr(kind, "__init__", scrambling(kind.__init__, attribute))
        assert ask() == answer
    return answer


def checked(path):
    try:
        report = quorate.check(path)
    except quorate.InputError as refusal:
        return 2, refusal.place
    return report.exit_code, {r.title: (r.verdict, r.condition) for r in report.results}


@pytest.mark.parametrize("name", one_in(54, DEPLOYMENTS))
@pytest.mark.usefixtures("without_fixes")
def test_a_deployment_keeps_its_verdicts(name):
    in_any_wording(lambda: checked(TESTS / "testdata" / name))


@pytest.mark.parametrize(
    ("given", "exit_code"),
    [
        pytest.param(MISSING_INCLUDE, 3, id="incomplete input"),
        pytest.param(TWO_SENTINELS.add("*/sentinel.conf", "novelty yes"), 1, id="unknown setting"),
        pytest.param(GENERATED, 1, id="outline"),
        pytest.param(fixture("formation/one-voter-and-a-script"), 1, id="start script"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_the_cause_of_a_doubt_decides_whether_too_few_voters_fail(tmp_path, given, exit_code):
    path = given.save(tmp_path)
    assert in_any_wording(lambda: checked(path))[0] == exit_code
    in_any_wording(lambda: quorate.load(path).config.failure_condition)


def test_a_local_virtual_machine_is_not_assumed_to_be_on_shared_storage(tmp_path):
    export = fixture("windows/two-node-hyper-v.json")
    local = export.sub(r'"DependsOnSharedVolumes": [^\]]*\]', '"VmStoreRootPath": "D:/VMs"')
    path = local.save(tmp_path)
    assert in_any_wording(lambda: {note.id for note in quorate.load(path).notes}) >= {
        "not-modelled"
    }


def test_windows_advice_offers_the_same_fixes(tmp_path):
    # A witness would fix this cluster too, but causes a new warning with an odd number of nodes.
    design = 'version = "2008 R2"\nnodes = ["A", "B", "C"]\nquorum.mode = "disk-only"\n'
    path = file("trio.toml", design + 'witness.name = "Disk"').save(tmp_path)

    def fixes():
        advice = quorate.advise(path)
        return advice.exit_code, [(fix.decisions, fix.commands) for fix in advice.repairs]

    assert in_any_wording(fixes)[1]


def test_a_comparison_finds_the_same_differences(tmp_path):
    paths = MISSING_INCLUDE.save(tmp_path / "before"), TWO_SENTINELS.save(tmp_path / "after")

    def differences():
        comparison = quorate.compare(*paths)
        return comparison.exit_code, comparison.differing, comparison.worse

    assert "survives-crash(1)" in in_any_wording(differences)[1]
