"""The symbolic execution of one method: its variables, its path, and when it is disabled or fails.

Both arms of a branch are run and their results merged. A mutable object that has a name is
handled through a `Reference`, so a change made through one name is seen through the others. No
object is ever in two places of the state.
"""

import enum
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial

from quorate.spec.compiler import logic, values
from quorate.spec.compiler.logic import Variables
from quorate.spec.compiler.source import NotCompiled
from quorate.spec.compiler.values import (
    NONE,
    NOTHING,
    Atom,
    Case,
    Container,
    Known,
    ListValue,
    Mistake,
    Product,
    Refusal,
    Value,
    branches,
    merge,
)
from quorate.spec.types import EnumType, IntType, Type, field_names, parts
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import FALSE, TRUE, Term, and_, not_, or_


@dataclass(eq=False)
class Root:
    """An attribute, which has a `type`; a local variable; or a set or dict that has been made in
    this step, a `temporary`. A root that has its `value` here never changes. A root that a slice
    has `omitted` can be neither read nor written."""

    name: str
    type: Type | None = None
    is_constant: bool = False
    temporary: bool = False
    value: Value | None = None
    omitted: NotCompiled | None = None


@dataclass(frozen=True, eq=False)
class Reference(Value):
    """The mutable object that was at these keys of the root. `since` has, for the root and each
    key, how many objects had been replaced when it was looked up."""

    root: Root
    keys: tuple[Value, ...]
    since: tuple[int, ...]


@dataclass(frozen=True)
class Field:
    """The field of a mutable record. As a `Known`, it is among the keys of a reference."""

    name: str


def field_in(key: Value) -> Field | None:
    return key.value if isinstance(key, Known) and isinstance(key.value, Field) else None


class Change(enum.Enum):
    ASSIGN = enum.auto()
    DELETE = enum.auto()
    ADD = enum.auto()
    REMOVE = enum.auto()
    KEEP = enum.auto()
    INCREMENT = enum.auto()
    REFILL = enum.auto()
    """A list gets other items, and stays the same object."""


REPLACING = (Change.ASSIGN, Change.DELETE)


@dataclass(frozen=True)
class Read:
    """An item of a set counts as a key. A read of `presence` asks only whether the key is there."""

    root: Root
    keys: tuple[Value, ...]
    presence: bool = False


@dataclass(frozen=True)
class Write:
    """A change for all values of the `variables` that satisfy the `condition`."""

    root: Root
    keys: tuple[Value, ...]
    change: Change
    operand: Value = NONE
    variables: Variables = ()
    condition: Term = TRUE
    appended: Value | None = None
    """The new item, if the change is a call of `append`."""


@dataclass(frozen=True)
class _Move:
    """A temporary was stored in `target`, which had had so many `writes` by then."""

    path: Term
    target: Root | None
    writes: int


@dataclass(frozen=True)
class Paths:
    """The ways through a method, for tests to cover. The variables of loops are free in them."""

    branches: list[Term]
    exits: list[tuple[Term, ...]]
    """For each `require` or error, the conditions on which the call ends there."""


