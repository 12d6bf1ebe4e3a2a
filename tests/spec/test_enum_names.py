"""A member of an enum is written as valid Python, whatever its name is."""

import enum

import pytest

import quorate as q
from quorate.spec.compiler import compile_spec
from quorate.spec.instance import SpecInstance
from quorate.spec.printing import lemma_source
from quorate.spec.tla import tla
from quorate.spec.values import shown
from quorate.system.first_order import terms as fo
from tests.cli.running import quorate
from tests.spec.compiler.agreement import module_of

NAMES = [
    "New York",
    "us-east",
    "1st",
    "class",
    "None",
    "it's",
    'a"b',
    "{0}",
    "a\\b",
    "\xb5s",
    "__x",
]

SPEC = """
import enum
import quorate as q

Site = enum.Enum("Site", [{name!r}, "boston"])

class Permit(q.Spec):
    use: q.Const[int] = 3
    now: q.Clock = 0
    free_at: int = 0
    working: set[Site] = set()
    stops: dict[Site, int] = q.each(0)
    backup: dict[bool, Site] = {{}}

    @q.action
    def tick(self):
        q.require(all(self.now < self.stops[site] for site in self.working))
        self.now += 1

    @q.action
    def issue(self, site: Site):
        q.require(self.now >= self.free_at)
        self.free_at, self.stops[site] = self.now + 5, self.now + self.use
        self.working.add(site)

    @q.action
    def stop(self, site: Site):
        q.require(site in self.working and self.now >= self.stops[site])
        self.working.remove(site)

    @q.always
    def alone(self):
        return len(self.working) <= 1
"""


@pytest.mark.parametrize("name", NAMES)
def test_a_trace_shows_a_member_by_subscript(name):
    site = enum.Enum("Site", [name, "boston"])
    assert shown([*site]) == f"[Site[{name!r}], Site.boston]"


def test_a_combination_of_flags_gets_no_subscript():
    access = enum.Flag("Access", ["read", "write"])
    assert shown(access.read | access.write) == "Access.read|write"


@pytest.mark.parametrize("name", NAMES)
def test_a_lemma_about_a_member_is_python_that_means_that_member(name):
    module = module_of(SPEC.format(name=name))
    spec = compile_spec(SpecInstance(module["Permit"]))
    backup = next(symbol for symbol in spec.spellings if isinstance(symbol.result, fo.Labels))
    # Stored certificates have these names, and the export has them as strings.
    assert backup.result.names == (f"Site.{name}", "Site.boston")
    assert '"Site.boston"' in tla(spec)["Permit.tla"]

    formula = fo.equal(backup(fo.TRUE), fo.default(backup.result))
    method, source = lemma_source(spec, formula)
    assert backup in spec.compile_lemma(source).formula.symbols
    names = {"q": q, "Site": module["Site"]}
    exec(source, names)
    state = type("State", (), {})()
    for backups, expected in (({}, True), *(({True: s}, s.name == name) for s in module["Site"])):
        state.backup = backups
        assert names[method](state) is expected


@pytest.mark.slow
@pytest.mark.parametrize(("use", "verdict", "code"), [(3, "PROVED", 0), (6, "REFUTED", 1)])
def test_a_space_in_a_name_loses_no_verdict(tmp_path, use, verdict, code):
    (path := tmp_path / "sites.py").write_text(SPEC.format(name="New York"), encoding="utf-8")
    run = quorate("check", path, "--property", "alone", "--const", f"use={use}")
    assert (run.returncode, verdict in run.stdout) == (code, True)
