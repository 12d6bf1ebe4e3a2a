"""A proof does not rest on a condition that the files speak against, or on a misread number."""

import pytest

from quorate import InputError
from tests.families.databases.inputs import PATRONI, SENTINEL, added, listing, notes
from tests.families.databases.test_patroni_settings import EXAMPLE

pytestmark = pytest.mark.slow


def with_lag(lag):
    return PATRONI | listing("Leader", "Replica", "Replica", lag=lag)


@pytest.mark.parametrize(
    ("lag", "is_behind"), [("371", True), ("371.0", True), ("1.5", True), ("0.0", False)]
)
def test_a_lag_may_have_a_fraction(load, lag, is_behind):
    assert ("unhealthy-status" in notes(load(with_lag(lag)))) == is_behind


@pytest.mark.parametrize("lag", ["1,024", "3e2", "-1", "371 MB"])
def test_an_unreadable_lag_is_refused(load, lag):
    with pytest.raises(InputError, match="not a number"):
        load(with_lag(lag))


@pytest.mark.parametrize(
    ("line", "is_healthy"),
    [
        ("master_repl_offset:900", True),
        ("master_repl_offset:900000000.0", False),
        ("used_memory:1.5G", False),
        ("connected_slaves:0.0", False),
    ],
)
def test_a_figure_of_redis_is_a_whole_number(load, line, is_healthy):
    files = SENTINEL | {"h1/info.txt": f"# Stats\nrdb_last_bgsave_status:ok\n{line}\n"}
    assert ("not-ready" not in notes(load(files))) == is_healthy


@pytest.mark.parametrize(
    ("allowlist", "is_excluded"),
    [
        ("[127.0.0.1]", True),
        ("[127.0.0.1]\n  allowlist_include_members: true", True),
        ("[0.0.0.0/0]", False),
        ("[db1]", False),
    ],
)
def test_failsafe_mode_needs_the_members_in_the_allowlist(load, allowlist, is_excluded):
    files = added(EXAMPLE, "failsafe_mode: true", "show-config.yml")
    files = {
        name: text.replace("restapi:\n", f"restapi:\n  allowlist: {allowlist}\n")
        for name, text in files.items()
    }
    assert ("doubtful-setting" in notes(load(files))) == is_excluded
