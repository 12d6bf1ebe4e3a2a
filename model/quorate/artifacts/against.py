"""Checks whether a certificate belongs to a claim that given files make today."""

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import field, replace
from functools import cached_property
from itertools import zip_longest
from pathlib import Path

from quorate.asking.lacking import Lacking
from quorate.evidence.binding import Bound
from quorate.evidence.manifest import Manifest, Statement
from quorate.evidence.texts import json_text, sha256
from quorate.importers import read_cluster
from quorate.inquiry.alike import are_one
from quorate.inquiry.certify import statement
from quorate.inquiry.claim import Claim, Expectation
from quorate.inquiry.finding import Question, questions_about
from quorate.inquiry.load import load_claims
from quorate.inquiry.seam import Circumstances, Model
from quorate.system.writing import property_data
from quorate.telling.archive import Families
from quorate.values import dataclass
from quorate.windows.catalogue import claims_about
from quorate.windows.membership.claims.catalogue import asked_by_name


@dataclass
class Claims:
    """The claims that cluster files and claim files make: the `usual` ones, and those that are
    asked only `by_name`."""

    usual: tuple[Claim, ...]
    by_name: tuple[Claim, ...] = ()
    _built: dict[Circumstances, tuple[Model, Bound]] = field(default_factory=dict)

    @classmethod
    def of(cls, files: Iterable[Path], beside: Path | None = None) -> "Claims":
        """`beside` is the supplement of exports. Raises `InputError` for a file without claims."""
        each = [_claims_in(file, beside) for file in files]
        return cls(
            tuple(claim for one in each for claim in one.usual),
            tuple(claim for one in each for claim in one.by_name),
        )

    def uncertified(self, certified: Iterable[tuple[str, str]]) -> Iterator[Claim]:
        """The usual claims that should hold, but are not among the `certified` ones, which are
        given by the name of their subject and their title."""
        left = Counter(certified)
        for claim in dict.fromkeys(self.usual):
            key = claim.subject.name, claim.title
            if claim.expectation is Expectation.HOLDS:
                left[key] -= 1
                if left[key] < 0:
                    yield claim

    def objections(self, manifest: Manifest) -> Iterator[str]:
        """Reasons why the certificate belongs to none of the claims."""
        said = manifest.statement
        question = self._asked(said)
        if question is None:
            yield self._why_strange(said)
            return
        if replace(statement(question, said.circumstances), also=said.also) != said:
            yield "the claim says something else today"
        yield from self._of_other_shapes(question, said.also)
        try:
            model, bound = self._model(question.claim.circumstances)
            property_ = property_data(question.asks(model))
        except (ValueError, TypeError) as error:
            yield f"the claim cannot be made today: {error}"
            return
        if sha256(bound.text) != manifest.system_sha256:
            yield "the claim is about another system today"
        if property_ != manifest.claim:
            yield "the claim asks something else today"

    @cached_property
    def _questions(self) -> Mapping[str, Sequence[Question]]:
        """Everything that can be proved, by title."""
        found: dict[str, list[Question]] = {}
        for claim in (*self.usual, *self.by_name):
            for question in questions_about(claim, thorough=False):
                found.setdefault(question.title, []).append(question)
        return found

    def _asked(self, said: Statement) -> Question | None:
        """The question with this title and these circumstances."""
        then = json_text(said.circumstances)
        namesakes = self._questions.get(said.claim, ())
        return next((q for q in namesakes if _circumstances(q.claim) == then), None)

    def _of_other_shapes(self, question: Question, also: Iterable[str]) -> Iterator[str]:
        """Reasons why the certificate does not cover the other claims that it names: nobody makes
        them about the same subject today, or they have another shape."""
        for title in also:
            own = [
                other
                for other in self._questions.get(title, ())
                if other.claim.subject == question.claim.subject
            ]
            if not own:
                yield f"nobody claims {title!r} here"
            elif not any(are_one(question, other) for other in own):
                yield f"{title!r} is not the same claim in other names today"

    def _why_strange(self, said: Statement) -> str:
        """Why no claim matches."""
        namesakes = [question.claim for question in self._questions.get(said.claim, ())]
        about = [claim for claim in namesakes if claim.subject.name == said.name]
        if not namesakes:
            return f"nobody claims {said.claim!r} here"
        if not about:
            return f"nobody claims this of {said.name!r} here"
        then, now = map(json.loads, (json_text(said.circumstances), _circumstances(about[0])))
        where = _difference(then, now)
        return f"it was proved under other circumstances than those of today: {where}"

    def _model(self, circumstances: Circumstances) -> tuple[Model, Bound]:
        """Keeps only the last model: certificates about the same system come one after another."""
        if circumstances not in self._built:
            self._built.clear()
            model = circumstances.model()
            self._built[circumstances] = (model, Bound(model.system))
        return self._built[circumstances]


def _difference(then: object, now: object, key: str = "") -> str:
    """The first place in which two JSON values differ."""
    inside: dict[str, tuple[object, object]] = {}
    if isinstance(then, dict) and isinstance(now, dict):
        inside = {f"{key}.{name}": (then.get(name), now.get(name)) for name in then | now}
    elif isinstance(then, list) and isinstance(now, list):
        inside = {f"{key}[{place}]": pair for place, pair in enumerate(zip_longest(then, now))}
    for place, (one, other) in inside.items():
        if one != other:
            return _difference(one, other, place)
    was, is_ = ("absent" if one is None else json.dumps(one) for one in (then, now))
    return f"{key.lstrip('.')} was {was} and is {is_}"


def _claims_in(file: Path, beside: Path | None) -> Claims:
    if _holds_claims(file):
        return Claims(tuple(load_claims(file)))
    read = read_cluster(file, beside)
    lacking = Lacking(read.cluster, read.requirements, read.unmodelled)

    def asked(*claims: Claim) -> tuple[Claim, ...]:
        return tuple(claim for claim in claims if lacking.of(claim) is None)

    usual = asked(*claims_about(read.cluster, read.requirements), *lacking.in_one_reading())
    return Claims(usual, asked(*asked_by_name(read.cluster)))


def _holds_claims(file: Path) -> bool:
    """Whether this is a claim file or a folder of them, and not a cluster file."""
    if file.is_dir():
        return any(file.rglob("*.py")) or not any(file.iterdir())
    return file.suffix.lower() == ".py"


def _circumstances(claim: Claim) -> str:
    return json_text(Families().written(claim, None))
