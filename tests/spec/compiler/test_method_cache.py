"""Compiling with the cache of methods gives exactly the result of compiling without it."""

import random
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

import quorate as q
from quorate.checker.selection import Selection
from quorate.errors import InputError
from quorate.spec import types
from quorate.spec.compiler import cache as method_cache, compile_spec
from quorate.spec.instance import MISSING, SpecInstance
from tests.sweeping import one_in

pytestmark = pytest.mark.slow

FAMILIES = Path(q.__file__).parent / "families"
EXAMPLES = [
    "etcd-three-zones",
    "corosync-qdevice.conf",
    "pacemaker-drbd.crm",
    "patroni-synchronous",
    "proxmox-ceph",
    "sentinel-three-hosts",
]


def uncached(instance, without=()):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(method_cache, "_shared_table", method_cache._shared_table.__wrapped__)
        return compile_spec(instance, without)


def outcome(compile_, instance, without=()):
    try:
        spec = compile_(instance, without)
    except InputError as error:
        return str(error)
    return spec, spec._compiler.spelt, [*spec._compiler.parameters]


def assert_same(instance, without=()):
    # Terms are interned, so equal specs have identical formulas. Printing them would take minutes.
    is_same = outcome(compile_spec, instance, without) == outcome(uncached, instance, without)
    assert is_same, instance


@cache
def instances_of(example):
    loaded = q.load(next(FAMILIES.glob(f"*/examples/{example}")))
    models = (query.model() for query in Selection(loaded.family, loaded.config).queries())
    return [*dict.fromkeys(model.instance for model in models if hasattr(model, "instance"))]


def random_value(rng, type_, members):
    match type_:
        case types.DictType(key, item):
            return {k: random_value(rng, item, members) for k in types.values_of(key, members)}
        case types.SetType(item):
            return {value for value in types.values_of(item, members) if rng.random() < 0.6}
        case types.IntType(None, None):
            return rng.randint(1, 4)
    return rng.choice([*types.values_of(type_, members)])


def shared_actions(first, second):
    pairs = zip(first.system.actions, second.system.actions, strict=True)
    return {one.name for one, other in pairs if one is other}


@pytest.mark.parametrize("example", one_in(len(EXAMPLES), EXAMPLES))
def test_generated_configurations_compile_the_same_with_the_cache(example):
    rng, instances, hits, changes = random.Random(0), instances_of(example), 0, 0
    for instance in instances:
        assert_same(instance)
    for instance in rng.choices(instances, k=8):
        original = compile_spec(instance)
        constants = [a for a in instance.attributes if a.is_constant and a.start is not MISSING]
        changed = rng.choices(constants, k=2)
        values = {a.name: random_value(rng, a.type, instance.members) for a in changed}
        variant = replace(instance, constants={**instance.constants, **values})
        assert_same(variant)
        if not isinstance(result := outcome(compile_spec, variant), str):
            hits += len(shared_actions(original, result[0]))
            changes += original.system != result[0].system
    assert hits
    assert changes


class Node(q.Sort):
    pass


class Lamps(q.Spec):
    limit: q.Const[int] = 1
    spare: q.Const[set[Node]] = set()
    is_locked: q.Const[bool] = False
    forgets: q.Const[bool] = False
    lit: dict[Node, bool] = q.each(False)

    def has_room(self):
        return sum(self.lit.values()) < self.limit

    @q.action
    def light(self, node: Node):
        q.require(self.has_room())
        q.require(len(Node) > 2)
        self.lit[node] = True

    @q.action
    def clear(self, node: Node):
        if self.is_locked:
            q.require(node in self.spare)
        self.lit[node] = False
        if self.forgets:
            del self.lit[node]

    @q.always
    def within_limit(self):
        return sum(self.lit.values()) <= self.limit


@pytest.fixture
def built_in(monkeypatch):
    """Lets `Lamps` pass for one of quorate's own specs."""
    monkeypatch.setattr(Lamps, "__module__", "quorate.spec")
    method_cache._shared_table.cache_clear()


@pytest.mark.usefixtures("built_in")
def test_only_methods_that_read_a_changed_constant_are_compiled_again():
    first, second = (compile_spec(SpecInstance(Lamps, {}, {"limit": n})) for n in (1, 2))
    assert shared_actions(first, second) == {"clear"}


@pytest.mark.usefixtures("built_in")
def test_a_member_counts_by_its_place_and_not_by_its_name():
    first, renamed, swapped = (
        compile_spec(SpecInstance(Lamps, {"Node": nodes}, {"spare": {spare}, "is_locked": True}))
        for nodes, spare in ((["a", "b"], "a"), (["x", "y"], "x"), (["b", "a"], "a"))
    )
    assert shared_actions(first, renamed) == {"light", "clear"}
    assert shared_actions(first, swapped) == {"light"}


@pytest.mark.usefixtures("built_in")
def test_sizes_named_members_missing_keys_and_dropped_guards_are_told_apart():
    rng = random.Random(0)
    options = {
        "limit": (1, 2),
        "spare": (set(), {"node1"}, {"node2"}),
        "is_locked": (False, True),
        "forgets": (False, True),
    }
    guards = uncached(SpecInstance(Lamps)).requirements
    for _ in range(20):
        constants = {name: rng.choice(values) for name, values in options.items()}
        instance = SpecInstance(Lamps, {"Node": rng.choice((2, 3))}, constants)
        assert_same(instance, guards[: rng.randrange(2)])


@pytest.mark.usefixtures("built_in")
def test_old_variants_and_tables_are_dropped():
    first = compile_spec(SpecInstance(Lamps))
    for extra in range(method_cache.MOST_VARIANTS):
        compile_spec(SpecInstance(Lamps, {}, {"limit": 2 + extra}))
    assert shared_actions(first, compile_spec(SpecInstance(Lamps))) == {"clear"}
    for extra in range(method_cache.MOST_TABLES):
        compile_spec(SpecInstance(Lamps, {"Node": 4 + extra}))
    assert not shared_actions(first, compile_spec(SpecInstance(Lamps)))


def test_a_change_to_a_users_class_is_noticed(monkeypatch):
    def never(_self):
        return False

    before = compile_spec(SpecInstance(Lamps))
    monkeypatch.setattr(Lamps, "has_room", never)
    after = compile_spec(SpecInstance(Lamps))
    assert after.system.actions[0].guard is not before.system.actions[0].guard
