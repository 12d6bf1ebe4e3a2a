"""Old names are served from the table, wherever their module and its package went."""

import inspect
import pickle
import re
import shutil
import subprocess
import sys
import tomllib
from dataclasses import FrozenInstanceError, dataclass, replace
from importlib import import_module
from operator import attrgetter
from pathlib import Path
from types import SimpleNamespace

import pytest

import quorate
from quorate._compat import ARGUMENTS, ATTRIBUTES, MODULES, NAMES, absolute
from quorate._compat.stubs import stubs
from quorate.checker.deciding import batch
from quorate.checker.deciding.symmetry import are_one
from quorate.checker.explanation import explanation_of
from quorate.checker.query import Query, QueryKind
from quorate.system import Proved, Refuted, Sometimes
from tests.engines.lock_server import lock_server

PACKAGE = Path(quorate.__file__).parent
TWO_ROOMS = PACKAGE.parents[1] / "docs" / "two-rooms.toml"

TABLE = """
[modules]
'.stale' = '.today'
[names]
'.gone.deep.module' = { Old = '.today:Thing', size = '.today:SIZE' }
'.stale' = { Old = 'Thing' }
'.today' = { Renamed = 'Thing' }
'.today.joined' = { Thing = '.today:Thing' }
"""


@pytest.fixture(scope="module")
def root(tmp_path_factory):
    """A package with the finder and `TABLE`, in which only `quorate.today` exists."""
    root = tmp_path_factory.mktemp("compat")
    (root / "quorate" / "_compat").mkdir(parents=True)
    (root / "quorate" / "stale" / "__pycache__").mkdir(parents=True)
    for name in ("__init__.py", "members.py"):
        shutil.copy(PACKAGE / "_compat" / name, root / "quorate" / "_compat")
    for name, text in {
        "__init__.py": "from quorate import _compat\n_compat.install()\n",
        "_compat/names.toml": TABLE,
        "today.py": "class Thing:\n    size = 3\nSIZE = 3\n",
    }.items():
        (root / "quorate" / name).write_text(text, encoding="utf-8")
    return root


PROGRAM = """
import quorate.gone.deep.module
from quorate.gone.deep.module import Old, size
from quorate.stale import *
from quorate.stale import Thing as Unlisted
from quorate.today import Renamed
from quorate.today.joined import Thing as Joined

assert quorate.gone.deep.module.Old is Old is Renamed is Joined is Unlisted is Thing
assert size == 3
"""


def test_old_names_are_todays_objects_without_warnings(root):
    refused = """
import pickle
assert pickle.loads(b"cquorate.gone.deep.module\\nOld\\n.") is Thing
assert not hasattr(quorate.today, "Never") and not hasattr(quorate.stale, "Never")
try:
    import quorate.gone.never
except ModuleNotFoundError:
    print("refused")
"""
    command = [sys.executable, "-W", "error", "-c", PROGRAM + refused]
    run = subprocess.run(command, cwd=root, capture_output=True, text=True, check=False)
    assert (run.stdout, run.stderr) == ("refused\n", "")


@pytest.mark.slow
def test_mypy_knows_the_types_of_old_names_from_the_stubs(root, tmp_path):
    shutil.copytree(root, tmp_path, dirs_exist_ok=True)
    for path, text in stubs(tomllib.loads(TABLE), root):
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text, encoding="utf-8")
    typed = "things: list[Old] = [Renamed(), Joined(), Unlisted()]\nword: str = size\n"
    (tmp_path / "program.py").write_text(PROGRAM + typed, encoding="utf-8")
    command = [sys.executable, "-m", "mypy", "--strict", "--follow-imports=silent", "program.py"]
    run = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    (error,) = (line for line in run.stdout.splitlines() if ": error: " in line)
    assert 'expression has type "int", variable has type "str"' in error


def test_every_module_and_name_of_the_table_has_a_target():
    for old, successor in MODULES.items():
        assert import_module(old).__name__ == old
        assert not successor or import_module(absolute(successor)).__file__
    missing = [
        f"{module}:{name}"
        for module, names in NAMES.items()
        for name in names
        if not hasattr(import_module(module), name)
    ]
    assert not missing


