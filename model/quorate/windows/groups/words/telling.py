"""All sentences of an account: the start, the steps, the end, and the captions of its picture."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property

from quorate.drawing.names import written
from quorate.values import dataclass
from quorate.windows.groups.reasons.account import Account
from quorate.windows.groups.reasons.caveats import caveats
from quorate.windows.groups.reasons.entries import Entry, entries
from quorate.windows.groups.reasons.facts import Fact, Kind
from quorate.windows.groups.reasons.hindrances import Keeps, hindrances
from quorate.windows.groups.reasons.resting import chosen, resting
from quorate.windows.groups.reasons.seen import Seen
from quorate.windows.groups.reasons.transition import Transition
from quorate.windows.groups.reasons.violated import violated
from quorate.windows.groups.situation import ResourceState
from quorate.windows.groups.verbs import Verb
from quorate.windows.groups.words.caveats_in_words import caveat_in_words
from quorate.windows.groups.words.events import sentence_of, who_goes_with_it
from quorate.windows.groups.words.facts_in_words import fact_in_words
from quorate.windows.groups.words.group_names import GroupNames
from quorate.windows.groups.words.hindrances_in_words import hindrance_in_words
from quorate.windows.groups.words.reasons_in_words import ReasonsInWords
from quorate.windows.groups.words.situation_in_words import SituationInWords


@dataclass(frozen=True)
class Telling:
    """The sentences of one account."""

    account: Account

    @cached_property
    def names(self) -> GroupNames:
        return GroupNames(self.account.cluster)

    @cached_property
    def _reasons(self) -> ReasonsInWords:
        return ReasonsInWords(self.account, self.names)

    @cached_property
    def _short_reasons(self) -> ReasonsInWords:
        """For a picture, which names the broken rule at its top."""
        unsaid = replace(self.account.frame, deviation=None)
        return ReasonsInWords(replace(self.account, frame=unsaid), self.names)

    @cached_property
    def _situation(self) -> SituationInWords:
        return SituationInWords(self.names)

    def sentences(self, entry: Entry) -> list[str]:
        """All sentences about a step or the start."""
        step = entry.step
        if step is None:
            return list(self._opening())
        return [
            *self._happened(step),
            *(self._reasons.cause(cause) for cause in entry.causes),
            *self._reasons.breach(entry),
            *(self._reasons.effect(step, effect) for effect in entry.effects),
        ]

    def caption(self, entry: Entry) -> str:
        """A short text for a picture, which shows the rest: what happened, which rule it broke, and
        what was lost."""
        step = entry.step
        if step is None:
            return " ".join(self._owners())
        breaches = (cause for cause in entry.causes if cause.why.breaks_rule)
        losses = (effect for effect in entry.effects if effect.fate.is_loss)
        said = [
            *self._happened(step),
            *(self._short_reasons.cause(cause) for cause in breaches),
            *self._short_reasons.breach(entry),
            *(self._short_reasons.effect(step, effect) for effect in losses),
        ]
        return " ".join(said)

    def row(self, entries: Sequence[Entry]) -> str:
        """The caption for steps that share a row."""
        *_, last = entries
        if len(entries) == 1 or last.step is None:
            return self.caption(last)
        step = last.step
        changed = {e.step.event.resource for e in entries if e.step is not None}
        things = self.names.things_listed({name for name in changed if name is not None})
        where = self.names.node(step.old.owner)
        match step.verb:
            case Verb.START | Verb.COME_ONLINE:
                return f"{things} come online on {where}, one after another."
            case _:
                return f"{things} go offline on {where}, one after another."

    def captions(self) -> list[str]:
        """The captions of all steps."""
        return [self.caption(entry) for entry in entries(self.account)]

    def _happened(self, step: Transition) -> Iterator[str]:
        yield sentence_of(self.names, step)
        yield from who_goes_with_it(self.names, step)

    def violation(self) -> str:
        """What is wrong, as a sentence. If the run does not show it, what is true of every run that
        violates the claim."""
        said = self._said(self.wrong) if self.wrong else written(self.account.frame.violation)
        return self.names.sentence(said)

    @cached_property
    def wrong(self) -> Fact | None:
        return violated(self.account)

    @cached_property
    def rests_on(self) -> Sequence[Fact]:
        """The facts that the run depends on, after the steps that led to its end."""
        if self.wrong is None:
            return []
        return chosen(
            resting(Seen(self.account), self.wrong), self.wrong, self.account.frame.because
        )

    def _said(self, fact: Fact) -> str:
        return fact_in_words(self.names, self.account.end.group(fact.group), fact)

    def reasons(self) -> list[str]:
        """Why the claim was broken, and what keeps it so. If it is not known what breaks it,
        describes the last situation."""
        said = [self.names.sentence(self._said(fact)) for fact in self.rests_on]
        if self.wrong is None:
            said += self._end()
        is_said = any(fact.kind is Kind.SUBNET for fact in self.rests_on)
        kept = (h for h in hindrances(self.account) if not (is_said and h.keeps is Keeps.NO_SUBNET))
        return [*said, *(hindrance_in_words(self.names, found) for found in kept)]

    def _end(self) -> Iterator[str]:
        end = self.account.end
        for group in self.account.groups_shown:
            yield from self._situation.twice(end, group.name)
            yield from self._situation.group(end, group.name)

    def conclusion(self) -> list[str]:
        """What is wrong, why, and what repeats."""
        return [self.violation(), *self.reasons(), *self.for_ever()]

    def caveats(self) -> list[str]:
        """Facts that the run depends on and that the file does not give."""
        return [caveat_in_words(self.names, caveat) for caveat in caveats(self.account)]

    def _opening(self) -> Iterator[str]:
        start = self.account.start
        yield from self._situation.nodes(start)
        for group in self.account.groups_shown:
            yield from self._situation.group(start, group.name)

    def _owners(self) -> Iterator[str]:
        start = self.account.start
        for group in self.account.groups_shown:
            now = start.group(group.name)
            is_offline = set(now.states.values()) == {ResourceState.OFFLINE}
            remark = ", which is offline" if is_offline else ""
            yield f"{self._situation.owner(start, now)}{remark}."

    def for_ever(self) -> Iterator[str]:
        """What repeats. A picture shows it with an arrow."""
        start, steps = self.account.loop_start, self.account.steps
        if start is None:
            return
        if self.account.stands_still and any(f.kind is Kind.RETRIED for f in self.rests_on):
            yield "From here on, nothing happens but these attempts."
        elif self.account.stands_still:
            yield "From here on, nothing changes any more."
        elif start + 1 == steps:
            yield f"From here on, step {steps} repeats for ever."
        else:
            yield f"From here on, steps {start + 1} to {steps} repeat for ever."
