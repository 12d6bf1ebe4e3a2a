"""Stands in for the module `quorate` in a spec. docs/protocols/language.md defines its meaning."""

from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple, get_args, get_origin

from .values import clone

ANY = "any"
SIZE = ContextVar("the number of members of each sort")
PICKS = ContextVar("the indexes that the next calls of choose take")


class Disabled(BaseException):
    pass


class NeedsPick(BaseException):
    """Asks the search to repeat the step for each index below the argument."""


class _SortClass(type):
    def __iter__(cls):
        return map(cls, range(len(cls)))

    def __len__(cls):
        return SIZE.get()


@dataclass(frozen=True, order=True)
class Sort(metaclass=_SortClass):
    index: int


class Range(NamedTuple):
    low: int
    high: int


class Each(NamedTuple):
    value: object


OrderedSort, Length, each = Sort, int, Each


def require(condition):
    if not condition:
        raise Disabled


def choose(items):
    items = sorted(items, key=repr)
    if not PICKS.get():
        raise NeedsPick(len(items))
    return items[PICKS.get().pop(0)]


def majority(members):
    return 2 * len(members) > SIZE.get()


def enabled(method):
    try:
        method.__func__(clone(method.__self__, {}))
    except Disabled:
        return False
    return True


def at(method, node, label):
    return method.__self__.processes[method.__name__, node][0] == label


def _mark(role, method=None, *, fair=None, each=False, abstract=None):
    if method is None:
        return partial(_mark, role, fair=fair, each=each, abstract=abstract)
    method.role, method.fair, method.each, method.abstract = role, fair, each, abstract
    return method


init = partial(_mark, "init")
action = partial(_mark, "action")
fault = partial(_mark, "fault")
process = partial(_mark, "process")
always = partial(_mark, "always")
each_step = partial(_mark, "each_step")
leads_to = partial(_mark, "leads_to")
eventually = partial(_mark, "eventually")
eventually_always = partial(_mark, "eventually_always")


class FairGroup(NamedTuple):
    strength: str
    actions: tuple
    per: str | None


def fair(strength, *actions, per=None):
    return FairGroup(strength, actions, per)


def refines(abstract):
    return _mark("refines", abstract=abstract)


class Spec:
    __hash__ = None

    def __init_subclass__(cls, **options):
        cls.options = options

    def __init__(self):
        self.processes = {}
        """The label and the paused generator of each process, by its method's name and node."""

    @classmethod
    def initial_value(cls, name):
        value = getattr(cls, name)
        if isinstance(value, Each):
            return {key: clone(value.value, {}) for key in get_args(cls.__annotations__[name])[0]}
        return clone(value, {})


class Network(Spec):
    def __init__(self):
        super().__init__()
        self.network = []

    def _channel(self, message):
        """An unordered network behaves as if each distinct message had its own channel."""
        return repr((message.sender, message.receiver) if self.options["ordered"] else message)

    def _queue(self, message):
        return [other for other in self.network if self._channel(other) == self._channel(message)]

    def _has_room(self, message):
        return len(self._queue(message)) < self.options["capacity"]

    def _deliverable(self):
        return {self._queue(message)[0] for message in self.network}

    def in_flight(self):
        return list(self.network if self.options["ordered"] else set(self.network))

    def send(self, message):
        if self._has_room(message):
            self.network = sorted([*self.network, message], key=self._channel)
        else:
            require(self.options["repeats"] and not self.options["ordered"])

    def receive(self, message=object):
        if isinstance(message, type):
            message = choose(other for other in self._deliverable() if isinstance(other, message))
        require(message in self._deliverable())
        self.network.remove(message)
        return message

    @fault
    def lose(self):
        require(self.options["loses"])
        self.receive()

    @fault
    def repeat(self):
        require(self.options["repeats"])
        message = choose(self._deliverable())
        require(self._has_room(message))
        self.network.insert(self.network.index(message), message)


class Crashes(Spec):
    def __init_subclass__(cls, **options):
        super().__init_subclass__(**options)
        nodes = options["nodes"]

        @action(fair="weak" if options["fair_restart"] else None)
        def restart(self, node: nodes):
            require(node in self.down)
            self.down.remove(node)

        cls.restart = restart
        cls.node_dicts = [
            name
            for name, hint in cls.__annotations__.items()
            if get_origin(hint) is dict and name not in options["shared"]
        ]

    def __init__(self):
        super().__init__()
        self.down, self.crashes = set(), 0

    @fault
    def crash(self):
        require(self.crashes < self.options["max_crashes"])
        node = choose(set(self.options["nodes"]) - self.down)
        self.down.add(node)
        self.crashes += 1
        for name in set(self.node_dicts) - set(self.options["durable"]):
            if node in self.initial_value(name):
                getattr(self, name)[node] = self.initial_value(name)[node]
            else:
                getattr(self, name).pop(node, None)
        for name, _ in self.processes:
            self.processes[name, node] = "start", None

    @each_step
    def idle_while_down(self, after):
        return all(
            getattr(self, name).get(node, "absent") == getattr(after, name).get(node, "absent")
            for name in self.node_dicts
            for node in self.down & after.down
        )


class Call(NamedTuple):
    """An operation. `follows` has the identifiers of those that returned before it began."""

    client: object
    number: int
    method: str
    arguments: tuple
    follows: frozenset
    status: str = "pending"
    result: object = None

    @property
    def identifier(self):
        return self.client, self.number


class History(Spec):
    def __init__(self):
        super().__init__()
        self.calls = frozenset()

    def _pending(self, client):
        return {call for call in self.calls if (call.client, call.status) == (client, "pending")}

    def invoke(self, client, method, *arguments):
        assert not self._pending(client)
        number = sum(call.client == client for call in self.calls)
        self.calls |= {Call(client, number, method, arguments, _returned(self.calls))}

    def respond(self, client, result=None):
        (call,) = self._pending(client)
        self.calls ^= {call, call._replace(status="returned", result=result)}

    def abandon(self, client):
        for call in self._pending(client):
            self.calls ^= {call, call._replace(status="abandoned")}

    @always
    def linearizable(self):
        return _can_follow(self.options["sequential"], (), self.calls)


def _returned(calls):
    return frozenset(call.identifier for call in calls if call.status == "returned")


def _can_follow(sequential, order, remaining):
    """Whether `order` gives the recorded results, and can be extended to all returned calls."""
    model = sequential()
    for call in order:
        result = getattr(model, call.method)(*call.arguments)
        if call.status == "returned" and result != call.result:
            return False
    required = _returned(remaining)
    return not required or any(
        _can_follow(sequential, (*order, call), remaining - {call})
        for call in remaining
        if not call.follows & required
    )
