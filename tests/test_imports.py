"""Which packages may import which (docs/extending/architecture.md)."""

import ast
import re
import subprocess
import sys
from collections import Counter
from functools import cache
from pathlib import Path

import networkx as nx
import pytest

from quorate.families import BUILT_IN, BUILT_ON

SOURCE = Path(__file__).resolve().parents[1] / "model"
FILES = {
    ".".join(file.relative_to(SOURCE).with_suffix("").parts).removesuffix(".__init__"): file
    for file in sorted(SOURCE.glob("quorate/**/*.py"))
}

LAYERS = [
    {"errors", "naming", "text", "version"},
    {"files", "system", "drawing"},
    {"spec"},
    {"engines", "evidence"},
    {"workers"},
    {"checker"},
    {"report"},
    {"families"},
    {"inputs"},
    {"analysis"},
    {"cli", "pytest_plugin"},
    {"__main__"},
]
LEVEL = {package: level for level, layer in enumerate(LAYERS) for package in layer}
WINDOWS = "quorate.families.windows"


def statements(node):
    """Like `ast.walk`, but skips the expressions, which are most of a tree."""
    for block in ("body", "handlers", "cases", "orelse", "finalbody"):
        for inner in getattr(node, block, ()):
            yield inner
            yield from statements(inner)


def imported(source, package):
    """Every dotted name that the source imports, also inside functions."""
    for node in statements(ast.parse(source)):
        match node:
            case ast.Import(names=names):
                yield from (alias.name for alias in names)
            case ast.ImportFrom(module=module, names=names, level=level):
                above = package[: len(package) - level + 1] if level else ()
                base = ".".join((*above, *([module] if module else [])))
                yield from (f"{base}.{alias.name}" for alias in names)


@cache
def imports_of(module):
    file = FILES[module]
    return set(imported(file.read_text("utf-8"), file.relative_to(SOURCE).parent.parts))


def within(package, names):
    return {name for name in names if f"{name}.".startswith(f"{package}.")}


def imports_below(package):
    modules = within(package, FILES)
    assert modules
    return {name for module in modules for name in imports_of(module)}


def test_relative_and_nested_imports_are_found():
    source = "from ..engines import bmc\ndef f():\n    import quorate.cli\n    from . import g"
    names = ["quorate.engines.bmc", "quorate.cli", "quorate.evidence.g"]
    assert list(imported(source, ("quorate", "evidence"))) == names


def test_every_package_is_in_a_layer():
    assert {name.split(".")[1] for name in FILES if "." in name} == {*LEVEL}


@pytest.mark.parametrize("package", sorted(LEVEL.keys() - LAYERS[0]))
def test_a_package_imports_only_from_lower_layers(package):
    names = within("quorate", imports_below(f"quorate.{package}")) - {"quorate"}
    used = {name.split(".")[1] for name in names}
    assert not {other for other in used - {package} if LEVEL.get(other, -1) >= LEVEL[package]}


@cache
def import_graph():
    return nx.DiGraph(
        (module, name if name in FILES else name.rpartition(".")[0])
        for module in FILES
        for name in within("quorate", imports_of(module))
    )


def test_no_files_import_each_other_in_a_cycle():
    assert not [part for part in nx.strongly_connected_components(import_graph()) if len(part) > 1]


def constructs(module, name):
    source = FILES[module].read_text("utf-8")
    return name in source and any(
        (isinstance(node, ast.Call) and ast.unparse(node.func).rpartition(".")[2] == name)
        or (isinstance(node, ast.alias) and node.name == name and node.asname)
        for node in ast.walk(ast.parse(source))
    )


@pytest.mark.parametrize(
    ("name", "modules"),
    [
        ("ProofFound", "checker.deciding.accept"),
        ("NeverHappens", "checker.deciding.accept"),
        ("Exhausted", "checker.specs.python_checker"),
        # The second module reads a certificate, only to rebuild its obligations.
        ("AnySizeProof", "evidence.first_order evidence.first_order_data"),
    ],
)
def test_only_trusted_modules_construct_a_proof(name, modules):
    found = {module.removeprefix("quorate.") for module in FILES if constructs(module, name)}
    assert found == set(modules.split())


INTERPRETER = (
    "spec.choices spec.debugger spec.diagrams.processes spec.indexes spec.instance "
    "spec.free_constants naming "
    "spec.interpreter spec.language spec.liveness spec.order spec.processes spec.reading "
    "spec.siblings spec.sources spec.types spec.values errors text"
)
HISTORIES = "spec.history spec.history_summaries spec.libraries spec.linearizability spec.snapshots"
TRUSTED = {
    "evidence.proof_checker evidence.certificates.systems evidence.first_order": (
        "evidence.certificates.texts evidence.cores evidence.first_order_data evidence.invariants "
        "evidence.liveness evidence.obligation evidence.wellformed system errors text "
        "evidence.abstractions evidence.goals"
    ),
    "evidence.replay": "system errors text",
    "engines.spec_search": f"spec.network spec.weights {HISTORIES} {INTERPRETER}",
    "evidence.plain_search": f"evidence.spec_replay {HISTORIES} {INTERPRETER}",
}
"""The checks that docs/soundness.md names as trusted, each with everything that it imports."""

