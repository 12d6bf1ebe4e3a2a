"""The names of the claims about groups, taken from their templates."""

from quorate.families.windows.groups.claims import (
    availability,
    memory,
    mistakes,
    ownership,
    sites,
    templates,
)
from quorate.families.windows.membership.claims.names import CAN_RUN_AFTER
from quorate.families.windows.names import OF_COPIES

TEMPLATES = [
    value
    for module in (templates, availability, memory, mistakes, ownership)
    for value in vars(module).values()
    if isinstance(value, templates.ClaimTemplate)
]

OF_GROUPS = (
    *dict.fromkeys(template.name for template in TEMPLATES),
    # The templates about sites are made for each cluster.
    *(sites.CAN_RUN, sites.DATA_IN_REACH),
    *(CAN_RUN_AFTER + fault for fault in ("cut", "partition", "risk")),
    *OF_COPIES,
)

WITHOUT_VOTES = frozenset(template.name for template in TEMPLATES if not template.needs_votes)
"""If the votes of a cluster are not modelled, only these claims about groups are checked."""
