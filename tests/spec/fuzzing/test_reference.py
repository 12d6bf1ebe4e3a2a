"""The reference shares no code with quorate."""

import ast
import subprocess
import sys
from pathlib import Path

FOLDER = Path(__file__).parent

LOST_UPDATE = """
import quorate as q

class Node(q.Sort):
    sizes = (2,)

class Generated(q.Spec):
    count: int = 0

    @q.process(fair="weak")
    def run(self, n: Node):
        seen = self.count
        yield
        self.count = seen + 1

    @q.always
    def counts_all(self):
        return self.count == len(Node) or not all(q.at(self.run, n, "end") for n in Node)

    @q.leads_to
    def counts_one(self):
        return True, self.count > 0
"""

PROGRAM = """
import sys
from reference.properties import verdicts
from reference.search import Graph

found = verdicts(Graph(sys.stdin.read(), size=2, most_calls=100))
print({name: tuple(verdict) for name, verdict in found.items()})
"""


def test_the_reference_imports_only_the_standard_library():
    modules = set()
    for path in (FOLDER / "reference").glob("*.py"):
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.Import):
                modules |= {alias.name for alias in node.names}
            elif isinstance(node, ast.ImportFrom) and node.level != 1:
                modules.add(node.module)
    assert modules
    assert modules <= sys.stdlib_module_names - {"importlib"}


def test_the_reference_finds_a_lost_update_where_quorate_cannot_be_imported():
    # -E ignores PYTHONPATH, and -S hides the installed packages.
    command = [sys.executable, "-E", "-S", "-c", PROGRAM]
    output = subprocess.check_output(command, input=LOST_UPDATE, cwd=FOLDER, text=True)
    assert ast.literal_eval(output) == {
        "no-errors": (True, None),
        "counts-all": (False, 4),
        "counts-one": (True, None),
    }
