"""Tells the files that this package makes from those of other people."""

SVG_ROOT = '<svg role="img" lang="en" xml:lang="en"'
"""How every picture begins."""

_SOURCE = "\n\tgraph [bgcolor=white "
"""How `dot` begins the attributes of every source."""


def is_own(content: bytes) -> bool:
    """Whether this is a picture or a DOT source that quorate made."""
    return SVG_ROOT.encode() in content or _SOURCE.encode() in content