@pytest.mark.slow
def test_every_attribute_of_the_table_has_a_target():
    missing = []
    for module, classes in ATTRIBUTES.items():
        for name, renamed in classes.items():
            cls = getattr(import_module(module), name)
            own = (base for base in cls.__mro__ if base.__module__.startswith("quorate"))
            source = "".join(map(inspect.getsource, own))
            missing += [
                f"{name}.{new}"
                for new in renamed.values()
                if not hasattr(cls, new) and not re.search(rf"self\.{new}\b| {new}:", source)
            ]
    assert not missing


def test_every_argument_of_the_table_has_a_target():
    for module, functions in ARGUMENTS.items():
        for name, renamed in functions.items():
            parameters = inspect.signature(attrgetter(name)(import_module(module))).parameters
            assert set(renamed.values()) <= parameters.keys(), name
            assert not renamed.keys() & parameters.keys(), name


def test_old_keywords_work_under_old_names_and_leave_todays_functions_unwrapped(claim):
    old, today = import_module("quorate.inquiry.inquire").inquire, batch.decide_batch
    [result] = old(questions=[Query(claim, QueryKind.COVER)], seconds=60, certify=False)
    assert result.as_expected
    assert inspect.unwrap(old) is today
    route = ("checker.deciding", "checker.parallel", "workers", "engines", "evidence")
    wrapped = {
        f"{module}.{name}"
        for module, functions in ARGUMENTS.items()
        if module.removeprefix("quorate.").startswith(route) and module not in MODULES
        for name in functions.keys() - NAMES.get(module, {})
    }
    assert not wrapped


def test_the_old_checker_has_a_method_for_each_strategy():
    system, exclusive = lock_server(2)
    checker = import_module("quorate.inquiry.decide").Inquiry(system, lambda: 60)
    for method in (checker.decide, checker.refute, checker.find_out):
        assert isinstance(method(exclusive, deepest=2), Proved)
    cover = Sometimes("exclusive", exclusive.formula)
    assert isinstance(checker.reach(premise=cover, path=(), deepest=2), Refuted)


def test_importing_quorate_and_its_help_load_no_solver():
    program = (
        "import sys\nfrom quorate.cli import main\n"
        "main(['--help'], standalone_mode=False)\nassert 'z3' not in sys.modules"
    )
    subprocess.run([sys.executable, "-c", program], check=True, capture_output=True)


@pytest.fixture(scope="module")
def claim():
    cluster = import_module("quorate.importers").read_cluster(TWO_ROOMS).cluster
    return import_module("quorate.windows.membership.claims.catalogue").split_brain(cluster)


def test_old_fields_of_a_claim_are_read_and_replaced(claim):
    changed = replace(claim, teeth=(), deepest=3, in_the_end=True)
    assert changed == replace(claim, mutants=(), depth_bound=3, is_liveness=True) != claim
    assert (changed.teeth, changed.deepest, changed.circumstances) == ((), 3, claim.scenario)
    assert claim.with_teeth("rule").mutants == ("rule",)
    assert claim.frame(deviation=None).deviation is None
    with pytest.raises(FrozenInstanceError):
        changed.teeth = ()


def test_a_subclass_takes_old_fields_and_overrides_old_methods(claim):
    @dataclass(frozen=True)
    class Ticketed(type(claim)):
        ticket: int = 0

        def with_teeth(self, *teeth):
            return replace(super().with_teeth(*teeth), ticket=7)

    ticketed = Ticketed("", "", "", "", circumstances=1, make_property=2, make_premise=3)
    assert (ticketed.scenario, ticketed.make_cover) == (1, 3)
    assert (ticketed.with_mutants(4).teeth, ticketed.with_mutants(4).ticket) == ((4,), 7)


def test_old_members_of_an_enumeration_are_aliases():
    asked = import_module("quorate.inquiry.finding").Asked
    assert asked.TOOTH is asked["TOOTH"] is asked.MUTANT
    assert len(asked) == 3


