"""A network for specs, written in the spec language (docs/protocols/language.md#the-network)."""

import ast
import inspect
import typing
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Literal

from quorate.spec.choices import choose
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import RUNNING
from quorate.spec.language import LIVENESS, AtCapacity, Const, Range, Spec, fault, require
from quorate.spec.libraries import refuse_reserved_names
from quorate.spec.reading import ON_NETWORK, functions_of, tree_of

CAPACITY = "network_capacity"
SENDERS, RECEIVERS = ("sender", "src", "source"), ("receiver", "dst", "target")
"""The fields by which the two ends of a message are recognised."""
_LOOPS = (ast.For, ast.While, ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp, ast.Lambda)
_OWN_NAMES = ("send", "receive", "in_flight", "lose", "repeat", "network", CAPACITY)


class Network(Spec):
    """A spec that can `send` and `receive` its `messages`, a class or a union of classes.

    They arrive in any order, or if `ordered`, in the order in which one sender has sent them to one
    receiver. `loses` and `repeats` add the faults `lose` and `repeat`. `send` waits while the
    `capacity` is reached, by copies of its message or by the messages in its ordered channel. A
    subclass keeps the options that it does not give.
    """

    _options: ClassVar[dict[str, Any]] = {}
    _is_ordered: ClassVar[bool] = False
    _drops_copies: ClassVar[bool] = False
    """Beyond the capacity, since `repeat` can make them again between any two steps."""
    _has_equal_tuples: ClassVar[bool] = False
    """Named tuples of different classes are equal if their items are."""

    if TYPE_CHECKING:
        network: dict[Any, Any]
        """The number of copies of each message; or for each sender and receiver, a list."""
        network_capacity: int

    def __init_subclass__(
        cls,
        violates: str | tuple[str, ...] = (),
        *,
        messages: Any = None,
        loses: bool | None = None,
        repeats: bool | None = None,
        ordered: bool | None = None,
        capacity: int | None = None,
        **others: Any,
    ) -> None:
        super().__init_subclass__(violates=violates, **others)
        refuse_reserved_names(cls, Network, _OWN_NAMES)
        options = {"loses": loses, "repeats": repeats}
        for name, is_wanted in options.items():
            if is_wanted is False and cls._options.get(name):
                raise TypeError(f"a subclass cannot remove a fault; move {name}=True to a subclass")
        given = {**options, "messages": messages, "ordered": ordered, "capacity": capacity}
        given = {name: value for name, value in given.items() if value is not None}
        has_methods = any(hasattr(member, "__quorate__") for member in vars(cls).values())
        if given or (has_methods and not cls._options):
            cls._options = cls._options | given
            _declare(cls, **cls._options)
        for function in filter(inspect.isfunction, vars(cls).values()):
            setattr(function, ON_NETWORK, True)

    def send(self, message: Any) -> None:
        """Send a message. The calling action is disabled while the network has no room for it."""
        if self._is_ordered:
            channel = self.network.setdefault((message.sender, message.receiver), [])
            require_room(len(channel) < self.network_capacity)
            channel.append(message)
        else:
            copies = self.network.get(self._key(message), 0)
            require_room(self._drops_copies or copies < self.network_capacity)
            self.network[self._key(message)] = min(copies + 1, self.network_capacity)

    def receive(self, message: Any = object) -> Any:
        """Take a message out of the network and return it, or disable the step if none can arrive.

        Given a class, a union of classes or no argument, this chooses any matching message.
        """
        if is_message_type(message):
            message = choose(self._deliverable(message))
        if self._is_ordered:
            ends = (message.sender, message.receiver)
            require(ends in self.network and self._key(self.network[ends][0]) == self._key(message))
            self.network[ends].pop(0)
            if not self.network[ends]:
                del self.network[ends]
        else:
            require(self._key(message) in self.network)
            if self.network[self._key(message)] == 1:
                del self.network[self._key(message)]
            else:
                self.network[self._key(message)] -= 1
        return message

    def _deliverable(self, classes: Any) -> list[Any]:
        if self._is_ordered:
            messages = [self.network[ends][0] for ends in self._keys()]
        elif self._has_equal_tuples:
            messages = [message for _, message in self._keys()]
        else:
            messages = self._keys()
        return [message for message in messages if isinstance(message, classes)]

    def _keys(self) -> list[Any]:
        """List the channels or messages in use. The search overrides this to read fewer fields."""
        return list(self.network)

    def in_flight(self) -> list[Any]:
        """Return the messages in flight. An unordered network lists each distinct message once."""
        if self._is_ordered:
            return [message for channel in self.network.values() for message in channel]
        if self._has_equal_tuples:
            return [message for _, message in self.network]
        return list(self.network)

    def _key(self, message: Any) -> Any:
        if self._has_equal_tuples:
            return type(message).__name__, message
        return message


def channels_are_in_use(spec: Network) -> bool:
    """A lemma about an ordered network: no channel is empty or holds the messages of another."""
    return all(
        len(channel) > 0 and all((sent.sender, sent.receiver) == ends for sent in channel)
        for ends, channel in spec.network.items()
    )


def is_message_type(argument: Any) -> bool:
    """Whether the argument of `receive` stands for classes of messages, and not for one message."""
    cls = type(argument)
    is_tuple_of_classes = cls is tuple and all(isinstance(item, type) for item in argument)
    return is_tuple_of_classes or issubclass(cls, type) or cls.__module__ in ("types", "typing")


