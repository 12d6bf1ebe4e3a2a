"""The keys for settings that no model reads."""

from quorate.importers.key import Key, Shape
from quorate.importers.touches import Touches

UNMODELLED_KEYS = (
    Key(
        "unmodelled",
        Shape.TABLES,
        "Settings that no model reads and that could change a verdict. The claims that they may "
        "affect are UNKNOWN. `quorate convert` writes them.",
        "[[unmodelled]]",
        otherwise="none",
    ),
    Key(
        "unmodelled[].setting",
        Shape.TEXT,
        "The setting and its value, as the vendor writes it.",
        'setting = "Priority = 0"',
        required=True,
    ),
    Key(
        "unmodelled[].touches",
        Shape.TEXT,
        "The claims that it may affect: all that depend on votes, those about membership, about "
        "survival, or about groups.",
        'touches = "groups"',
        required=True,
        choices=tuple(kind.value for kind in Touches),
    ),
    Key(
        "unmodelled[].why",
        Shape.TEXT,
        "What it does, and why that matters.",
        'why = "a group that does not start by itself is not modelled"',
        required=True,
    ),
    Key(
        "unmodelled[].about",
        Shape.TEXTS,
        "Only claims about these groups.",
        'about = ["SQL"]',
        otherwise="all groups",
        least=1,
    ),
    Key(
        "unmodelled[].claims",
        Shape.TEXTS,
        "Only claims with these names, whatever their number of faults.",
        'claims = ["next-owner"]',
        otherwise="all claims",
        least=1,
    ),
)
