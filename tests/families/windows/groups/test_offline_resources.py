"""What a run says of a group that is not online in the end: what is wrong, and not what the
operator wanted."""

import pytest

from quorate.families.windows.config import Cluster, Dependency, Group, Node, NodeMajority, Resource
from quorate.families.windows.groups.explanation.names import GroupNames
from quorate.families.windows.groups.explanation.situation_text import lacking_in_words
from quorate.families.windows.groups.situation import GroupSituation, Phase, ResourceState

FILES = Group(
    "Files",
    (
        Resource("Disk 7"),
        Resource("IP"),
        Resource("Name", depends_on=Dependency((("IP",),))),
    ),
)
CLUSTER = Cluster("c", (Node("A"), Node("B")), NodeMajority(), groups=(FILES,))


@pytest.mark.parametrize(
    ("driven", "said"),
    [
        ({"IP", "Name"}, "IP offline"),
        ({"Disk 7", "IP", "Name"}, "Disk 7 and IP offline"),
        ((), "Disk 7 and IP offline"),
    ],
    ids=["the disk is wanted offline", "nothing is", "all of it is"],
)
def test_resources_taken_offline_do_not_hide_the_violation(driven, said):
    states = dict.fromkeys(FILES.resource_names, ResourceState.OFFLINE)
    group = GroupSituation("Files", "A", Phase.SERVING, states, driven=frozenset(driven))
    assert lacking_in_words(GroupNames(CLUSTER), group) == said
