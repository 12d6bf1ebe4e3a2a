"""Refuses bad names, and suggests what to do."""

from collections.abc import Collection, Iterable, Sequence

from quorate.families.kit.names import (
    bare as bare,  # noqa: PLC0414
    nearest as nearest,  # noqa: PLC0414
    one_of as one_of,  # noqa: PLC0414
    rejected,
)
from quorate.families.windows.config.errors import Attribute, Element, Item, Reason, refused


def refuse_bad_names(
    names: Iterable[str], of: Attribute, within: Element = (), *, named: Element = ()
) -> None:
    """Raises `RefusedError` for an empty name, or one that is given twice; Windows ignores case.
    The names belong to the attribute `of` of the element `within`, or to its parts; then `named`
    leads from a part to its name."""
    seen: set[str] = set()
    for index, name in enumerate(names):
        element = (*within, Item(of, index, name), *named)
        if not name.strip():
            raise refused(Reason.EMPTY_NAME, element, "a name is empty", "give it a name")
        if name.casefold() in seen:
            raise refused(
                Reason.NAME_GIVEN_TWICE,
                element,
                f"the name {name!r} is given twice",
                "names must be unique, ignoring case",
            )
        seen.add(name.casefold())


def refuse_unknown_nodes(
    names: Sequence[str], of: Attribute, within: Element, nodes: Sequence[str]
) -> None:
    """Raises `RefusedError` for a name that is not one of `nodes`."""
    for index, name in enumerate(names):
        refuse_unknown_node(name, (*within, Item(of, index, name)), nodes)


def refuse_unknown_node(name: str, element: Element, nodes: Sequence[str]) -> None:
    """Raises `RefusedError` unless `name` is one of `nodes`."""
    if name not in nodes:
        raise refused(
            Reason.UNKNOWN_NODE,
            element,
            f"{rejected(name, nodes)} is not a node of this cluster",
            one_of(name, "nodes", nodes),
        )


def refuse_unknown_site(
    who: str, site: str | None, element: Element, sites: Collection[str]
) -> None:
    """Raises `RefusedError` if the site of `who` is not declared."""
    if site is None or site in sites:
        return
    why = f"{who} is in site {rejected(site, sites)}, which is not declared"
    if sites:
        raise refused(Reason.UNKNOWN_SITE, element, why, one_of(site, "sites", sites))
    raise refused(Reason.NO_SITE_DECLARED, element, why, "declare the site")
