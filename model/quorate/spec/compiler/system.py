"""Puts the first-order system of a spec together from its attributes and methods."""

import ast
import functools
import inspect
import textwrap
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.errors import InputError, Place
from quorate.spec import language, types
from quorate.spec.compiler import cache, layout, library, logic, type_rules, values
from quorate.spec.compiler.constants import Constants, NewString
from quorate.spec.compiler.execution import Execution, Paths, Root
from quorate.spec.compiler.expressions import SpecObject, Unroll
from quorate.spec.compiler.layout import IsTotal, Layout, Position, Tables
from quorate.spec.compiler.process_state import ProcessLayout, ProcessState, ProcessType
from quorate.spec.compiler.processes import ProcessStatements
from quorate.spec.compiler.source import NotCompiled, check_class
from quorate.spec.compiler.statements import Statements
from quorate.spec.compiler.values import Mistake, Product, Refusal, Value
from quorate.spec.instance import (
    MISSING,
    Attribute,
    Late,
    Method,
    SpecInstance,
    place_of,
    place_of_member,
)
from quorate.spec.interpreter import Arguments, Interpreter, SpecState
from quorate.spec.language import OrderedSort, Role
from quorate.spec.network import channels_are_in_use, is_ordered
from quorate.spec.processes import LOCALS, PC
from quorate.spec.reading import required_in
from quorate.spec.types import EnumType, RecordType, SortType, TupleType, Type
from quorate.spec.values import spelling
from quorate.system.actions import ActionKind
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import (
    FALSE,
    TRUE,
    Domain,
    FirstOrderSystem,
    Interpretation,
    Invariant,
    Scalar,
    StepInvariant,
    Symbol,
    Term,
    Transition,
    and_,
    not_,
    or_,
)


@dataclass(frozen=True)
class Reachable:
    """A closed formula that holds in some reachable state."""

    name: str
    formula: Term


@dataclass(frozen=True)
class Response:
    """A `leads_to` property. It is about every value of the `parameters` that is `admissible`."""

    name: str
    parameters: tuple[Symbol, ...]
    admissible: Term
    trigger: Term
    goal: Term
    only_at_start: bool = False
    """Whether the trigger counts only in an initial state, as for `eventually`."""


_RESPONSES = (Role.LEADS_TO, Role.EVENTUALLY)
type Property = Invariant | StepInvariant | Reachable | Response


@dataclass(frozen=True)
class ErrorCheck:
    """The system with one more variable, `failed`. An action that raises an exception or leaves a
    type sets it and changes nothing else; if `init` does, it is set at the start. A step for which
    an `each_step` property raises one is taken, and sets it too. The `invariant` says that it is
    not set, and that no other property raises an exception.

    `all`, `any` and loops over sorts, sets and dicts count as raising one if they do so for some
    order of the items.

    An extended compilation leaves the actions as they are, which keeps their proofs small. Instead,
    a copy of each action, whose name ends in `RAISES`, sets the variable.
    """

    system: FirstOrderSystem
    invariant: Invariant
    failed: Symbol


@dataclass(frozen=True)
class Requirement:
    """A call of `require`, or one part of an `and` in it: where it is, its condition as written,
    and the actions that reach it."""

    place: Place
    text: str
    actions: tuple[str, ...]