class Execution:
    """The state of a method's symbolic execution. `guards` hold if the method runs to its end. One
    of the `errors` holds if it raises. The name of each constant that the method reads is added to
    `constants_read`."""

    def __init__(
        self,
        store: dict[Root, Value],
        may_change_state: bool,
        constants_read: set[str] | None = None,
    ) -> None:
        self._constants_read = set() if constants_read is None else constants_read
        self.store = store
        self.may_change_state = may_change_state
        self.path = TRUE
        self.paths = Paths([], [])
        self.facts: frozenset[Term] = frozenset()
        self.guards: list[Term] = []
        self.errors: list[Term] = []
        self.log: list[Read | Write] = []
        self.requires = 0
        self.method = ""
        self.choices = 0
        self.picks: list[fo.Symbol] = []
        """The hidden inputs that decide the results of `q.choose`."""
        self.is_order_free = True
        """Whether CPython has the same result in every order of its sets and dicts.

        The formulas cover all orders, so only a hidden input or an error within a loop can stand
        for a difference between two orders. Both count as one unless their construct is marked.
        """
        self._loop_variables: Variables = ()
        self._replaced: list[tuple[Write, Value]] = []
        self._moves: dict[Root, list[_Move]] = {}
        self._writes: Counter[Root] = Counter()
        self._outside_loop: frozenset[Root] = frozenset()

    # The path

    @property
    def is_in_loop(self) -> bool:
        return bool(self._loop_variables)

    def simplified(self, condition: Term) -> Term:
        return logic.given(condition, self.facts)

    def assume(self, condition: Term) -> None:
        """Assumes the condition until the end of the enclosing branch."""
        self.path = and_(self.path, condition)
        self.facts = self.facts.union(logic.consequences(condition))

    def require(self, condition: Term) -> None:
        self.requires += 1
        self._guard(self.simplified(condition))

    def new_pick(self, domain: fo.Domain) -> Term:
        return self._hidden_function((), domain)()

    def _hidden_function(
        self, arguments: Sequence[fo.Domain], domain: fo.Domain
    ) -> Callable[..., Term]:
        """Add a hidden input. Inside unordered loops, it has a value for each iteration."""
        self.is_order_free = False
        keys = (*(variable.domain for variable in self._loop_variables), *arguments)
        self.picks.append(fo.Symbol(f"{self.method}.pick {len(self.picks) + 1}", keys, domain))
        return partial(self.picks[-1], *self._loop_variables)

    @contextmanager
    def order_free_inputs(self) -> Iterator[None]:
        """Mark the hidden inputs of a block as unrelated to the order of a set."""
        was_order_free = self.is_order_free
        yield
        self.is_order_free = was_order_free

    def without_gaps(self, items: Container) -> ListValue:
        """Give positions to the items of a filtered list.

        Hidden inputs map the new positions to the old ones and back. Exactly one such mapping
        satisfies the guard, and a solver can use it more easily than a count of earlier items.
        """
        if not (items.span and self.may_change_state):
            raise Refusal(_NO_POSITIONS)
        case = items.cases[0].substituted({})
        (old,), new, later = case.variables, fo.fresh(fo.POSITIONS), fo.fresh(fo.POSITIONS)
        with self.order_free_inputs():
            length = self.new_pick(fo.POSITIONS)
            origin = self._hidden_function([fo.POSITIONS], old.domain)
            rank = self._hidden_function([old.domain], fo.POSITIONS)
        kept = case.substituted({old: origin(new)})
        has_origin = and_(kept.condition, fo.equal(rank(origin(new)), new))
        has_rank = and_(fo.less(rank(old), length), fo.equal(origin(rank(old)), old))
        is_pair = and_(fo.less(new, later), fo.less(later, length))
        ascends = fo.implies(is_pair, fo.less(origin(new), origin(later)))
        is_mapping = and_(
            not_(fo.less(items.span.length, length)),
            logic.forall((new,), fo.implies(fo.less(new, length), has_origin)),
            logic.forall((old,), fo.implies(case.condition, has_rank)),
            logic.forall((new, later), ascends),
        )
        self.choices += 1
        self.require(is_mapping)
        return values.UnboundedList(list, length, new, immutable(kept.item))

    def fail(self, condition: Term) -> None:
        """Records that Python raises an exception here if the condition holds."""
        condition = self.simplified(condition)
        if condition is not FALSE:
            error = logic.conjunction(*self.guards, self.path, condition)
            self.errors += [error] if error is not FALSE else []
            self._guard(not_(condition))

    def _guard(self, condition: Term) -> None:
        self.paths.exits.append((*self.guards, self.path, not_(condition)))
        self.guards.append(fo.implies(self.path, condition))
        self.facts = self.facts.union(logic.consequences(condition))

    def branch(
        self,
        condition: Term,
        then: Callable[[], Value | None],
        otherwise: Callable[[], Value | None] = lambda: None,
    ) -> Value:
        """An arm that cannot be taken is not compiled."""
        condition = self.simplified(condition)
        if condition in (TRUE, FALSE):
            return (then() if condition is TRUE else otherwise()) or NOTHING
        before, path, facts = self.store, self.path, self.facts
        stores, results = [], []
        for taken, arm in ((condition, then), (not_(condition), otherwise)):
            self.store = dict(before)
            self.assume(taken)
            self.paths.branches.append(self.path)
            results.append(arm() or NOTHING)
            stores.append(self.store)
            self.path, self.facts = path, facts
        first, second = stores
        self.store = second | {
            root: merge(condition, value, second.get(root, value)) for root, value in first.items()
        }
        return merge(condition, *results)

    def each(
        self,
        value: Value,
        accepts: Callable[[Value], object],
        refusal: str,
        use: Callable[[Value], Value | None],
    ) -> Value:
        """Uses whichever option the value is. One that is not accepted, such as None, raises an
        exception in Python; if none is accepted, the spec is refused."""
        accepted, failing = [], []
        for condition, option in values.options(value):
            if accepts(option):
                accepted.append((condition, option))
            else:
                failing.append(condition)
        if failing and not accepted:
            raise Refusal(refusal)
        if failing:
            self.fail(or_(*failing))
        return (self._use_options(accepted, use) if accepted else None) or NOTHING

    def _use_options(
        self, options: Sequence[tuple[Term, Value]], use: Callable[[Value], Value | None]
    ) -> Value | None:
        (condition, option), *rest = options
        if not rest:
            return use(option)
        return self.branch(condition, lambda: use(option), lambda: self._use_options(rest, use))

    @contextmanager
    def for_each(
        self, case: Case, *, is_ascending: bool = False, has_order_free_errors: bool = False
    ) -> Iterator[None]:
        """Runs the block once, for any item of the case. Its guards and errors are then about all
        items. Its changes are undone, but stay in the log. If the case's one variable
        `is_ascending`, a `require` that fails for one item hides the errors of the later ones.

        The block `has_order_free_errors` if Python runs it in a fixed order, or for every item.
        """
        saved = self.store, self.path, self.facts, self._replaced, self._outside_loop
        guards, errors = len(self.guards), len(self.errors)
        self.store, self._replaced = dict(self.store), [*self._replaced]
        self._outside_loop = frozenset(self.store)
        self.assume(case.condition)
        outer, requires, picks = self._loop_variables, self.requires, len(self.picks)
        self._loop_variables += case.variables
        yield
        self._loop_variables = outer
        if self.picks[picks:] or (self.errors[errors:] and not has_order_free_errors):
            self.is_order_free = False
        if is_ascending and self.requires > requires:
            reached = logic.never_before(case.variables[0], not_(and_(*self.guards[guards:])))
            self.errors[errors:] = [and_(reached, error) for error in self.errors[errors:]]
        self.guards[guards:] = [logic.forall(case.variables, g) for g in self.guards[guards:]]
        self.errors[errors:] = [logic.exists(case.variables, e) for e in self.errors[errors:]]
        self.store, self.path, self.facts, self._replaced, self._outside_loop = saved

    @contextmanager
    def trial(self) -> Iterator[None]:
        """Forget the guards and errors of a block that will be run again."""
        guards, errors = len(self.guards), len(self.errors)
        yield
        del self.guards[guards:], self.errors[errors:]

    @contextmanager
    def appending(self, item: Value) -> Iterator[None]:
        """Log the block as a call of `append`, which does not reveal what the list holds."""
        logged = len(self.log)
        yield
        writes = (access for access in self.log[logged:] if isinstance(access, Write))
        self.log[logged:] = [replace(write, appended=item) for write in writes]

    # Reading

    def target_of(self, write: Write) -> Reference:
        """Return a reference to the object that a write would change now."""
        return Reference(write.root, write.keys, (len(self._replaced),) * (len(write.keys) + 1))

    def read(self, root: Root) -> Value:
        if root.omitted:
            raise root.omitted
        if root.is_constant:
            self._constants_read.add(root.name)
        value = root.value or self.store[root]
        return self._named(value, Reference(root, (), (len(self._replaced),)))

    def item(self, dictionary: Value, key: Value) -> tuple[Term, Value]:
        """Whether a dict, or a reference to one, has the key; and its value if so."""
        content = self.peek(dictionary)
        assert isinstance(content, Container)
        present, value = values.lookup(content, key)
        return present, self._part_of(dictionary, key, value)

    def field(self, record: Value, name: str) -> Value:
        """Return the field of a record, or of a reference to one."""
        key = Known(Field(name))
        return self._part_of(record, key, _at(self.peek(record), [key]))

    def _part_of(self, owner: Value, key: Value, value: Value) -> Value:
        if not isinstance(owner, Reference):
            return value
        keys, since = (*owner.keys, key), (*owner.since, len(self._replaced))
        return self._named(value, Reference(owner.root, keys, since))

    def _named(self, value: Value, reference: Reference) -> Value:
        """The value at a place, with the reference in place of a set or a dict."""
        is_mutable = [values.is_mutable(part) for _, part in branches(value)]
        self.log.append(Read(reference.root, reference.keys, any(is_mutable) and all(is_mutable)))
        if not any(is_mutable):
            return value
        return values.choice(
            (condition, reference if values.is_mutable(part) else part)
            for condition, part in branches(value)
        )

    def content_of(self, root: Root) -> Value:
        if not root.value and root not in self.store:  # `for_each` has discarded a temporary.
            raise Refusal("a new mutable object cannot be selected in this way; use an if")
        return root.value or self.store[root]

    def check_current(self, root: Root) -> None:
        """Refuse a temporary that may have been changed through the place where it was stored."""
        for move in self._moves_of(root):
            if not move.target or self._writes[move.target] != move.writes:
                raise Refusal(_STORED)
            self.log.append(Read(move.target, ()))

    def is_in_state(self, root: Root) -> bool:
        """Whether the root is an attribute, or a temporary that may have been stored in one."""
        return bool(root.type or self._moves_of(root))

    def peek(self, value: Value) -> Value:
        """What a reference refers to, without a note in the log."""
        if not isinstance(value, Reference):
            return value
        self.check_current(value.root)
        content = _at(self.content_of(value.root), value.keys)
        for condition, old in reversed([*self._replacements(value)]):
            content = merge(condition, _at(old, value.keys), content)
        if any(values.is_a(part, list) for _, part in branches(content)) and not value.keys:
            cases = (k.only_if(c) for c, part in branches(content) for k in _cases_of(part))
            return values.container(list, cases, span=getattr(content, "span", None))
        found = values.choice(pair for pair in branches(content) if values.is_mutable(pair[1]))
        if isinstance(found, Container | ListValue | Product):
            return found
        if found is not NOTHING:
            raise Refusal(
                "this object may have different types; use a separate attribute for each type"
            )
        return Container(dict, ())

    def load(self, value: Value, *item: Value) -> Value:
        """What a reference refers to. With an `item`, only that one will be looked at."""
        if isinstance(value, Reference):
            self.log.append(Read(value.root, value.keys + item))
        return self.peek(value)

    def _replacements(self, reference: Reference) -> Iterator[tuple[Term, Value]]:
        """Yields each condition under which the object was replaced, and the root before that."""
        for time, (write, old) in enumerate(self._replaced):
            depth = len(write.keys)
            if write.root is reference.root and depth <= len(reference.keys):
                if time < reference.since[depth]:
                    continue
                same = and_(write.condition, *map(values.equal, write.keys, reference.keys))
                condition = self.simplified(logic.exists(write.variables, same))
                if condition is not FALSE:
                    yield condition, old

    def _moves_of(self, root: Root) -> list[_Move]:
        return [m for m in self._moves.get(root, ()) if self.simplified(m.path) is not FALSE]

    # Writing

    def named(self, value: Value) -> Value:
        """The value for a local variable: each new set or dict in it becomes a temporary."""
        if values.is_a(value, Iterator) or isinstance(value, values.Combinations):
            raise Refusal("an iterator can be used only once; write a list or a set instead")
        if values.is_object(value) or isinstance(value, values.NewList):
            root = Root("a local collection", temporary=True)
            self.store[root] = value
            return Reference(root, (), (len(self._replaced),))
        return _mapped(value, self.named)

    def stored(self, value: Value, target: Root | None) -> Value:
        """The value for an attribute or a dict. A temporary in it must not be changed any more."""
        if isinstance(value, Reference):
            if value.keys or not value.root.temporary or value.root in self._outside_loop:
                raise self._refusal_of_alias(value)
            if self._moves_of(value.root):
                raise self._refusal_of_alias(value)
            content = self.load(value)
            if isinstance(content, Container) and content.cls is list:
                content = self.without_gaps(content)
            target = target if target and target.type else None
            move = _Move(self.path, target, self._writes[target] + 1 if target else 0)
            self._moves.setdefault(value.root, []).append(move)
            return content
        if values.is_object(value):
            return value
        if isinstance(value, values.Choice):
            return values.choice(
                (c, self._stored_if(c, part, target)) for c, part in value.branches
            )
        if isinstance(value, values.NewList):
            return self.without_gaps(value)
        if values.is_a(value, list) and target and target.type:
            raise Refusal(
                "this sequence cannot be stored as it is; store list(...) of a range or a "
                "constant, one comprehension over a list, or a set"
            )
        return immutable(value)

    def _stored_if(self, condition: Term, option: Value, target: Root | None) -> Value:
        """A filtered list may have no valid positions outside the branch that built it."""
        if not values.is_a(self.peek(option), list):
            return self.stored(option, target)
        return self.branch(condition, partial(self.stored, option, target))

    def _refusal_of_alias(self, reference: Reference) -> Refusal:
        content = _at(self.content_of(reference.root), reference.keys)
        is_record = any(fields(part) for _, part in branches(content))
        return Refusal(_RECORD_ALIAS if is_record else _ALIAS)

    def is_collecting(self, target: Value) -> bool:
        """Whether the target is a local list that is filled in the unknown order of a loop."""
        if not (isinstance(target, Reference) and target.root.temporary and not target.keys):
            return False
        content = self.peek(target)
        is_list = isinstance(content, ListValue) and content.cls is list
        return values.is_a(content, list) or (is_list and target.root in self._outside_loop)

    def change(self, reference: Value, change: Change, operand: Value, *key: Value) -> None:
        """Changes a set or a dict in place."""
        self.write(self.change_of(reference, change, operand, *key))

    def change_of(self, reference: Value, change: Change, operand: Value, *key: Value) -> Write:
        reference = self.named(reference)
        assert isinstance(reference, Reference)
        if self._moves_of(reference.root):
            raise Refusal(_STORED)
        if any(self._replacements(reference)):
            raise Refusal("this collection may have been replaced since; look it up again here")
        return Write(reference.root, reference.keys + key, change, operand)

    def write(self, write: Write) -> None:
        root = write.root
        if root.omitted:
            raise root.omitted
        if root.is_constant:
            raise Mistake(f"{root.name} is a constant; change a copy, or make it a plain attribute")
        if root.type:
            if not self.may_change_state:
                raise Mistake(f"a property cannot change {root.name}; work on a local copy")
            written = (write.operand, *write.keys)
            values.check_labels(Product(tuple, written), labels_in(root.type))
        self.log.append(replace(write, condition=and_(self.path, write.condition)))
        self._writes[root] += 1
        old = self.content_of(root)
        fresh = Case(write.variables, write.condition, Product(tuple, write.keys), write.operand)
        fresh = fresh.substituted({})
        keys = fresh.item.items if isinstance(fresh.item, Product) else ()
        write = Write(root, keys, write.change, fresh.value, fresh.variables, fresh.condition)
        self.store[root] = _changed(old, write)
        if write.change in REPLACING and (root.type or root.temporary):
            self._replaced.append((replace(write, condition=and_(self.path, write.condition)), old))


