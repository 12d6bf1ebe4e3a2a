"""What a cluster runs: groups that start, stop, move and come back, and who is served."""

from quorate.families.windows.groups.assumptions import (
    Assumptions as Assumptions,
    Crashes as Crashes,
    Detection as Detection,
    Incident as Incident,
    OneDrain as OneDrain,
    OneFailure as OneFailure,
)
from quorate.families.windows.groups.labels import ActionLabel as ActionLabel
from quorate.families.windows.groups.mutants import Mutant as Mutant
from quorate.families.windows.groups.scenario import GroupsScenario as GroupsScenario