@dataclass(frozen=True)
class CompiledSpec:
    """A spec compiled to a first-order system. `properties` includes lemmas and is keyed by method
    name; a property does not hold where it raises an exception. `errors` is None if the text shows
    that there can be none.

    If the system `names_members`, it is only about the sizes of the `instance` and has no symmetry.
    Member 0 as the default of OR_ELSE names no member: nothing depends on which one it is.
    `spellings` has the Python for each variable, with `{0}`, `{1}`, ... for its arguments.
    The symbols of a parameter `node` of a method `join` are named `join.node`, or begin so.

    A method that no safety proof needs, such as a liveness property, may be `uncompiled`. It is
    then missing from `properties`, and `errors` says nothing about it.
    """

    instance: SpecInstance
    system: FirstOrderSystem
    properties: Mapping[str, Property]
    errors: ErrorCheck | None
    names_members: bool
    spellings: Mapping[Symbol, str]
    requirements: tuple[Requirement, ...]
    _compiler: Compiler = field(repr=False, compare=False)
    conditions: Mapping[str, Term]
    """The formula of each constraint and `eventually_always` property, by method name."""

    @property
    def uncompiled(self) -> Mapping[str, NotCompiled]:
        """The reason why each method was left out, by the method's name."""
        return self._compiler.uncompiled

    @property
    def order_free(self) -> list[str]:
        """The methods whose compiled code has the same result in every order of sets and dicts."""
        return [name for name, is_order_free in self._compiler.order_free.items() if is_order_free]

    @property
    def has_suspected_errors(self) -> bool:
        """Whether a step may be missing because of an error that an early exit can skip."""
        return self._compiler.constants.has_suspected_errors

    @property
    def lacks_guards(self) -> bool:
        """Whether some requirements were left out on purpose."""
        return bool(self._compiler.without)

    @property
    def paths(self) -> Mapping[str, Paths]:
        return self._compiler.paths

    def step_branches(self, action: Transition) -> Iterator[Term]:
        """Yield the condition for each branch that an `each_step` takes after this action."""
        updates = {
            replace(old, name=_AFTER + old.name): action.updates.get(old, _identity(old))
            for old in self.spellings
        }
        for method in self.instance.with_role(Role.EACH_STEP):
            for branch in (
                self.paths[method.name].branches if method.name in self.properties else ()
            ):
                yield fo.substituted(branch, {}, updates)

    @property
    def init_guard(self) -> tuple[Term, Mapping[str, Layout]]:
        """What `init` requires, and the layouts of the attributes and parameters that it reads."""
        return self._compiler.init_guard

    @property
    def init_results(self) -> Sequence[Term]:
        """The initial value of each symbol, over the same inputs as the `init_guard`."""
        return self._compiler.init_results

    @property
    def layouts(self) -> Mapping[str, Layout]:
        """The layout of each attribute that has symbols."""
        return self._compiler.layouts

    def parameter_layouts(self, method: str) -> Mapping[str, Layout]:
        return self._compiler.parameters.get(method, {})

    def compiled_type(self, declared: Type) -> Type:
        """Return the type as the layouts see it, in which `str` has only the spec's strings."""
        return self._compiler.constants.finite(declared)

    def parameter_symbols(self, action: str, parameters: Sequence[str]) -> list[Symbol]:
        """Return the symbols that encode these parameters of an action."""
        layouts = self._compiler.parameters[action]
        return [symbol for name in parameters for symbol in layouts[name].spellings()]

    def encode(self, state: SpecState) -> Interpretation:
        pairs = {n + PC: (state[n + PC], state[n + LOCALS]) for n in self._compiler.processes}
        return self._encoded(self._compiler.layouts, {**state, **pairs})

    def decode(self, interpretation: Interpretation) -> SpecState:
        state = self._decoded(self._compiler.layouts, interpretation)
        for name in self._compiler.processes:
            state[name + PC], state[name + LOCALS] = state[name + PC]
        start = Interpreter(self.instance).start
        return {
            a.name: state[a.name] if a.name in state else start(a) for a in self.instance.attributes
        }

    @property
    def choosing(self) -> Collection[str]:
        """The names of the methods that call `q.choose`."""
        return self._compiler.choosing

    def encode_arguments(self, method: str, arguments: Arguments) -> Interpretation:
        return self._encoded(self._compiler.parameters[method], arguments)

    def decode_arguments(self, method: str, interpretation: Interpretation) -> Arguments:
        return self._decoded(self._compiler.parameters[method], interpretation)

    def _encoded(self, layouts: Mapping[str, Layout], named: Mapping[str, Any]) -> Interpretation:
        tables: Tables = {symbol: {} for symbol in _symbols(layouts)}
        for name, part in layouts.items():
            part.encode(named[name], (), tables, self.instance.members)
        return tables

    def _decoded(self, layouts: Mapping[str, Layout], tables: Interpretation) -> dict[str, Any]:
        return {
            name: part.decode((), tables, self.instance.members) for name, part in layouts.items()
        }

    def spell(self, value: Scalar, domain: Domain) -> str:
        """A literal as Python."""
        inner = domain.inner if isinstance(domain, fo.Maybe) else domain
        return self._compiler.spelt.get((inner, value), repr(value))

    def compile_lemma(self, source: str) -> Invariant:
        """The text of one method, with the names of the spec's module."""
        return self._compiler.lemma(textwrap.dedent(source))


def compile_spec(instance: SpecInstance, without: Collection[Requirement] = ()) -> CompiledSpec:
    """Leaves out the requirements `without`. Raises `InputError` for what it cannot compile."""
    return compile_with(functools.partial(Compiler, instance), without)


def compile_with(
    new_compiler: Callable[[set[Place], Sequence[str]], Compiler],
    without: Collection[Requirement],
) -> CompiledSpec:
    places, strings = {requirement.place for requirement in without}, list[str]()
    while True:
        try:
            return _settled(new_compiler(places, strings))
        except NewString as new:
            strings += new.args


def _settled(compiler: Compiler) -> CompiledSpec:
    while True:
        # Dicts are taken to have every key, and loops to be independent, until that proves wrong.
        try:
            partial = set(compiler.partial)
            compiled = compiler.compiled()
            if compiler.partial == partial:
                return compiled
        except Unroll as unroll:
            compiler.unrolled.add(unroll.loop)


