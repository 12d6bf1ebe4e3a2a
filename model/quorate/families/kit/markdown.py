"""Separates the fenced code blocks of a Markdown page from its prose."""

from collections.abc import Sequence

lazy from markdown_it import MarkdownIt


def with_languages(lines: Sequence[str]) -> list[tuple[str | None, str]]:
    """Return each line with the language of its code block, or None for prose and fences."""
    rows: list[tuple[str | None, str]] = [(None, line) for line in lines]
    # Without the rule for indented code, a fence also counts inside an admonition.
    for token in MarkdownIt().disable(["code", "inline"]).parse("\n".join(lines)):
        if token.type == "fence" and token.map:
            (start, end), language = token.map, "".join(token.info.lower().split()[:1])
            rows[start:end] = [(None, "")] * (end - start)
            for number, line in enumerate(token.content.removesuffix("\n").split("\n"), start + 1):
                rows[number : number + 1] = [(language, line)]
    return rows
