"""A model checker for high-availability clusters and distributed protocols.

The names here are the Python API (docs/reference/api.md) and the spec language
(docs/protocols/language.md). They are imported when they are first used, so that `quorate --help`
and the pytest plugin do not load the solver.
"""

from quorate.version import __version__ as __version__
lazy from quorate.analysis.advise import advise as advise
lazy from quorate.analysis.audit import audit as audit
lazy from quorate.analysis.availability import availability as availability
lazy from quorate.analysis.check import check as check
lazy from quorate.analysis.compare import compare as compare
lazy from quorate.analysis.designs import compare_designs as compare_designs
lazy from quorate.analysis.maintenance import maintenance as maintenance
lazy from quorate.analysis.recheck import recheck as recheck
lazy from quorate.analysis.reproduce import reproduce as reproduce
lazy from quorate.analysis.review import review as review
lazy from quorate.analysis.specs.conformance import (
    play as play,
    reproduces as reproduces,
    state_machine as state_machine,
)
lazy from quorate.analysis.specs.export import export as export
lazy from quorate.analysis.specs.replay import replay as replay
lazy from quorate.analysis.specs.simulate import simulate as simulate, state_graph as state_graph
lazy from quorate.analysis.verify import verify as verify
lazy from quorate.analysis.what_if import what_if as what_if
lazy from quorate.checker.parallel.run import Limits as Limits
lazy from quorate.checker.results import Outcome as Outcome, Result as Result
lazy from quorate.errors import InputError as InputError, QuorateError as QuorateError
lazy from quorate.inputs.loading import load as load
lazy from quorate.spec.choices import choose as choose
lazy from quorate.spec.crashes import Crashes as Crashes
lazy from quorate.spec.history import History as History
lazy from quorate.spec.language import (
    ANY as ANY,
    Clock as Clock,
    Const as Const,
    Length as Length,
    OrderedSort as OrderedSort,
    Range as Range,
    Sort as Sort,
    Spec as Spec,
    action as action,
    always as always,
    constraint as constraint,
    each as each,
    each_step as each_step,
    end as end,
    eventually as eventually,
    eventually_always as eventually_always,
    fair as fair,
    fault as fault,
    init as init,
    leads_to as leads_to,
    lemma as lemma,
    majority as majority,
    process as process,
    require as require,
    sometimes as sometimes,
)
lazy from quorate.spec.network import Network as Network
lazy from quorate.spec.processes import at as at, local as local
lazy from quorate.spec.refinement import enabled as enabled, refines as refines