OPTIONAL = (*language.LIVENESS, Role.SOMETIMES, Role.END)
"""The roles of the methods that no safety proof needs."""
FAILED = Symbol("has-failed", (), fo.Truth())
RAISES = " raises"
_BEFORE, _AFTER = "before init.", "after the step."
"""Prefixes for symbols that do not appear in the result."""


@contextmanager
def _refusing(owner: Any, key: str = "") -> Iterator[None]:
    place = functools.partial(place_of_member if inspect.isclass(owner) else place_of, owner, key)
    try:
        yield
    except Refusal as refusal:
        raise refusal.at(place()) from None
    except types.UnsupportedType as refusal:
        raise NotCompiled(str(refusal), place()) from None
    except RecursionError:
        reason = "its formulas are nested too deeply; shorten its loops or split it"
        raise NotCompiled(reason, place()) from None


def _is_from_spec(method: Method, parameter: str, type_: Type) -> bool:
    """Whether a parameter with strings is required to be within an attribute or a constant."""
    has_text = any(map(types.is_text, types.parts(type_)))
    return has_text and any(own.parameter == parameter for own in required_in(method.function))


def _symbols(layouts: Mapping[str, Layout]) -> dict[Symbol, str]:
    return {symbol: text for part in layouts.values() for symbol, text in part.spellings().items()}


def _is_canonical(layouts: Mapping[str, Layout]) -> Term:
    return and_(*(part.is_canonical((), TRUE) for part in layouts.values()))


def _identity(symbol: Symbol) -> Term:
    return symbol(*symbol.parameters)


def _copies(layouts: Mapping[str, Layout]) -> dict[Term, Term]:
    """What each symbol looks like when its value is written again, and the same in short."""
    written = (part.write(part.read(()), TRUE, set()).items() for part in layouts.values())
    return {term: _identity(symbol) for terms in written for symbol, term in terms}


