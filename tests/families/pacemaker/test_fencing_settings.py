"""The tables of fencing know what the installed programs list."""

import re
import shutil
import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path
from xml.etree import ElementTree

import pytest

from quorate.families.pacemaker.fencing.parameters import DEFAULTS, REQUIRED, USUAL_PORTS
from quorate.families.pacemaker.fencing.settings import (
    AGENT_PARAMETERS,
    AGENTS,
    FENCER_PARAMETERS,
    PARAMETERS_READ,
    SBD_OPTIONS,
    SBD_VARIABLES,
    Table,
    parameter_name,
)

NO_AGENTS = {"fence_ack_manual", "fence_legacy", "fence_check", "fence_node", "fence_tool"}
WITHOUT_RULES = {"fence_crosslink", "fence_rcd_serial", "fence_aws_vpc_net", "fence_virtd"}


def installed(*patterns: str) -> list[Path]:
    paths = [path for pattern in patterns for path in sorted(Path("/").glob(pattern))]
    if not paths:
        pytest.skip(f"/{patterns[0]} is not installed")
    return paths


@cache
def output(*command: str | Path) -> str:
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False).stdout


def parameters(metadata: str) -> set[str]:
    return {*map(parameter_name, re.findall(r'<parameter name="([^"]+)"', metadata))}


def missing(table: Table, names: Iterable[str]) -> list[str]:
    listed = sorted(names)
    assert listed
    return [name for name in listed if table.entry(name) is None]


def test_every_parameter_of_the_fencer_is_known() -> None:
    fencer = installed("usr/lib*/pacemaker/pacemaker-fenced")[0]
    assert missing(FENCER_PARAMETERS, parameters(output(fencer, "metadata"))) == []


@pytest.mark.external
def test_every_installed_agent_and_its_parameters_are_known() -> None:
    agents = [p for p in installed("usr/sbin/fence_*") if p.name not in NO_AGENTS | WITHOUT_RULES]
    assert [path.name for path in agents if path.name not in AGENTS] == []
    names = {name for path in agents for name in parameters(output(path, "-o", "metadata"))}
    assert missing(AGENT_PARAMETERS, names) == []


@pytest.mark.external
def test_required_parameters_and_defaults_match_the_metadata() -> None:
    for path in (path for path in installed("usr/sbin/fence_*") if path.name in AGENTS):
        metadata = ElementTree.fromstring(output(path, "-o", "metadata"))
        current = {p.get("name"): p for p in metadata.iter("parameter") if not p.get("deprecated")}
        defaults = {name: p.find("content").get("default") for name, p in current.items()}
        marked = {name for name, p in current.items() if p.get("required") == "1"}
        required = {name for name in marked if defaults[name] is None} - {"plug", "port"}
        required |= {"ip"} & current.keys()
        required |= {"devices"} if path.name == "fence_mpath" else set()
        assert set(REQUIRED.get(path.name, ())) == required, path.name
        for name, by_agent in DEFAULTS.items():
            usual = USUAL_PORTS if name == "ipport" else {"0"}
            expected = None if defaults.get(name) in usual else defaults.get(name)
            assert by_agent.get(path.name) == expected, (path.name, name)


def test_required_parameters_of_plugins_match_their_metadata() -> None:
    for path in installed("usr/lib*/stonith/plugins/external/*"):
        required = re.findall(r'<parameter name="([^"]+)"[^>]*required="1"', path.read_text())
        if path.name != "ipmi":  # It checks for parameters that its metadata does not mark.
            assert list(REQUIRED.get(f"external/{path.name}", ())) == required, path.name


def test_every_external_plugin_and_its_parameters_are_known() -> None:
    plugins = installed("usr/lib*/stonith/plugins/external/*")
    assert [path.name for path in plugins if f"external/{path.name}" not in AGENTS] == []
    names = {name for path in plugins for name in parameters(path.read_text())}
    assert missing(AGENT_PARAMETERS, names) == []


def test_every_variable_in_the_shipped_file_of_sbd_is_known() -> None:
    text = installed("etc/default/sbd", "etc/sysconfig/sbd")[0].read_text()
    assert missing(SBD_VARIABLES, re.findall(r"(?m)^#?(SBD_\w+)=", text)) == []


def test_every_option_in_the_usage_text_of_sbd_is_known() -> None:
    # The text is taken from the file, since sbd can reset the machine that runs it.
    program = shutil.which("sbd") or installed("usr/sbin/sbd")[0]
    text = Path(program).read_bytes().decode("latin-1")
    usage = text.partition("Shared storage fencing tool.")[2].partition("Commands:")[0]
    assert missing(SBD_OPTIONS, re.findall(r"(?m)^(-\w)\b", usage)) == []


def test_the_values_of_credentials_are_not_read() -> None:
    secret = re.compile("pass|secret|token|community|apikey|access_key|_kg|login$|user|ssh_options")
    assert [name for name in PARAMETERS_READ if secret.search(name)] == []
    assert {"ip", "plug", "pcmk_host_map", "delay", "action"} <= PARAMETERS_READ
