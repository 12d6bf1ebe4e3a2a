"""quorate and the real programs accept the same values for each modelled setting.

Each module in `values` lists the settings of one program, and asks both sides about a value.
"""

import pkgutil
import shutil
from importlib import import_module

import pytest

from tests.oracles import values
from tests.sweeping import one_in

MODULES = {
    own.name: import_module(f"{values.__name__}.{own.name}")
    for own in pkgutil.iter_modules(values.__path__)
}


def cases():
    """CI tries one good and one bad value of each type."""
    types = {}
    for program, module in MODULES.items():
        for name, kind in module.settings():
            for is_valid, texts in ((True, kind.good), (False, kind.bad)):
                rows = types.setdefault((program, kind.good, kind.bad, is_valid), [])
                rows += ((program, name, text, is_valid) for text in texts)
    return [row for rows in types.values() for row in one_in(len(rows), rows)]


@pytest.mark.parametrize(("program", "name", "text", "is_valid"), cases())
def test_both_agree_on_a_value(tmp_path, program, name, text, is_valid):
    module = MODULES[program]
    if not all(map(shutil.which, module.PROGRAMS)):
        pytest.skip(f"needs {', '.join(module.PROGRAMS)}")
    assert module.by_program(tmp_path, name, text) == is_valid
    assert module.by_quorate(tmp_path, name, text) == is_valid