class Compiler:
    is_extended = False
    """As for `Constants`."""

    def __init__(self, instance: SpecInstance, without: set[Place], strings: Sequence[str]) -> None:
        self.instance = instance
        self.without = without
        self.partial: set[str] = set()
        self.unrolled: set[ast.For] = set()
        self.choosing: set[str] = set()
        self.order_free: dict[str, bool] = {}
        self.spelt: dict[tuple[Domain, Scalar], str] = {}
        """The Python for each label, unless its type has only strings."""
        self.constants = Constants(instance, strings, is_extended=self.is_extended)
        self.starts: dict[str, Value] = {}
        self.roots: dict[str, Root] = {}
        self.layouts: dict[str, Layout] = {}
        self.parameters: dict[str, dict[str, Layout]] = {}
        self.requirements: dict[Place, Requirement] = {}
        self.uncompiled: dict[str, NotCompiled] = {}
        self.paths: dict[str, Paths] = {}
        self.init_guard: tuple[Term, Mapping[str, Layout]] = TRUE, {}
        self.init_results: list[Term] = []
        self._constant_keys: dict[str, Hashable] = {}
        """For each constant with a value, all that its symbolic value depends on."""
        self._constants_read: set[str] = set()
        self._required: list[tuple[Place, str]] = []
        """The requirements that the current method has reached."""
        self._check_spec()
        self.processes = {
            method.name: ProcessType(
                instance.spec, method, lambda t: self._checked(t, is_known=True)
            )
            for method in instance.actions
            if method.is_process
        }
        self.roots |= {name + PC: Root(name + PC) for name in self.processes}
        for attribute in instance.declared:
            self._declare(attribute)

    def _check_spec(self) -> None:
        self._check_classes()
        for method in self.instance.methods:
            if method.is_refinement:
                raise self._refusal_of_refinement(method)

    def _check_classes(self) -> None:
        for cls in (self.instance.spec, *self.instance.sorts):
            check_class(cls)
        ordered = {sort.__name__ for sort in self.instance.sorts if issubclass(sort, OrderedSort)}
        for sort in self.instance.sorts:
            if (name := sort.__name__) in ordered and not issubclass(sort, OrderedSort):
                reason = f"two sorts are called {name}, and only one is ordered; rename one"
                raise NotCompiled(reason, place_of(sort))

    @staticmethod
    def _refusal_of_refinement(method: Method) -> NotCompiled:
        reason = (
            "a refinement is not compiled; replace it with the properties of the other spec, or "
            "check it at fixed sizes with --size"
        )
        return NotCompiled(reason, place_of(method.function))

    def _compiling(self, name: str) -> AbstractContextManager[None]:
        """Surround the work on an attribute or a method, which a slice omits if it is refused."""
        return nullcontext()

    def _declare(self, attribute: Attribute) -> None:
        name, start = attribute.name, attribute.start
        with self._compiling(name), _refusing(self.instance.spec, name):
            if name == "network" and is_ordered(self.instance.spec) and not self.is_extended:
                raise Refusal(
                    "an ordered network is not compiled; remove ordered=True if the protocol "
                    "tolerates reordering"
                )
            is_known = start is not MISSING
            has_symbols = not (attribute.is_constant and is_known)
            type_ = self._checked(attribute.type, is_known=is_known, has_symbols=has_symbols)
            if start is not MISSING:
                self.starts[name] = self._start(attribute, type_)
        value = self.starts.get(name) if attribute.is_constant else None
        self.roots[name] = Root(name, type_, attribute.is_constant, value=value)
        if value:
            self._constant_keys[name] = self.constants.key(attribute), self.constants.names_members

    def _start(self, attribute: Attribute, type_: Type) -> Value:
        self.constants.check_start(attribute)
        if not isinstance(late := attribute.start, Late):
            return self.constants.start(attribute)
        value = self._evaluated(ast.parse(late.source, mode="eval").body, dict(late.scope), type_)
        if type_rules.has_type(value, type_) is not TRUE:
            raise Refusal("this initial value is not compiled; assign it in @q.init")
        return value

    def _evaluated(self, start: ast.expr, scope: dict[str, Any], type_: Type) -> Value:
        """A start that loops over a sort."""
        match start, type_:
            case ast.Call(callee, [inner], []), types.DictType(key, item) if (
                eval(ast.unparse(callee), scope) is language.each
            ):
                value = self._evaluated(inner, scope, item)
                shapes = type_rules.shapes(key, self.constants.members)
                return values.container(dict, (replace(case, value=value) for case in shapes))
        text, execution = f"def start():\n    return {ast.unparse(start)}", Execution({}, False)
        own: dict[str, Any] = {}
        exec(compile(text, "<start>", "exec", dont_inherit=True), scope, own)
        statements = Statements(execution, self.constants, set(), set(), {own["start"]: text})
        try:
            value = execution.stored(statements.call(own["start"], [], {}), None)
        except InputError as error:
            raise Refusal(error.reason) from None
        if execution.errors:
            raise Refusal("this initial value may raise an exception; assign it in @q.init")
        return value

    def _checked(self, type_: Type, *, is_known: bool, has_symbols: bool = True) -> Type:
        """The type for the layout. Strings are finitely many only if the value `is_known` to come
        from the spec."""
        type_ = self.constants.finite(type_) if is_known else self.constants.structured(type_)
        for part in types.parts(type_):
            if isinstance(part, types.OtherType):
                raise Refusal(part.reason)
        type_rules.check_type(type_)
        if not self.is_extended:
            type_rules.check_finite(type_, has_symbols=has_symbols)
        for part in types.parts(type_):
            if isinstance(part, RecordType):
                self.constants.check_record(part.record)
            for option in type_rules.alternatives(part):
                if isinstance(option, EnumType) and any(type(v) is not str for v in option.values):
                    for literal, label in values.labelled(option):
                        self.spelt[literal.domain, literal.data] = spelling(label)
                        self.constants.lift(label)
        return type_

    def _state_layouts(self, prefix: str, is_total: IsTotal) -> dict[str, Layout]:
        layouts = {}
        for name, root in self.roots.items():
            if root.type and not root.value:
                with self._compiling(name), _refusing(self.instance.spec, name):
                    at = Position(prefix + name, f"self.{name}", self.constants.members)
                    layouts[name] = layout.layout_of(root.type, at, is_total)
        for name, process in self.processes.items():
            with self._compiling(name), _refusing(process.method.function, name):
                layouts[name + PC] = ProcessLayout(process, prefix, self.constants)
        return layouts

    def _infer_processes(self) -> None:
        """Run the processes until no step reaches a new position or widens a variable's type."""
        while self.processes:
            self.layouts = self._state_layouts("", self._is_total)
            for method in (process.method for process in self.processes.values()):
                with self._compiling(method.name):
                    parameters = self._parameter_layouts(method)
                    arguments = {name: part.read(()) for name, part in parameters.items()}
                    self._run(self._execution(True), method, arguments)
            own = {n: part for n, part in self.layouts.items() if isinstance(part, ProcessLayout)}
            if not any(part.is_outdated for part in own.values()):
                self.starts |= {n: ProcessState(part, is_initial=True) for n, part in own.items()}
                return

    def _is_total(self, name: str) -> bool:
        return name.removeprefix(_AFTER) not in self.partial

    def _parameter_layouts(self, method: Method) -> dict[str, Layout]:
        layouts = self.parameters[method.name] = {}
        for name, type_ in method.parameters:
            with _refusing(method.function, name):
                checked = self._checked(type_, is_known=_is_from_spec(method, name, type_))
                at = Position(f"{method.name}.{name}", name, self.constants.members)
                layouts[name] = layout.layout_of(checked, at, lambda _: False)
        return layouts

    def _execution(self, may_change_state: bool) -> Execution:
        store = {self.roots[name]: part.read(()) for name, part in self.layouts.items()}
        return Execution(store, may_change_state, self._constants_read)

    def _statements(self, execution: Execution, method: Method, text: str | None) -> Statements:
        cls = ProcessStatements if method.is_process or method.label else Statements
        texts = {method.function: text} if text else {}
        return cls(execution, self.constants, self.without, self.unrolled, texts)

    def _run(
        self,
        execution: Execution,
        method: Method,
        arguments: Mapping[str, Value],
        after: Sequence[Value] = (),
        text: str | None = None,
    ) -> list[Term]:
        """Returns the truth of a property, or of the trigger and the goal."""
        execution.method = method.name
        statements = self._statements(execution, method, text)
        with _refusing(method.function, method.name):
            before = dict(execution.store)
            spec = SpecObject(self.roots)
            if isinstance(statements, ProcessStatements):
                result = statements.run(method, spec, arguments)
            else:
                result = statements.call(method.function, [spec, *after], arguments)
            self._add_requirements(method, statements.requirements.items())
            self.paths[method.name] = execution.paths
            is_order_free = execution.is_order_free and not (method.is_process or method.label)
            self.order_free[method.name] = is_order_free and self.order_free.get(method.name, True)
            if execution.choices:
                self.choosing.add(method.name)
            if execution.may_change_state:
                for root, old in before.items():
                    if root.type and execution.store[root] is not old:
                        execution.fail(not_(type_rules.has_type(execution.store[root], root.type)))
                return []
            if result is values.NONE:
                raise Mistake("the property returns nothing; end it with return")
            if method.role is Role.LEADS_TO and isinstance(result, values.Atom):
                raise Mistake("leads_to needs two conditions; write `return trigger, goal`")
            results = library.unpacked(result, 2) if method.role is Role.LEADS_TO else [result]
            if method.role is not Role.LEADS_TO and values.is_a(result, tuple):
                raise Mistake("a tuple is always true; join its parts with `and`")
            is_stored_list = method.role is not Role.LEADS_TO and statements.library.is_list(result)
            if is_stored_list or any(values.is_a(execution.peek(part), list) for part in results):
                raise Mistake("a list is true whatever its items are; write all(...) or any(...)")
            return [statements.truth(part) for part in results]

    def _add_requirements(self, method: Method, required: Collection[tuple[Place, str]]) -> None:
        self._required += required
        for place, condition in required:
            known = self.requirements.get(place, Requirement(place, condition, ()))
            self.requirements[place] = replace(known, actions=(*known.actions, method.name))

    def _cached[Result](
        self, table: cache.MethodTable, compile_: Callable[[Method], Result], method: Method
    ) -> Result:
        """Compiles an action or a property, unless the table has it for the same constants."""
        variants = table[method.name, self.constants.names_members, frozenset(self.partial)]
        keys = self._constant_keys.items()
        if known := next((v for v in tuple(variants) if v.constants.items() <= keys), None):
            if method.role in (Role.ACTION, Role.FAULT, *_RESPONSES):
                self._parameter_layouts(method)
            self._add_requirements(method, known.requirements)
            self.constants.names_members = known.names_members
            self.partial |= known.partial
            self.spelt |= known.spelt
            result: Result = known.result
            return result
        self._constants_read, self._required = set(), []
        result = compile_(method)
        if method.name in self.choosing:  # The table does not record that a method chooses.
            return result
        variants.append(
            cache.CompiledMethod(
                result,
                {name: key for name, key in keys if name in self._constants_read},
                tuple(self._required),
                self.constants.names_members,
                frozenset(self.partial),
                dict(self.spelt),
            )
        )
        return result

    @contextmanager
    def _skipping_if_optional(self, method: Method) -> Iterator[None]:
        """Record that a method cannot be compiled and carry on, unless safety proofs need it."""
        try:
            yield
        except NotCompiled as refusal:
            if method.role not in OPTIONAL:
                raise
            self.uncompiled[method.name] = refusal

    def compiled(self) -> CompiledSpec:
        instance = self.instance
        self._infer_processes()
        self.requirements, self.uncompiled = {}, {}
        self.layouts, after = (self._state_layouts(p, self._is_total) for p in ("", _AFTER))
        settings = (
            tuple(self.layouts),
            tuple(self.starts),
            self.constants.strings,
            frozenset(self.partial),
            frozenset(self.unrolled),
            frozenset(self.without),
            instance.fails_at_capacity,
            self.is_extended,
        )
        table = cache.method_table(instance, settings)
        with self._compiling(next((m.name for m in instance.with_role(Role.INIT)), "")):
            initial, fails_at_start = self._initial()
        actions = []
        for method in instance.actions:
            with self._compiling(method.name):
                actions.append(self._cached(table, self._action, method))
        conditions: dict[str, Term] = {}
        raises = []
        for method in instance.with_role(Role.CONSTRAINT, Role.EVENTUALLY_ALWAYS):
            with self._skipping_if_optional(method):
                conditions[method.name], error = self._for_parameters(method)
                raises.append(error)
        # A state outside the constraints can be reached, but has no steps.
        within = and_(*(conditions.get(m.name, TRUE) for m in instance.with_role(Role.CONSTRAINT)))
        if within is not TRUE:
            actions = [
                (replace(t, guard=and_(within, t.guard)), and_(within, e)) for t, e in actions
            ]
        transitions = tuple(transition for transition, _ in actions)
        failures: dict[str, list[Term]] = {transition.name: [] for transition in transitions}
        properties: dict[str, Property] = {}
        for method in instance.methods:
            if method.role is Role.EACH_STEP:
                with self._skipping_if_optional(method):
                    properties[method.name] = self._step_invariant(
                        method, after, transitions, failures
                    )
            elif method.role is Role.END:
                # Only the explicit search needs it, but that relies on what the compiler checks.
                with self._skipping_if_optional(method):
                    raises.append(self._property(replace(method, role=Role.SOMETIMES))[1])
            elif method.role in (Role.ALWAYS, Role.LEMMA, Role.SOMETIMES, *_RESPONSES):
                with self._skipping_if_optional(method):
                    properties[method.name], error = self._cached(table, self._property, method)
                    raises.append(FALSE if method.role is Role.LEMMA else error)
        for name, claim in properties.items():
            if isinstance(claim, Response) and within is not TRUE:
                # Stopping outside the constraints is not a failure to make progress.
                properties[name] = replace(claim, goal=or_(claim.goal, not_(within)))
        encodings = {name: part.is_canonical((), TRUE) for name, part in self.layouts.items()}
        lemmas = [
            *(
                Invariant(f"encoding of {name}", f)
                for name, f in encodings.items()
                if f is not TRUE
            ),
            *(properties.get(method.name) for method in instance.with_role(Role.LEMMA)),
        ]
        if is_ordered(instance.spec) and "network" in self.layouts:
            with suppress(InputError):
                channels = Method("channels", Role.LEMMA, None, (), channels_are_in_use)
                lemmas.append(
                    Invariant("the network's channels", self._for_parameters(channels)[0])
                )
        # Sorts that share a name have one fixed size, so they can share a domain.
        sorts = {sort.__name__: values.domain_of(SortType(sort)) for sort in instance.sorts}
        spellings = _symbols(self.layouts)
        # No quantifier can hide a choice that init makes for each member, so it stays a constant.
        picks = (initial.symbols | fails_at_start.symbols) - spellings.keys()
        system = FirstOrderSystem(
            instance.spec.__name__,
            tuple(sort for sort in sorts.values() if isinstance(sort, fo.Members)),
            (*spellings, *sorted(picks, key=lambda pick: pick.name)),
            initial,
            transitions,
            tuple(lemma for lemma in lemmas if isinstance(lemma, Invariant)),
        )
        errors = [(error, or_(*failures[transition.name])) for transition, error in actions]
        return CompiledSpec(
            instance,
            system,
            properties,
            _error_check(
                system, fails_at_start, errors, or_(*raises), has_own_actions=self.is_extended
            ),
            self.constants.names_members,
            spellings,
            tuple(self.requirements.values()),
            self,
            conditions,
        )

    def _action(self, method: Method) -> tuple[Transition, Term]:
        """The transition, and when the action fails."""
        # Compiled code makes no aliases, so it needs no wrapper that watches for them.
        method = replace(method, function=getattr(self.instance.spec, method.name))
        parameters, execution = self._parameter_layouts(method), self._execution(True)
        before = dict(execution.store)
        execution.require(_is_canonical(parameters))
        self._run(execution, method, {name: part.read(()) for name, part in parameters.items()})
        updates = {}
        for name, part in self.layouts.items():
            value = execution.store[self.roots[name]]
            if value is not before[self.roots[name]]:
                copies = _copies({name: part})
                with _refusing(method.function, method.name):
                    written = part.write(value, TRUE, self.partial)
                for symbol, term in written.items():
                    if copies.get(term, term) is not _identity(symbol):
                        updates[symbol] = copies.get(term, term)
        kind = ActionKind.FAULT if method.role is Role.FAULT else ActionKind.CLUSTER
        guard = logic.conjunction(*execution.guards)
        inputs = (*_symbols(parameters), *execution.picks)
        transition = Transition(method.name, inputs, guard, updates, kind)
        return transition, or_(*execution.errors)

    def _initial(self, total: frozenset[str] = frozenset()) -> tuple[Term, Term]:
        """The initial states, and those with which `init` fails. Arbitrary starting values and the
        parameters of `init` are inputs, which are then expressed by the state or quantified.
        `total` are the dicts among them that `init` requires to have every key."""
        partial = set(self.partial)
        arbitrary = self._state_layouts(_BEFORE, total.__contains__)
        inputs = {name: part for name, part in arbitrary.items() if name not in self.starts}
        store = {name: part.read(()) for name, part in inputs.items()} | self.starts
        execution = Execution({self.roots[name]: store[name] for name in self.layouts}, True)
        requirements = dict(self.requirements)
        for method in self.instance.with_role(Role.INIT):
            parameters = self._parameter_layouts(method)
            inputs |= {f"{method.name}.{name}": part for name, part in parameters.items()}
            self._run(execution, method, {name: part.read(()) for name, part in parameters.items()})
        guard, error = logic.conjunction(*execution.guards), or_(*execution.errors)
        full = {
            symbol.name
            for symbol in guard.symbols
            if symbol.name.startswith(_BEFORE) and symbol.result == fo.Truth()
            if all(
                fo.closed(_identity(symbol)) in logic.conjuncts(term)
                for term in (guard, *execution.errors)
            )
        }
        if full - total:
            self.requirements = requirements
            return self._initial(total | full)
        self.init_guard, self.init_results = (guard, inputs), []
        copies, equations = _copies(inputs), []
        copies |= {_identity(pick): _identity(pick) for pick in execution.picks}
        renamed: dict[Symbol, Term] = {}
        for name, part in self.layouts.items():
            for symbol, term in part.write(
                execution.store[self.roots[name]], TRUE, self.partial
            ).items():
                self.init_results.append(term)
                source = copies.get(term)
                if source and source.data not in renamed and _is_like(source.data, symbol):
                    renamed[source.data] = _identity(symbol)
                else:
                    equations.append(
                        logic.forall(symbol.parameters, fo.equal(_identity(symbol), term))
                    )

        def over_state(formula: Term) -> Term:
            used = formula.symbols | renamed.keys()
            relevant = {
                n: part for n, part in inputs.items() if not used.isdisjoint(part.spellings())
            }
            formula = fo.substituted(and_(_is_canonical(relevant), formula), {}, renamed)
            hidden = {s: text for s, text in _symbols(inputs).items() if s in formula.symbols}
            for symbol, text in hidden.items():
                if symbol.arguments and not self.partial - partial:
                    value = text.format(*"_" * len(symbol.arguments))
                    reason = (
                        f"the initial state is computed from an arbitrary value of {value}; "
                        "declare the attributes without values, and constrain them with q.require"
                    )
                    raise InputError(
                        reason, place_of(self.instance.with_role(Role.INIT)[0].function)
                    )
            picks = [pick for pick in execution.picks if pick in formula.symbols]
            if any(p.arguments for p in picks) and not (self.is_extended or self.partial - partial):
                reason = (
                    "this q.choose in a loop of @q.init is not compiled; declare the attribute "
                    "without a value, and constrain it with q.require"
                )
                raise NotCompiled(reason, place_of(self.instance.with_role(Role.INIT)[0].function))
            variables = {s: fo.fresh(s.result) for s in (*hidden, *picks) if not s.arguments}
            return logic.exists(tuple(variables.values()), fo.substituted(formula, {}, variables))

        return over_state(and_(guard, *equations)), over_state(error)

    def _for_parameters(
        self, method: Method, after: Mapping[str, Layout] | None = None, text: str | None = None
    ) -> tuple[Term, Term]:
        """Two formulas: the property holds for all (or some) parameters, and it can fail."""
        with _refusing(method.function, method.name):
            every = TupleType(tuple(self.constants.structured(t) for _, t in method.parameters))
            if any(type_rules.is_mutable(part) for part in types.parts(every)):
                raise Refusal(
                    "a property cannot range over sets or dicts; "
                    "declare the parameter as a q.Const attribute without a value"
                )
            for type_ in every.items:
                self._checked(type_, is_known=False)
            shapes = type_rules.shapes(every, self.constants.members)
        is_existential = method.role is Role.SOMETIMES
        formulas, errors = [], []
        for shape in shapes:
            assert isinstance(shape.item, Product)
            execution, roots = self._execution(False), dict(self.roots)
            for name, part in (after or {}).items():
                roots[name] = replace(roots[name])
                execution.store[roots[name]] = part.read(())
            arguments = dict(zip(dict(method.parameters), shape.item.items, strict=True))
            following = [] if after is None else [SpecObject(roots)]
            holds, *_ = self._run(execution, method, arguments, following, text)
            quantifier = logic.exists if is_existential else logic.forall
            holds = and_(*execution.guards, holds)
            if method.role is Role.CONSTRAINT:  # An error must not hide any state.
                holds = or_(holds, *execution.errors)
            formulas.append(quantifier(shape.variables, holds))
            errors.append(logic.exists(shape.variables, or_(*execution.errors)))
        return (or_ if is_existential else and_)(*formulas), or_(*errors)

    def _property(self, method: Method) -> tuple[Property, Term]:
        """The property, and the states in which it fails."""
        if method.role not in _RESPONSES:
            formula, error = self._for_parameters(method)
            return (Reachable if method.role is Role.SOMETIMES else Invariant)(
                method.name, formula
            ), error
        parameters, execution = self._parameter_layouts(method), self._execution(False)
        arguments = {name: part.read(()) for name, part in parameters.items()}
        results = self._run(execution, method, arguments)
        trigger, goal = results if method.role is Role.LEADS_TO else [TRUE, *results]
        error, symbols = or_(*execution.errors), tuple(_symbols(parameters))
        response = Response(
            method.name,
            symbols,
            _is_canonical(parameters),
            or_(error, trigger),
            and_(not_(error), goal),
            only_at_start=method.role is Role.EVENTUALLY,
        )
        return response, error if error is FALSE else self._for_parameters(method)[1]

    def _step_invariant(
        self,
        method: Method,
        after: Mapping[str, Layout],
        actions: Sequence[Transition],
        failures: Mapping[str, list[Term]],
    ) -> StepInvariant:
        """Adds to the `failures` of each action the steps for which the property fails."""
        formula, error = self._for_parameters(method, after)
        pairs = [*zip(_symbols(after), _symbols(self.layouts), strict=True)]
        formulas = {}
        for action in actions:
            updates = {new: action.updates.get(old, _identity(old)) for new, old in pairs}
            formulas[action.name] = fo.substituted(formula, {}, updates)
            failures[action.name].append(and_(action.guard, fo.substituted(error, {}, updates)))
        return StepInvariant(method.name, formulas)

    def lemma(self, source: str) -> Invariant:
        try:
            module = ast.parse(source, _LEMMA)
        except SyntaxError as error:
            raise InputError(f"{error.msg}; correct it", Place(_LEMMA, error.lineno)) from None
        tree = module.body[0] if len(module.body) == 1 else None
        if not isinstance(tree, ast.FunctionDef):
            raise InputError("a lemma is one method; begin it with def", _LEMMA)
        tree.decorator_list = []
        text = ast.unparse(module)
        scope: dict[str, Any] = {"q": language}
        for method in self.instance.with_role(*Role):
            scope |= inspect.unwrap(method.function).__globals__
        exec(compile(text, _LEMMA, "exec", dont_inherit=True), scope)
        spec = type("WithLemma", (self.instance.spec,), {_LEMMA: language.lemma(scope[tree.name])})
        method = replace(replace(self.instance, spec=spec).methods[-1], name=tree.name)
        return Invariant(tree.name, self._for_parameters(method, text=text)[0])