TACTICS = "quorate.evidence.tactics"


def test_the_untrusted_tactics_change_a_goal_only_through_its_rules():
    for node in ast.walk(ast.parse(FILES[TACTICS].read_text("utf-8"))):
        if isinstance(node, ast.Attribute) and ast.unparse(node.value) != "self":
            assert isinstance(node.ctx, ast.Load)
            assert not node.attr.startswith("_")


@pytest.mark.parametrize("check", TRUSTED)
def test_a_trusted_check_imports_only_trusted_modules(check):
    def modules(packages):
        return {module for name in packages.split() for module in within(f"quorate.{name}", FILES)}

    graph, roots = nx.restricted_view(import_graph(), [TACTICS], []), modules(check)
    reached = {module for root in roots & set(graph) for module in nx.descendants(graph, root)}
    assert reached
    assert not reached - roots - modules(TRUSTED[check])


@pytest.mark.parametrize(
    ("package", "forbidden"),
    [
        *(
            (f"quorate.{package}", f"quorate.families.{family}")
            for package in ("inputs", "analysis", "cli", "pytest_plugin")
            for family in BUILT_IN
        ),
        ("quorate.families.kit", "quorate.families.deployment"),
        ("quorate.engines", "quorate.system.transforms.transform"),
        ("quorate.engines", "quorate.system.transforms.reduction"),
        (f"{WINDOWS}.membership", f"{WINDOWS}.groups"),
        *(
            (f"{WINDOWS}.{model}.{part}", f"{WINDOWS}.{model}.{other}")
            for model in ("membership", "groups")
            for part, other in (("claims", "rules"), ("rules", "claims"))
        ),
    ],
)
def test_a_package_does_not_import(package, forbidden):
    assert not within(forbidden, imports_below(package))


def test_the_windows_configuration_needs_only_the_standard_library():
    names = imports_below(f"{WINDOWS}.config")
    assert {name.split(".")[0] for name in names} - {"quorate"} <= sys.stdlib_module_names
    assert not within("quorate.system", names)


def modules_after(program):
    report = "import atexit, sys; atexit.register(lambda: print('loaded:', *sys.modules))"
    command = [sys.executable, "-c", f"{report}\n{program}"]
    run = subprocess.run(command, capture_output=True, text=True, timeout=60, check=True)
    return set(run.stdout.split("loaded:")[-1].split())


def test_help_does_not_load_z3():
    modules = modules_after("from quorate.cli import main; main(['--help'])")
    assert "quorate.cli" in modules
    assert "z3" not in modules


@pytest.mark.slow
def test_check_does_not_load_the_other_commands():
    modules = modules_after("from quorate.cli import main; main(['check', '--help'])")
    assert within("quorate.analysis", modules) == {"quorate.analysis", "quorate.analysis.check"}
    assert not within("quorate.families", modules)


@pytest.mark.slow
def test_the_api_does_not_load_the_optional_dask():
    modules = modules_after("from quorate import *")
    assert "z3" in modules
    assert "distributed" not in modules


NOT_FOR_A_PASS = re.compile(
    r"(graphviz|wasmtime|jinja2|networkx|numpy|cvc5|distributed)\b"
    r"|quorate\.(drawing\.(dot|rows|chain)|spec\.(slips|diagrams\.trace)|checker\.vmt_files)"
    r"|quorate\.report\.(html|files\.(pictures|certificates)|formats\.(junit|sarif|markdown))"
    r"|quorate\.families\..*\.(picture|review|what_if\.answer|databases\.reproduction)"
    r"|quorate\.families\.(windows\.(advice|what_if)|deployment\.kubernetes\.documents)"
)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="workers are forked only on Linux")
@pytest.mark.parametrize(
    ("family", "example"),
    [
        ("corosync", "corosync-three-nodes.conf"),
        ("etcd", "etcd-three-zones"),
        ("pacemaker", "pacemaker-drbd.crm"),
        ("patroni", "patroni-synchronous"),
        ("proxmox", "proxmox-ceph"),
        ("sentinel", "sentinel-three-hosts"),
        ("windows", "availability-group.toml"),
    ],
)
def test_a_passing_check_loads_only_what_it_needs_and_only_once(family, example, monkeypatch):
    monkeypatch.setenv("QUORATE_START_METHOD", "fork")
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    path = SOURCE / "quorate" / "families" / family / "examples" / example
    # With -v, Python also reports the imports of the workers.
    command = [sys.executable, "-v", "-m", "quorate", "check", "--jobs", "2", path]
    run = subprocess.run(command, capture_output=True, text=True, timeout=300, check=True)
    loads = Counter(re.findall(r"import '([\w.]+)'", run.stderr))
    # The takeover of the DRBD example can be estimated only by simulating it.
    needed = (".what_if.answer",) if family == "pacemaker" else ()
    assert not [name for name in loads if NOT_FOR_A_PASS.match(name) and not name.endswith(needed)]
    assert not [name for name in within("quorate", loads) if loads[name] > 1]
    families = {name for name in BUILT_IN if f"quorate.families.{name}.family" in loads}
    assert families - {BUILT_ON.get(family)} == {family}
