"""The language of models: variables, actions, systems, properties, traces, verdicts."""

from quorate.system.actions import Action, ActionKind, ActionLabel, action_name
from quorate.system.definitions import Definition, Instance, Theorem, expanded
from quorate.system.properties import (
    Always,
    Ceases,
    EachStep,
    Fairness,
    LeadsTo,
    Progress,
    Property,
    Sometimes,
)
from quorate.system.steps import actions_of, each_step
from quorate.system.systems import Lemma, State, System
from quorate.system.traces import Step, Trace
from quorate.system.truth_values import check_truth_values
from quorate.system.variables import (
    Bits,
    Boolean,
    Enumeration,
    Formula,
    Integer,
    Single,
    Sort,
    Term,
    Value,
    Variable,
)
from quorate.system.verdicts import HoldsTo, Proved, Refuted, Unknown, Verdict

check_truth_values()

__all__ = [
    "Action",
    "ActionKind",
    "ActionLabel",
    "Always",
    "Bits",
    "Boolean",
    "Ceases",
    "Definition",
    "EachStep",
    "Enumeration",
    "Fairness",
    "Formula",
    "HoldsTo",
    "Instance",
    "Integer",
    "LeadsTo",
    "Lemma",
    "Progress",
    "Property",
    "Proved",
    "Refuted",
    "Single",
    "Sometimes",
    "Sort",
    "State",
    "Step",
    "System",
    "Term",
    "Theorem",
    "Trace",
    "Unknown",
    "Value",
    "Variable",
    "Verdict",
    "action_name",
    "actions_of",
    "each_step",
    "expanded",
]
