"""Membership and quorum: who runs the cluster."""

from quorate.families.windows.membership.assumptions import (
    UNLIMITED as UNLIMITED,
    Assumptions as Assumptions,
    Faults as Faults,
)
from quorate.families.windows.membership.labels import ActionLabel as ActionLabel
from quorate.families.windows.membership.model import Membership as Membership
from quorate.families.windows.membership.mutants import Mutant as Mutant
from quorate.families.windows.membership.scenario import MembershipScenario as MembershipScenario