_ALIAS = (
    "this would put one mutable object in two places; store a copy, as in set(items) or "
    "{key: set(items) for key, items in table.items()}"
)
_RECORD_ALIAS = (
    "this may put one mutable record in two places; store dataclasses.replace(record), with a copy "
    "of each collection in it"
)
_NO_POSITIONS = (
    "the positions of these items are not tracked; use a set, min, max, all or any, or build the "
    "list in an action, with one comprehension over another list"
)
_STORED = "this collection has been stored elsewhere; use it there, or store a copy of it"


def labels_in(type_: Type) -> list[object]:
    return [label for part in parts(type_) if isinstance(part, EnumType) for label in part.values]


def immutable(value: Value) -> Value:
    """The value, for an item of a set or a list, a key, or a field of a record."""
    for part in values.parts(value):
        if isinstance(part, Reference) or values.is_object(part):
            raise Refusal(
                "a mutable object cannot be kept here; use frozenset, tuple or frozen=True, or "
                "collect the keys of the objects"
            )
        is_data = isinstance(part, Atom | Known | Product | ListValue | values.Choice)
        if not (is_data or values.is_a(part, frozenset)):
            raise Refusal("this cannot be stored; make it a set, as in frozenset(...)")
    return value


def _mapped(value: Value, function: Callable[[Value], Value]) -> Value:
    """Applies the function to the items of a tuple or the branches of a choice."""
    if isinstance(value, Product):
        items = tuple(map(function, value.items))
        return value if items == value.items else Product(value.cls, items)
    if isinstance(value, values.Choice):
        return values.Choice(tuple((c, function(part)) for c, part in value.branches))
    return value


