"""Asks the families that run on corosync for their waits and data answers."""

from unittest.mock import patch

import quorate
from quorate.checker.data_loss import DataAnswer
from quorate.checker.faults import Detail, steps_in
from quorate.checker.waits import Wait


def load(path, files, settings=""):
    """Load the files with an objective, which must reach the family."""
    for name, text in files.items():
        (path / "lab" / name).parent.mkdir(parents=True, exist_ok=True)
        (path / "lab" / name).write_text(text, encoding="utf-8")
    (path / "with.toml").write_text(f"{settings}\n[objectives]\ntakeover = 60", encoding="utf-8")
    loaded = quorate.load(path / "lab", supplement=path / "with.toml")
    assert loaded.family.objectives(loaded.config).takeover == 60
    return loaded


def _outcomes(loaded, step):
    answer = loaded.family.what_if(loaded, steps_in([step]), detail=Detail.OUTCOMES)
    assert answer.outcomes, answer.reason
    return answer.outcomes


def span(loaded, step):
    wait = Wait.either(outcome.wait for outcome in _outcomes(loaded, step))
    return None if wait.unknown else (wait.least, wait.most)


def loss(loaded, step):
    answers = [answer for outcome in _outcomes(loaded, step) for answer in outcome.losses.values()]
    assert answers
    return DataAnswer.worst(answers).loss.value


def unusual(loaded):
    return [note.subjects[0] for note in loaded.notes if note.id == "unusual-timer"]


def required(loaded):
    """Return the takeovers by their steps, after comparing any shortcut with the simulation."""
    quick = [*loaded.family.takeovers(loaded, required_only=True)]
    with patch.object(type(loaded.family), "certain_takeover", return_value=None):
        simulated = [*loaded.family.takeovers(loaded, required_only=True)]
    assert [one.to_json() for one in quick] == [one.to_json() for one in simulated]
    return {takeover.step: takeover for takeover in quick}
