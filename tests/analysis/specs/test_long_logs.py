"""A step checks only what a long container has gained, and must still notice every mistake."""

import json
import re
from dataclasses import dataclass

import pytest

import quorate as q


@dataclass(frozen=True)
class Entry:
    value: int


class Growing(q.Spec):
    log: list[Entry] = []
    seen: set[int] = set()
    places: dict[int, int] = {}
    rows: list[list[int]] = []

    @q.action
    def add(self, value: int) -> None:
        self.log.append(Entry(value))
        self.seen.add(value)
        self.places[value] = len(self.log)
        self.rows.append([value])

    @q.action
    def append_text(self) -> None:
        self.log.append("text")

    @q.action
    def overwrite_with_text(self) -> None:
        self.log[0] = "text"

    @q.action
    def add_text(self) -> None:
        self.seen.add("text")

    @q.action
    def map_to_text(self) -> None:
        self.places[0] = "text"

    @q.action
    def nest_text(self) -> None:
        self.rows[0].append("text")

    @q.action
    def overwrite_with_float(self) -> None:
        self.log[0] = Entry(0.0)

    @q.action
    def swap_in_float(self) -> None:
        self.seen = self.seen - {0} | {0.0}

    @q.action
    def use_float_key(self) -> None:
        self.places[0.0] = self.places.pop(0)

    @q.action
    def rewrite(self) -> None:
        self.log[0] = Entry(-1)

    @q.action
    def extend_row(self) -> None:
        self.rows[0].append(-1)

    @q.each_step
    def only_grows(self, after) -> bool:
        count = len(self.log)
        return after.log[:count] == self.log and after.rows[:count] == self.rows


def replayed(folder, *actions):
    entries = [{"action": "add", "arguments": {"value": value}} for value in range(50)]
    entries += ({"action": action} for action in actions)
    (log := folder / "log.jsonl").write_text("\n".join(map(json.dumps, entries)), encoding="utf-8")
    return q.replay(Growing, log)


def test_a_long_log_is_allowed(tmp_path):
    replay = replayed(tmp_path)
    assert (replay.verdict, replay.steps) == ("allowed", 50)


@pytest.mark.parametrize(
    "action", [name for name in vars(Growing) if re.search("text|float", name)]
)
def test_a_late_value_of_the_wrong_type_is_not_allowed(tmp_path, action):
    replay = replayed(tmp_path, action)
    assert (replay.verdict, replay.steps) == ("not allowed", 50)
    assert "outside its type" in replay.reasons[0]


@pytest.mark.parametrize("action", ["rewrite", "extend_row"])
def test_a_step_does_not_change_the_state_before_it(tmp_path, action):
    replay = replayed(tmp_path, action)
    assert (replay.verdict, replay.steps) == ("violated", 51)