def _at(value: Value, keys: Sequence[Value]) -> Value:
    for key in keys:
        value = values.choice((c, _item(part, key)) for c, part in branches(value))
    return value


def _item(option: Value, key: Value) -> Value:
    if field := field_in(key):
        return fields(option).get(field.name, NOTHING)
    if isinstance(option, Container) and option.cls is dict:
        return values.lookup(option, key)[1]
    return NOTHING


def fields(option: Value) -> dict[str, Value]:
    """The fields of a record by name; empty for any other value."""
    if not isinstance(option, Product) or option.cls is tuple:
        return {}
    return dict(zip(field_names(option.cls), option.items, strict=True))


def _cases_of(items: Value) -> tuple[Case, ...]:
    collection = values.as_container(items) if isinstance(items, ListValue) else items
    assert isinstance(collection, Container)
    return collection.cases


def _changed(old: Value, write: Write) -> Value:
    variables, condition, operand = write.variables, write.condition, write.operand
    if condition is FALSE:
        return old
    if write.change is Change.ASSIGN and not write.keys:
        return merge(logic.exists(variables, condition), operand, old)
    if isinstance(old, values.Choice):
        return _mapped(old, lambda part: _changed(part, write))
    if write.keys and (field := field_in(write.keys[0])):
        return _changed_record(old, field.name, replace(write, keys=write.keys[1:]))
    if write.keys:
        return _changed_dict(old, write) if isinstance(old, Container) and old.cls is dict else old
    match old, write.change, operand:
        case Atom(term, IntType()), Change.INCREMENT, Atom(step):
            variables, condition, definitions = logic.solved(variables, condition)
            step = fo.substituted(step, definitions)
            if variables:
                condition, step = TRUE, logic.total(variables, condition, step)
            new = values.integer(fo.add(logic.unwrapped(term), step))
            return merge(and_(condition, not_(logic.is_none(term))), new, old)
        case ListValue(cls), Change.REFILL, ListValue() if cls is operand.cls:
            return _overwritten(old, write)
        case Container(cls) | ListValue(cls), Change.ADD, Container(_, more) if cls is operand.cls:
            if operand.span and condition is TRUE and not (variables or _cases_of(old)):
                return operand
            added = (case.substituted({}).only_if(condition) for case in more)
            added = (replace(case, variables=variables + case.variables) for case in added)
            return values.container(cls, (*_cases_of(old), *added))
        case Container(cls), Change.REMOVE | Change.KEEP, Container() if cls is set:

            def stays(item: Value) -> Term:
                listed = values.contains(operand, item)
                goes = listed if write.change is Change.REMOVE else not_(listed)
                return logic.forall(variables, not_(and_(condition, goes)))

            return values.filtered(old, stays)
    return old


