"""Refuses valid Python that leaves a part of a spec without effect, such as a forgotten decorator.

A proof about such a spec would be right, but not about what its author meant. Mistakes that show
only in a spec's steps are found by the observers of `walks`, and cause warnings instead.
"""

import ast
from collections.abc import Iterator

from quorate.errors import InputError, Place
from quorate.spec.instance import SpecInstance
from quorate.spec.order import check_constants
from quorate.spec.order.flow import Flow
from quorate.spec.slips.comparisons import Comparisons
from quorate.spec.slips.conditions import always_true
from quorate.spec.slips.effects import without_effect
from quorate.spec.slips.inference import Functions, Inference
from quorate.spec.slips.structure import indented_too_far, refuse_lost_definitions
from quorate.spec.sources import Sources


def refuse_slips(instance: SpecInstance) -> None:
    """Raise `InputError` for the first likely mistake in a spec, or in a spec that it refines."""
    refuse_lost_definitions(instance)
    sources = Sources(instance)
    flow = Flow(sources.trees.values())
    for slip in _slips(Inference(instance, _definitions(sources), flow)):
        raise slip
    check_constants(sources)
    for abstract in sorted(instance.refined, key=lambda spec: spec.__name__):
        refuse_slips(SpecInstance(abstract, instance.sizes))


def _definitions(sources: Sources) -> Functions:
    """Pair the user's functions with their syntax trees. Installed packages are not checked."""
    own = {f.__module__ for f in sources.functions if "-packages" not in f.__code__.co_filename}
    own.add(sources.instance.spec.__module__)
    functions = {
        (f.__code__.co_filename, f.__code__.co_name, f.__code__.co_firstlineno): f
        for f in sources.functions
        if f.__module__ in own
    }
    return {
        node: functions[key]
        for file, tree in sources.trees.items()
        for node in ast.walk(tree)
        if isinstance(node, ast.FunctionDef)
        and (key := (file, node.name, min([node.lineno, *(d.lineno for d in node.decorator_list)])))
        in functions
    }


def _slips(types: Inference) -> Iterator[InputError]:
    comparisons = Comparisons(types)
    for definition, function in types.functions.items():
        for node in ast.walk(definition):
            for reason in (
                *indented_too_far(node, types),
                *without_effect(node, types),
                *always_true(node, types),
                *comparisons.slips(node),
            ):
                at = getattr(node, "guard", node)
                line, column = vars(at)["lineno"], vars(at)["col_offset"] + 1
                yield InputError(reason, Place(function.__code__.co_filename, line, column=column))