def require_room(has_room: bool) -> None:
    """Guard a step like `require`, but let the checker see that the capacity has blocked it."""
    if not has_room:
        instance = RUNNING.get(None)
        raise OverflowError if instance and instance.fails_at_capacity else AtCapacity


def default_capacity(instance: SpecInstance) -> int | None:
    """Return the network's capacity if the user did not choose it and it may hide a trace."""
    spec = instance.spec
    if not issubclass(spec, Network) or instance.fails_at_capacity:
        return None
    if spec._drops_copies and not (instance.with_role(*LIVENESS) or may_count_copies(spec)):
        return None
    is_chosen = "capacity" in spec._options or CAPACITY in instance.constants
    return None if is_chosen else spec.network_capacity


def is_ordered(spec: type[Spec]) -> bool:
    return issubclass(spec, Network) and spec._is_ordered


def drops_copies(spec: type[Spec]) -> bool:
    """Whether `send` drops a copy beyond the capacity instead of blocking."""
    return issubclass(spec, Network) and spec._drops_copies


def may_count_copies(spec: type[Spec]) -> bool:
    """Whether a step may receive more than once, or read how many copies are in flight."""
    trees = [(function.__name__, tree_of(function)) for function in functions_of(spec)]
    used = {name for _, tree in trees if tree for name in _names_in(tree)}
    for name, tree in trees:
        if tree is None:
            # The generated methods of records have no source, and cannot reach the network.
            if hasattr(spec, name) and not name.startswith("__"):
                return True
        elif receives := _names_in(tree).count("receive"):
            called = (node.func for node in ast.walk(tree) if isinstance(node, ast.Call))
            if all(getattr(function, "attr", "") != "receive" for function in called):
                return True  # An alias of the method can be called any number of times.
            loops = (node for node in ast.walk(tree) if isinstance(node, _LOOPS))
            if receives > 1 or name in used or any("receive" in _names_in(n) for n in loops):
                return True
    return "network" in used


def _names_in(tree: ast.AST) -> list[str]:
    """List the attributes that the code uses, and the plain functions that it calls."""
    nodes = [*ast.walk(tree)]
    called = (node.func for node in nodes if isinstance(node, ast.Call))
    attributes = [node.attr for node in nodes if isinstance(node, ast.Attribute)]
    return attributes + [node.id for node in called if isinstance(node, ast.Name)]


def _declare(
    spec: type[Network],
    messages: Any = None,
    *,
    loses: bool = False,
    repeats: bool = False,
    ordered: bool = False,
    capacity: int = 2,
) -> None:
    """Gives the class the attributes and the faults, whose types depend on its messages."""
    classes = _classes(messages)
    if type(capacity) is not int or capacity < (2 if repeats else 1):
        raise TypeError(
            "the capacity of a network is at least 1, or 2 if it repeats; write capacity=2"
        )
    lengths = [len(cls._fields) for cls in classes if hasattr(cls, "_fields")]
    spec._is_ordered, spec._has_equal_tuples = ordered, len(set(lengths)) < len(lengths)
    spec._drops_copies = repeats and not ordered
    key = tuple[str, messages] if spec._has_equal_tuples else messages
    declared: dict[str, Any] = {"network_capacity": Const[int]}
    spec.network_capacity = capacity
    if ordered:
        ends = _type_of_end(classes, "sender"), _type_of_end(classes, "receiver")
        declared["network"] = dict[tuple[*ends], list[messages]]  # type: ignore[valid-type]
    else:
        copies = Annotated[int, Range(1, "network_capacity")]
        declared["network"] = dict[key, copies]  # type: ignore[valid-type]
    spec.__annotations__ = inspect.get_annotations(spec) | declared
    spec.network = {}

    def lose(self: Network, message: Any) -> None:
        self.receive(message)

    def repeat(self: Network, message: Any) -> None:
        self.receive(message)
        if self._is_ordered:
            channel = self.network.setdefault((message.sender, message.receiver), [])
            require_room(len(channel) + 2 <= self.network_capacity)
            channel[:0] = [message, message]
        else:
            self.send(message)
            self.send(message)

    for method, is_wanted in ((lose, loses), (repeat, repeats)):
        if is_wanted:
            method.__annotations__ = {"message": messages}
            setattr(spec, method.__name__, fault(method))


def _classes(messages: Any) -> tuple[Any, ...]:
    messages = getattr(messages, "__value__", messages)  # An alias by the type statement.
    classes = typing.get_args(messages) or (messages,)
    for cls in classes:
        is_frozen = getattr(getattr(cls, "__dataclass_params__", None), "frozen", False)
        if not (is_frozen or hasattr(cls, "_fields")):
            raise TypeError(
                "a network takes frozen dataclasses or named tuples; write messages=Request | Reply"
            )
    return classes


def _type_of_end(classes: tuple[Any, ...], end: str) -> Any:
    """`end` is a field of each class, or a name that is the same for all its messages."""
    types = []
    for cls in classes:
        fields = typing.get_type_hints(cls, include_extras=True)
        if end in fields:
            types.append(fields[end])
        elif isinstance(getattr(cls, end, None), str):
            types.append(Literal[getattr(cls, end)])
        else:
            raise TypeError(
                f"{cls.__name__} has no {end}, which an ordered network needs; add the field, or a "
                f'line such as {end} = "server"'
            )
    return typing.Union[*types]