_LEMMA = "<lemma>"


def _is_like(first: Symbol, second: Symbol) -> bool:
    return (first.arguments, first.result) == (second.arguments, second.result)


def _error_check(
    system: FirstOrderSystem,
    at_start: Term,
    in_steps: Sequence[tuple[Term, Term]],
    in_states: Term,
    *,
    has_own_actions: bool,
) -> ErrorCheck | None:
    """Builds the check for exceptions, or returns None if there can be none. `in_steps` has, for
    each action, when it fails, and when a property of its step does."""
    if or_(at_start, in_states, *(or_(*pair) for pair in in_steps)) is FALSE:
        return None
    actions = []
    for action, (error, of_property) in zip(system.actions, in_steps, strict=True):
        if has_own_actions:
            guard, flag = or_(error, of_property), {FAILED: TRUE}
            raising = replace(action, name=action.name + RAISES, guard=guard, updates=flag)
            actions += [action] if guard is FALSE else [action, raising]
            continue
        updates = {s: fo.if_(error, _identity(s), term) for s, term in action.updates.items()}
        if or_(error, of_property) is not FALSE:
            updates[FAILED] = or_(error, of_property)
        guard = and_(not_(FAILED()), or_(action.guard, error))
        actions.append(replace(action, guard=guard, updates=updates))
    failing = replace(
        system,
        variables=(*system.variables, FAILED),
        initial=fo.if_(FAILED(), at_start, system.initial),
        actions=tuple(actions),
    )
    return ErrorCheck(
        failing, Invariant("no-errors", and_(not_(FAILED()), not_(in_states))), FAILED
    )
