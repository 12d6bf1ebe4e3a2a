"""Sphinx configuration for `make docs`.

The source folder is the repository root, so relative links mean the same on the site as in a
checkout. The sidebar is generated from docs/README.md.
"""

import re
import sys
from pathlib import Path

from sphinx.application import Sphinx

import quorate

sys.path.insert(0, str(Path(__file__).parent))

# quorate imports its names lazily, and autodoc sees only the names that are already loaded.
for exported in dir(quorate):
    getattr(quorate, exported)

project = "quorate"
release = quorate.__version__
extensions = ["myst_parser", "sphinx.ext.autodoc", "repository_links"]

root_doc = "docs/README"
include_patterns = [
    "*.md",
    "docs/**",
    "benchmarks/README.md",
    "diagrams/README.md",
    "proofs/README.md",
    "proofs/incidents/README.md",
    "tests/README.md",
    "tests/oracles/README.md",
]
exclude_patterns = [".*", "build"]
myst_heading_anchors = 6
highlight_language = "text"
smartquotes = False  # It would turn the -- of an option into a dash.

default_role = "literal"  # Docstrings mark code with single backticks.
autodoc_default_options = {"members": True, "undoc-members": True}
autodoc_member_order = "bysource"
autodoc_preserve_defaults = True
maximum_signature_line_length = 88
python_use_unqualified_type_names = True
toc_object_entries_show_parents = "hide"

html_theme = "furo"
html_title = f"quorate {release}"
html_extra_path = ["index.html"]
html_static_path = ["wrap.css"]
html_css_files = ["wrap.css"]
html_copy_source = False
html_show_copyright = False

# Sidebar entries in addition to the links in docs/README.md.
MORE_PAGES = {
    "Using quorate": {
        "../diagrams/README.md": "Diagram gallery",
        "../proofs/incidents/README.md": "Public outages",
    },
    "Reference": {"../CHANGELOG.md": "Changelog", "reference/objects.rst": "Python objects"},
    "For maintainers": {
        "../README.md": "Project overview",
        "../CONTRIBUTING.md": "Contributing",
        "../proofs/README.md": "Proofs",
        "../tests/README.md": "Tests",
        "../tests/oracles/README.md": "Tests against the real programs",
        "../benchmarks/README.md": "Benchmarks",
    },
}


def add_sidebar(_app: Sphinx, name: str, source: list[str]) -> None:
    """Append a table of contents for each section of the front page that links to pages."""
    if name != root_doc:
        return
    sections = {}
    for section in source[0].split("\n## ")[1:]:
        links = re.findall(r"\[([^]]+)\]\((\w[\w/-]*\.md)\)", section)
        if links:
            sections[section.splitlines()[0]] = {page: title for title, page in links}
    for caption, pages in MORE_PAGES.items():
        sections[caption].update(pages)
    for caption, pages in sections.items():
        entries = "\n".join(f"{title} <{page}>" for page, title in pages.items())
        source[0] += f"\n```{{toctree}}\n:hidden:\n:caption: {caption}\n\n{entries}\n```\n"


def setup(app: Sphinx) -> None:
    app.connect("source-read", add_sidebar)
