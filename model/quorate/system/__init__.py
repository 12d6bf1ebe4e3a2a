"""The language of models: variables, actions, systems, properties, traces, verdicts."""

from quorate.system.actions import (
    Action as Action,
    ActionKind as ActionKind,
    ActionLabel as ActionLabel,
    action_name as action_name,
)
from quorate.system.definitions import (
    Definition as Definition,
    Instance as Instance,
    Theorem as Theorem,
    expanded as expanded,
)
from quorate.system.properties import (
    Always as Always,
    Ceases as Ceases,
    EachStep as EachStep,
    Fairness as Fairness,
    LeadsTo as LeadsTo,
    Progress as Progress,
    Property as Property,
    Sometimes as Sometimes,
)
from quorate.system.steps import actions_of as actions_of, each_step as each_step
from quorate.system.systems import Lemma as Lemma, State as State, System as System
from quorate.system.traces import Step as Step, Trace as Trace
from quorate.system.truth_values import check_truth_values
from quorate.system.variables import (
    Bits as Bits,
    Boolean as Boolean,
    Enumeration as Enumeration,
    Formula as Formula,
    Integer as Integer,
    Single as Single,
    Sort as Sort,
    Term as Term,
    Value as Value,
    Variable as Variable,
)
from quorate.system.verdicts import (
    HoldsTo as HoldsTo,
    Proved as Proved,
    Refuted as Refuted,
    Unknown as Unknown,
    Verdict as Verdict,
)

check_truth_values()
