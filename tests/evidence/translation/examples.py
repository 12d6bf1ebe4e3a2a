"""Specs that use every construct of the language, compiled as for a proof."""

import textwrap
from functools import cache

from quorate.checker.specs.files import SpecScenario
from quorate.errors import InputError
from quorate.spec.instance import SpecInstance
from quorate.spec.language import ANY
from tests import spec_examples
from tests.spec.compiler import constructs as c
from tests.spec.compiler.agreement import module_of
from tests.spec.compiler.specs import EXTENDED_HEAD, text_of

_EXTENDED_STEPS = (*c.LISTS, *c.FILTERS, *c.LOOPS, *c.SETS_OF_INTS, *c.RECORDS, *c.UNKNOWN_ORDERS)
_TEXTS = {
    **{result: text_of(f"q.require({result})", result) for result in c.EXPRESSIONS},
    **{body: text_of(body) for body in c.STATEMENTS},
    **{f"init: {body}": text_of(body, decorator="q.init") for body in c.INITS},
    **{b: c.PROCESS_SPEC.replace("BODY", textwrap.indent(b, " " * 8)) for b in c.PROCESSES},
    **{body: text_of(body, head=EXTENDED_HEAD) for body in _EXTENDED_STEPS},
    **{result: text_of("pass", result, head=EXTENDED_HEAD) for result in c.PROPERTIES},
    **{b: text_of(b, "True", "q.process", EXTENDED_HEAD) for b in c.EXTENDED_PROCESSES},
}
_PROTOCOLS = {
    "alternating_bit": "AlternatingBit",
    "chain": "Chain",
    "fenced_ledger": "FencedLedger",
    "lock_server": "LockServer",
    "log_shipping": "LogShipping",
    "primary_backup": "PrimaryBackup",
    "queue_lock": "QueueLock",
    "quorum_write": "QuorumWrite",
    "ring_election": "RingElection",
    "two_phase": "TwoPhase",
}
EXAMPLES = [*_TEXTS, *_PROTOCOLS]


@cache
def spec_of(example):
    if example in _PROTOCOLS:
        return spec_examples.spec(example, _PROTOCOLS[example])
    return module_of(_TEXTS[example])["Tested"]


def for_any_size(spec, *, errors=False):
    sizes = {sort.__name__: ANY for sort in SpecInstance(spec).sorts}
    return SpecScenario(SpecInstance(spec, sizes), errors).first_order_model().translation


def translations(spec):
    """Yield the systems that the proofs for any size and for the first size are about."""
    yield for_any_size(spec)
    scenario = SpecScenario(SpecInstance(spec), errors=True)
    try:
        model = scenario.ungrounded_model if scenario.not_compiled else scenario.model()
        yield model.translation
    except InputError:  # It is too large to ground.
        yield scenario.ungrounded_model.translation
