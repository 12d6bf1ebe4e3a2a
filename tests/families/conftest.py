"""Installs families as a package would: with an entry point in a *.dist-info folder."""

import os
import sys
from pathlib import Path

import pytest

from quorate.checker.installed import families


@pytest.fixture
def install(tmp_path_factory, monkeypatch):
    """Takes lines of entry points, and the source of a module `plugin` that they may name."""

    def install(*entries, plugin=""):
        site = tmp_path_factory.mktemp("site")
        info = site / f"{site.name}-1.dist-info"
        info.mkdir()
        files = {
            info / "METADATA": f"Metadata-Version: 2.1\nName: {site.name}\nVersion: 1\n",
            info / "entry_points.txt": "\n".join(["[quorate.families]", *entries]),
            site / "plugin.py": plugin,
        }
        for path, text in files.items():
            path.write_text(text, encoding="utf-8")
        for folder in (Path(__file__).parent, site):
            monkeypatch.syspath_prepend(folder)
            monkeypatch.setenv("PYTHONPATH", str(folder), prepend=os.pathsep)
        sys.modules.pop("plugin", None)
        families.cache_clear()

    yield install
    sys.modules.pop("plugin", None)
    families.cache_clear()