def test_an_old_submodule_does_not_hide_the_function_of_its_name():
    submodule = import_module("quorate.cluster.vote_changes")
    assert import_module("quorate.cluster").vote_changes is submodule.vote_changes


def test_old_names_of_a_module_that_still_exists_are_imported_by_a_star():
    scope = {}
    exec("from quorate.system import *", scope)
    assert scope["Verb"] is scope["ActionLabel"]


@pytest.mark.parametrize("inherits", [False, True])
def test_a_mutant_with_the_old_method_changes_the_model(claim, inherits):
    @dataclass(frozen=True)
    class Rule(import_module("quorate.inquiry.seam").Deviation if inherits else object):
        def twin(self, model):
            return ("broken", model)

    assert Query(claim, QueryKind.MUTANT, Rule()).model()[0] == "broken"


def test_a_model_with_the_old_method_explains_its_runs():
    model = SimpleNamespace(account=lambda trace, frame: (trace, frame))
    assert explanation_of(model, "subject", "trace", "frame") == ("trace", "frame")


def test_a_scenario_with_the_old_method_says_which_claims_are_symmetric(claim):
    @dataclass(frozen=True)
    class Shaped:
        subject: str = "subject"

        def shape_of(self, claim):
            return claim.name

    first, second, other = (
        Query(replace(claim, scenario=Shaped(), name=name, about=about), QueryKind.CLAIM)
        for name, about in (("same", "A"), ("same", "B"), ("other", "A"))
    )
    assert are_one(first, second)
    assert not are_one(first, other)


def test_a_claim_of_the_first_release_survives_pickling():
    catalogue = import_module("quorate.claims.catalogue")
    read = import_module("quorate.families.windows.readers").read_cluster
    claim = catalogue.split_brain(read(TWO_ROOMS).cluster)
    assert pickle.loads(pickle.dumps(claim)).upgraded() == claim.upgraded()


def test_constructors_take_the_arguments_of_the_first_release():
    old, importers = import_module("quorate.cluster"), import_module("quorate.importers")
    start = ("G", (), (), None, old.FailbackPolicy.NEVER, None, ())
    group = old.Group(*start, old.Migration.LIVE, True)
    assert (group.apart_by_rule, group.migration, group.stateless) == ((), old.Migration.LIVE, True)
    assert old.Group(*start, ("rule",)).apart_by_rule == ("rule",)
    assert old.DiskOnly(old.WitnessKind.DISK) == old.DiskOnly()
    with pytest.raises(TypeError):
        old.NodeMajority(old.WitnessKind.DISK)
    error = old.CycleError("a cycle; break it", "G", group, ("a",)).within("file")
    assert (str(error), error.cycle) == ("file: G: a cycle; break it", ("a",))
    note = importers.Note(importers.NoteKind.DOUBTFUL, where="key", text="odd").within("file")
    assert note.where == "file: key"
    read = importers.read_cluster(TWO_ROOMS)
    assert importers.Imported(read.cluster, read.requirements, (note,)).notes == (note,)


def test_the_model_of_groups_takes_the_conditions_of_the_first_release():
    cluster = quorate.load(PACKAGE.parents[1] / "proofs/clusters/file-server.toml").config.cluster
    group = cluster.groups[0]
    conditions = import_module("quorate.dynamics").Conditions((group.name,), operator=False)
    model = import_module("quorate.dynamics.services.services").Services(cluster, conditions)
    assert model.conditions == conditions
    assert model.first_places == [(cluster.node_names[0], frozenset(group.resource_names))]
    assert "operator is False" in conditions.sentences()


def test_the_membership_model_has_the_helpers_of_the_second_release(claim):
    model = claim.scenario.model()
    quorum, up = model.quorum, model.state.up
    instances = quorum.if_counted(quorum.share_none(up, ~up), quorum.no_more(up, up))
    theorems = [quorum.votes.disjoint_share_none, quorum.votes.subset_has_no_more]
    assert [instance.theorem for instance in instances] == theorems
    assert model.state.needs_each_vote is False
