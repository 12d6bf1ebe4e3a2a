"""Checks whether a certificate is about what it says itself, if no file says more.

A manifest contains its cluster and assumptions, so its system can be made again. Whether that
cluster is the user's, and what a claim of the user's own says, only their files can tell.
"""

from collections.abc import Iterator, Mapping
from functools import lru_cache

from quorate.errors import InputError
from quorate.evidence.binding import UNREADABLE, Bound
from quorate.evidence.manifest import Manifest
from quorate.evidence.texts import json_object, json_text, sha256
from quorate.inquiry.finding import PREMISE, Asked, Question, questions_about
from quorate.inquiry.seam import Model
from quorate.system.writing import property_data
from quorate.telling.archive import Families
from quorate.values import dataclass
from quorate.windows.claim_names import OF_GROUPS, is_of_membership


def contradictions(manifest: Manifest) -> Iterator[str]:
    """Its system or its name is not that of its circumstances, its title not that of its property,
    or it keeps quiet about a qualification."""
    said = manifest.statement
    if "own" in said.circumstances:
        return
    try:
        made = _made_again(json_text(said.circumstances))
    except (InputError, *UNREADABLE) as error:
        yield f"its cluster or its assumptions cannot be read: {error}"
        return
    if made.system_sha256 != manifest.system_sha256:
        yield "its system is not that of the cluster and the assumptions that it names"
    elif made.name != said.name:
        yield f"its cluster is {made.name!r}, not {said.name!r}"
    elif said.claim in made.questions:
        question = made.questions[said.claim]
        is_premise = question.asked is Asked.PREMISE
        if not made.asks(said.claim, manifest) or said.never_happens != is_premise:
            yield f"what it proves is not {said.claim!r}"
        for lacking in question.qualifications:
            if lacking not in said.qualifications:
                yield f"it leaves out a part of its claim: {lacking}"
    elif _is_of_the_catalogue(said.claim):
        proved = (title for title in made.questions if made.asks(title, manifest))
        if title := next(proved, ""):
            yield f"what it proves is {title!r}, not {said.claim!r}"


def taken_on_trust(manifest: Manifest) -> Iterator[str]:
    """What the certificate says and only the user's files can confirm. requires: it has no
    `contradictions`."""
    said = manifest.statement
    is_own = "own" in said.circumstances
    known = None if is_own else _made_again(json_text(said.circumstances)).questions.get(said.claim)
    if known is None or (known.sentence, known.assumptions) != (said.sentence, said.assumptions):
        yield "only its formulas are confirmed; --against checks that they say what its words say"
    elif said.also:
        yield "that the others have the same shape is not confirmed; --against checks that"


@dataclass(frozen=True)
class _Made:
    """The name of a cluster, its model, the digest of its system, and what the catalogue asks about
    it, by title."""

    name: str
    model: Model
    system_sha256: str
    questions: Mapping[str, Question]

    def asks(self, title: str, manifest: Manifest) -> bool:
        """The question with this title is what the certificate proves."""
        return bool(property_data(self.questions[title].asks(self.model)) == manifest.claim)


@lru_cache(maxsize=1)
def _made_again(written: str) -> _Made:
    """Certificates about one system come one after another."""
    families = Families()
    circumstances, _ = families.read(json_object(written))
    claims, model = families.claims(circumstances), circumstances.model()
    questions = {q.title: q for claim in claims for q in questions_about(claim, thorough=False)}
    return _Made(circumstances.subject.name, model, sha256(Bound(model.system).text), questions)


def _is_of_the_catalogue(title: str) -> bool:
    """Users may give a claim of the catalogue another name, but not that of another one."""
    name = title.partition(" of ")[0].partition("(")[0].removesuffix(PREMISE)
    return is_of_membership(name) or name in OF_GROUPS