def _overwritten(old: Value, write: Write) -> Value:
    variables, condition, definitions = logic.solved(write.variables, write.condition)
    operand = values.substituted(write.operand, definitions)
    if values.mentions(operand, variables):
        raise Refusal("this value would depend on the order of a loop")
    return merge(logic.exists(variables, condition), operand, old)


def _changed_record(old: Value, name: str, write: Write) -> Value:
    items = fields(old)
    if not (isinstance(old, Product) and values.is_object(old) and name in items):
        return old
    is_assigned = write.change is Change.ASSIGN and not write.keys
    items[name] = (_overwritten if is_assigned else _changed)(items[name], write)
    return Product(old.cls, tuple(items.values()))


def _changed_dict(old: Container, write: Write) -> Container:
    key, *deeper = write.keys

    def at(item: Value) -> Term:
        return and_(write.condition, values.equal(item, key))

    if not deeper and write.change is Change.DELETE:
        return values.filtered(old, lambda item: logic.forall(write.variables, not_(at(item))))
    if not deeper and write.change is Change.ASSIGN:
        variables, condition, definitions = logic.solved(write.variables, write.condition)
        key, value = (values.substituted(part, definitions) for part in (key, write.operand))
        return old.with_cases((*old.cases, entry(Case(variables, condition, key, value))))
    cases = [case.apart_from(write.condition, write.operand, *write.keys) for case in old.cases]
    inner = (replace(write, keys=tuple(deeper), condition=at(case.item)) for case in cases)
    return old.with_cases(
        replace(case, value=_changed(case.value, change))
        for case, change in zip(cases, inner, strict=True)
    )


def entry(case: Case) -> Case:
    """The case as one of a dict."""
    result = values.determined(case)
    if values.mentions(case.value, set(case.variables) - set(result.variables)):
        raise Refusal(
            "two values may get the same key, so the result depends on their order; loop over "
            "the keys"
        )
    return result
