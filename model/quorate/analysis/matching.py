"""Checks whether a certificate is about what it says, and about a claim that is made today.

A manifest contains its cluster and assumptions, so its system can be made again. If the
certificate says that this very code wrote it, any difference is a forgery. If other code wrote
it, the rules may have changed since. Nothing can tell that from a system that somebody made up,
so such a certificate is confirmed for its own text only, and is reported under another heading.
With `--against`, its lemmas are checked again under the current rules.
"""

import json
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from itertools import product
from pathlib import Path
from typing import Any, assert_never

from quorate.checker.claim import Claim, Expectation, StatedDoubt
from quorate.checker.claim_files import CLAIM_FILES, claim_files_in
from quorate.checker.deciding.accept import objection_to
from quorate.checker.deciding.any_size import AnySizeModel
from quorate.checker.deciding.certify import further_conditions, statement
from quorate.checker.deciding.symmetry import are_one
from quorate.checker.installed import families
from quorate.checker.model import Model, Scenario
from quorate.checker.qualifiers import Qualifier, qualifiers, why_unproved
from quorate.checker.query import Query, QueryKind, queries_about
from quorate.checker.selection import Selection
from quorate.checker.single_faults import divided
from quorate.checker.specs.claims import PropertyOf, spec_claim
from quorate.checker.specs.explicit_batch import method_of
from quorate.checker.specs.files import (
    NO_ERRORS_NEEDED,
    Settings,
    SpecScenario,
    spec_claims,
    specs_of,
)
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.python_model import PythonModel
from quorate.checker.specs.translations import spec_of
from quorate.checker.specs.vacuity import why_vacuous
from quorate.checker.trace_lines import SCENARIO_VERSION, Families
from quorate.errors import EvidenceError, InputError
from quorate.evidence.certificates.confirmation import Gap, Key
from quorate.evidence.certificates.differences import (
    RuleComparison,
    first_difference,
    may_be_of_other_rules,
    rule_differences,
)
from quorate.evidence.certificates.manifest import COVER, Manifest, Statement
from quorate.evidence.certificates.renewal import renewed
from quorate.evidence.certificates.systems import UNREADABLE, StoredSystem
from quorate.evidence.certificates.texts import json_object, json_text
from quorate.evidence.first_order_data import StoredFirstOrderSystem, claim_data
from quorate.evidence.translation.agreement import Disagreement
from quorate.inputs.loading import read_inputs
from quorate.spec.debugger import NO_ERRORS
from quorate.system.serialization import property_data
from quorate.text import MASK, masked_label, without_credentials

OTHER_FORMULA = "the property's formula"
_ONLY_FORMULAS = (
    "only its formulas are confirmed; add --against to check that they match its description"
)


def compare(manifest: Manifest, stored: StoredSystem | StoredFirstOrderSystem) -> RuleComparison:
    """Compares a certificate, whose system is `stored`, with the cluster that it contains."""
    statement = manifest.statement
    if "own" in statement.scenario:
        return RuleComparison(remarks=(_ONLY_FORMULAS,))
    if isinstance(stored, StoredFirstOrderSystem):
        return RuleComparison(("it is a proof for any size, but names a specific cluster",))
    try:
        today = _build(json_text(statement.scenario))
    except (InputError, *UNREADABLE) as error:
        return RuleComparison((f"its cluster or its assumptions cannot be read: {error}",))
    differences = rule_differences(stored, today.stored)
    if differences and not may_be_of_other_rules(manifest, stored, today.stored):
        return RuleComparison(
            ("its model does not match the cluster and assumptions that it names",)
        )
    if today.name != statement.name:
        return RuleComparison((f"its cluster is {today.name!r}, not {statement.name!r}",))
    query = today.queries.get(statement.claim)
    if query is None:
        if _is_of_the_catalogue(statement.claim, today) and (title := today.title_of(manifest)):
            return RuleComparison((f"it proves {title!r}, not {statement.claim!r}",))
        # Under other assumptions, a title of the catalogue is not the claim that readers know.
        is_misleading = _is_of_the_catalogue(statement.claim, today) and not differences
        return RuleComparison((), (_ONLY_FORMULAS,), None if is_misleading else differences)
    other_formula = not today.asks(statement.claim, manifest)
    if statement.never_happens != (query.kind is QueryKind.COVER) or (
        other_formula and (manifest.is_of_this_build or today.title_of(manifest))
    ):
        return RuleComparison((f"it does not prove {statement.claim!r}",))
    left_out = [part for part in query.qualifications if part not in statement.qualifications]
    if left_out and manifest.is_of_this_build:
        return RuleComparison(tuple(f"it omits part of its property: {part}" for part in left_out))
    left_out += (f"only if {text}" for text in further_conditions(qualifiers(query.claim)))
    given = query.claim.given
    if given and given not in statement.assumptions:
        left_out.append(f"it has an undeclared assumption: {given}")
        differences = differences or "the property's assumptions"
    if (query.sentence, query.assumptions) != (statement.sentence, statement.assumptions):
        left_out.append(_ONLY_FORMULAS)
    elif statement.also:
        left_out.append(
            "the other properties it lists are not confirmed to be equivalent up to renaming; "
            "add --against to check them"
        )
    return RuleComparison(
        (), tuple(left_out), differences or (OTHER_FORMULA if other_formula else "")
    )


@dataclass(frozen=True)
class _Today:
    """The name of a cluster, its model, its system, and what the catalogue asks about it, by
    title."""

    name: str
    model: Model
    stored: StoredSystem
    queries: Mapping[str, Query]

    def asks(self, title: str, manifest: Manifest) -> bool:
        """The query with this title is what the certificate proves."""
        return bool(property_data(self.queries[title].asks(self.model)) == manifest.claim)

    def title_of(self, manifest: Manifest) -> str:
        """The title of a query that the certificate proves; empty if there is none."""
        return next((title for title in self.queries if self.asks(title, manifest)), "")


@lru_cache(maxsize=1)
def _build(written: str) -> _Today:
    """Certificates about one system come one after another."""
    families = Families()
    scenario, _ = families.read(json_object(written))
    claims, model = families.claims(scenario), scenario.model()
    queries = {q.stored_title: q for claim in claims for q in queries_about(claim, thorough=False)}
    return _Today(scenario.subject.name, model, StoredSystem(model.system), queries)


def _is_of_the_catalogue(title: str, today: _Today) -> bool:
    """Users may give a claim of the catalogue another name, but not that of another one."""
    name = title.partition(" of ")[0].partition("(")[0].removesuffix(COVER)
    names = {query.claim.name.partition("(")[0] for query in today.queries.values()}
    return name in names or any(family.has_claim(name) for family in families().values())


@dataclass(frozen=True)
class Match:
    """How a certificate compares with the nearest claim, the queries that it answers, and the
    further conditions of their proofs."""

    comparison: RuleComparison
    covered: frozenset[Key] = frozenset()
    conditions: tuple[str, ...] = ()


@dataclass
class Claims:
    """The claims that cluster files and claim files make: the `usual` ones, those that are asked
    only `by_name`, and those that are `not_asked`, each with the reason. `limits` has the
    qualifiers of each claim."""

    usual: tuple[Claim, ...]
    by_name: tuple[Claim, ...] = ()
    not_asked: Mapping[Claim, str] = field(default_factory=dict)
    limits: Mapping[Claim, Sequence[Qualifier]] = field(default_factory=dict)
    _built: dict[Scenario, tuple[Model, StoredSystem | StoredFirstOrderSystem]] = field(
        default_factory=dict
    )

    @classmethod
    def of(
        cls,
        files: Sequence[Path],
        supplement: Path | None = None,
        settings: Settings | None = None,
        solved: Sequence[Settings] = (),
    ) -> Claims:
        """Loads the claims in the files. `supplement` belongs to an export. Raises `InputError` for
        a file without claims."""
        claim_files = [file for file in files if _holds_claims(file)]
        others = [file for file in files if file not in claim_files]
        every = [CLAIM_FILES.read(file, None, settings) for file in claim_files]
        every += read_inputs(others, supplement, settings).all_loaded() if others else []
        usual, by_name, not_asked = list[Claim](), list[Claim](), dict[Claim, str]()
        limits: dict[Claim, list[Qualifier]] = {}
        for loaded in every:
            family, config = loaded.family, loaded.config
            for provable, claims in (
                (usual, Selection.of(loaded).claims()),
                (by_name, family.claims_on_request(config)),
            ):
                for claim in divided(claims, family.acceptances(config)):
                    is_stated = isinstance(claim.doubt, StatedDoubt)
                    as_stored = replace(claim, doubt="") if is_stated else claim
                    limits.setdefault(claim, []).extend(loaded.qualifiers(as_stored))
                    if (reason := why_unproved(limits[claim])) is None:
                        provable.append(claim)
                    elif provable is usual:
                        not_asked[claim] = reason
        for spec, condition in product(specs_of(usual), solved):
            with suppress(InputError):  # The certificate then matches no claim.
                own = replace(condition, constants=settings.constants if settings else {})
                for claim in (claim for claim in spec_claims(spec, own) if claim not in limits):
                    by_name.append(claim)
                    limits[claim] = [*qualifiers(claim)]
        return cls(tuple(usual), tuple(by_name), not_asked, limits)

    def match(
        self, manifest: Manifest, stored: StoredSystem | StoredFirstOrderSystem, seconds: float
    ) -> Match:
        """Compares the certificate, whose system is `stored`, with every query that has its
        title and its scenario."""
        statement = manifest.statement
        then = json_text(statement.scenario)
        namesakes = [q for q in self._queries.get(statement.claim, ()) if _is_of(then, q.claim)]
        if not namesakes:
            return Match(RuleComparison((self._why_unmatched(statement),)))
        comparisons = [self._compare(query, manifest, stored, seconds) for query in namesakes]
        own = [q for q, result in zip(namesakes, comparisons, strict=True) if not result.objections]
        others = (other for title in statement.also for other in self._queries.get(title, ()))
        alike = [other for other in others if any(_is_alike(query, other) for query in own)]
        nearest = min(comparisons, key=lambda comparison: len(comparison.objections))
        covered = (*own, *alike)
        limits = (limit for query in covered for limit in self.limits.get(query.claim, ()))
        if isinstance(scenario := namesakes[0].claim.scenario, SpecScenario):
            nearest = replace(nearest, remarks=(*nearest.remarks, *scenario.unmet_condition))
        return Match(nearest, frozenset(map(self._key, covered)), further_conditions(limits))

    def searched(self, statement: Statement) -> tuple[Key, PythonModel, str] | str:
        """The query that an explicit search has answered, with its spec and its method; or why
        there is none."""
        then = json_text(statement.scenario)
        for query in self._queries.get(statement.claim, ()):
            scenario, asked = query.claim.scenario, query.claim.make_property
            if _is_of(then, query.claim) and isinstance(scenario, SpecScenario):
                model = scenario.model()
                python = model.python if isinstance(model, SpecModel) else model
                if isinstance(python, PythonModel) and isinstance(asked, PropertyOf):
                    if python.example:
                        return "a search cannot cover all values of the constants"
                    # A release that could not compile the spec always assumed no-errors.
                    older = replace(query, claim=replace(query.claim, provided=NO_ERRORS_NEEDED))
                    accepted = [{*own.assumptions, *python.tried} for own in (query, older)]
                    if {*statement.assumptions} not in accepted:
                        return "its assumptions differ from the current ones; prove it again"
                    # The search relies on the compiler for the absence of errors and orders.
                    if isinstance(objection := objection_to(model), Disagreement):
                        return str(objection)
                    return self._key(query), python, asked.method
        return self._why_unmatched(statement)

    def relying_on(self, key: Key) -> Iterator[tuple[Key, str]]:
        """Yield the queries, with their methods, that the search for this query must also check."""
        title, place = key
        searched = self._queries[title][place]
        if method_of(searched) == NO_ERRORS and isinstance(model := searched.model(), SpecModel):
            for claim in (c for c in self.usual if c.subject == searched.claim.subject):
                query = Query(claim, QueryKind.CLAIM)
                if method_of(query) in model.relying_on_no_errors:
                    yield self._key(query), method_of(query)

    def why_vacuous(self, statement: Statement, seconds: float) -> str:
        """Return the reason why a valid proof of this statement is no pass, if there is one."""
        then = json_text(statement.scenario)
        own = (q for q in self._queries.get(statement.claim, ()) if _is_of(then, q.claim))
        return next(filter(None, (why_vacuous(query, seconds) for query in own)), "")

    def uncertified(
        self, covered: Container[Key], objected: Container[tuple[str, str]]
    ) -> Iterator[tuple[Claim, Gap]]:
        """The claims whose expected answer needs a certificate, and is not `covered` by one. Leaves
        out what was `objected` to already, by the name of its subject and its title."""

        def has(claim: Claim, kind: QueryKind) -> bool:
            query = Query(claim, kind)
            if kind is QueryKind.COVER and claim.make_cover is None:
                return False
            if (claim.subject.name, query.stored_title) in objected:
                return True
            return self._key(query) in covered

        # An accepted fault needs no proof, and may be the only fault that can happen.
        accepted = (c for c in self.usual if c.fault and not has(c, QueryKind.COVER))
        can_happen = {(claim.subject, claim.whole_title) for claim in accepted}
        for claim in dict.fromkeys(claim for claim in self.usual if not claim.fault):
            match claim.expectation:
                case Expectation.HOLDS:
                    if has(claim, QueryKind.COVER):
                        if (claim.subject, claim.title) not in can_happen:
                            yield claim, Gap.NEVER_HAPPENS
                    elif not any(has(c, QueryKind.CLAIM) for c in (claim, *self._stronger(claim))):
                        yield claim, Gap.MISSING
                case Expectation.NEVER_HAPPENS:
                    if not has(claim, QueryKind.COVER):
                        yield claim, Gap.MISSING
                case Expectation.REFUTED | Expectation.OPEN:
                    pass
                case _:
                    assert_never(claim.expectation)
        for claim in self.not_asked:
            if claim.expectation is Expectation.HOLDS:
                yield claim, Gap.UNKNOWN

    def _stronger(self, claim: Claim) -> list[Claim]:
        """Return the claims about the same spec that imply this one."""
        if not isinstance(claim.scenario, SpecScenario):
            return []
        return [c for c in self.usual if claim.name in c.implies and c.subject == claim.subject]

    def _compare(
        self,
        query: Query,
        manifest: Manifest,
        stored: StoredSystem | StoredFirstOrderSystem,
        seconds: float,
    ) -> RuleComparison:
        """Compares a certificate with a query. There are no objections if it answers the query."""
        then = manifest.statement
        now = replace(statement(query, then.scenario), also=then.also)
        objections, remarks = list(self._of_other_classes(query, then.also)), list[str]()
        if now != then:
            # Other code may have other words for the same formulas, which are compared below.
            is_same_claim = (now.name, now.never_happens) == (then.name, then.never_happens)
            if manifest.is_of_this_build or not is_same_claim:
                objections.insert(0, "its description does not match the current property")
            else:
                remarks += (part for part in now.qualifications if part not in then.qualifications)
                remarks.append(
                    f"its description is not confirmed; the current description is: {now.sentence}"
                )
        try:
            model, today = _ungrounded_model(query, stored) or self._model(query.claim.scenario)
            asked: Any = query.asks(model)
            property_ = (
                property_data(asked) if isinstance(today, StoredSystem) else claim_data(asked)
            )
        except (ValueError, TypeError, KeyError, InputError) as error:
            return RuleComparison((*objections, f"the property can no longer be built: {error}"))
        if mistranslation := self._mistranslation(query.claim, model):
            return RuleComparison((*objections, str(mistranslation)))
        differences = "" if stored.text == today.text else "the system"
        outdated = []
        if differences:
            outdated.append("its model differs from the current one; prove the property again")
        if differences and isinstance(stored, StoredSystem) and isinstance(today, StoredSystem):
            differences = rule_differences(stored, today)
            # A claim file can change without quorate.
            if "own" not in then.scenario and not may_be_of_other_rules(manifest, stored, today):
                return RuleComparison((*objections, *outdated))
        if property_ != manifest.claim:
            outdated.append("its formula differs from the current property; prove it again")
            differences = differences or OTHER_FORMULA
        if outdated and not objections and not manifest.is_of_this_build:
            try:
                proof = renewed(manifest, today, asked, seconds)
                return RuleComparison((), tuple(remarks), differences, proof)
            except EvidenceError as error:
                objections.append(f"its lemmas are not a proof for the current model: {error}")
        return RuleComparison((*objections, *outdated), tuple(remarks), differences)

    def _mistranslation(self, claim: Claim, model: Model) -> EvidenceError | None:
        """Repeat the comparison with CPython. A disagreement at any size of a spec counts."""
        if objection := objection_to(model):
            return objection
        if not isinstance(claim.scenario, SpecScenario):
            return None
        of_files = (other for other in self.usual if isinstance(other.scenario, SpecScenario))
        siblings = (Query(c, QueryKind.CLAIM) for c in of_files if spec_of(c) is spec_of(claim))
        objections = (objection_to(query.model()) for query in siblings)
        return next((error for error in objections if isinstance(error, Disagreement)), None)

    @cached_property
    def _queries(self) -> Mapping[str, Sequence[Query]]:
        """Everything that can be proved, by title."""
        by_title: dict[str, list[Query]] = {}
        for claim in (*self.usual, *self.by_name, *_omitted_no_errors(self.usual)):
            for query in queries_about(claim, thorough=False):
                by_title.setdefault(query.stored_title, []).append(query)
        return by_title

    def _key(self, query: Query) -> Key:
        namesakes = self._queries[query.stored_title]
        claims = (place for place, other in enumerate(namesakes) if other.claim is query.claim)
        return query.stored_title, next(claims)

    def _of_other_classes(self, query: Query, also: Iterable[str]) -> Iterator[str]:
        """Reasons why the certificate does not cover the other claims that it names: nobody makes
        them about the same subject today, or they are in another symmetry class."""
        for title in also:
            own = [
                other
                for other in self._queries.get(title, ())
                if other.claim.subject == query.claim.subject
            ]
            if not own:
                yield f"the given files have no property {title!r}"
            elif not any(are_one(query, other) for other in own):
                yield f"{title!r} is not currently equivalent to this property up to renaming"

    def _why_unmatched(self, statement: Statement) -> str:
        """Why no claim matches."""
        namesakes = [query.claim for query in self._queries.get(statement.claim, ())]
        about = [claim for claim in namesakes if claim.subject.name == statement.name]
        if not namesakes:
            return f"the given files have no property {statement.claim!r}"
        if not about:
            return f"the given files do not define this property for {statement.name!r}"
        then = json.loads(json_text(statement.scenario), object_hook=_with_masked_name)
        now = _as_far_as_stored(json.loads(_scenario(about[0])), then)
        where = without_credentials(first_difference(then, now))
        return (
            f"it was proved under a different scenario from the current one: {where}; prove it "
            "again"
        )

    def _model(self, scenario: Scenario) -> tuple[Model, StoredSystem | StoredFirstOrderSystem]:
        """Keeps only the last model: certificates about the same system come one after another."""
        if isinstance(scenario, SpecScenario) and (refusal := scenario.not_compiled):
            raise refusal
        if scenario not in self._built:
            self._built.clear()
            model = scenario.model()
            stored = model.stored if isinstance(model, AnySizeModel) else StoredSystem(model.system)
            self._built[scenario] = (model, stored)
        return self._built[scenario]


def _ungrounded_model(
    query: Query, stored: StoredSystem | StoredFirstOrderSystem
) -> tuple[Model, StoredSystem | StoredFirstOrderSystem] | None:
    """Return the first-order model in which a spec that is not grounded was proved."""
    scenario = query.claim.scenario
    if not (isinstance(scenario, SpecScenario) and isinstance(stored, StoredFirstOrderSystem)):
        return None
    if scenario.not_compiled:
        for model in (scenario.general_model, scenario.ungrounded_model):
            if model and model.fixed == stored.fixed and model.can_prove(method_of(query)):
                return model, model.stored
    return None


def _holds_claims(file: Path) -> bool:
    """Whether this is a claim file or a folder of them, and not a cluster file."""
    if file.is_dir():
        return bool(claim_files_in(file)) or not any(file.iterdir())
    return CLAIM_FILES.recognises(file, b"")


def _is_alike(query: Query, other: Query) -> bool:
    return query.claim.subject == other.claim.subject and are_one(query, other)


def _omitted_no_errors(claims: Sequence[Claim]) -> list[Claim]:
    """Return no-errors for each spec in which the compiler has ruled out errors.

    A release that could not compile the spec has written a certificate for that claim.
    """
    asked = {claim.subject for claim in claims if claim.name == NO_ERRORS}
    specs = dict.fromkeys(c.scenario for c in claims if isinstance(c.scenario, SpecScenario))
    omitted = (scenario for scenario in specs if scenario.subject not in asked)
    return [spec_claim(replace(scenario, errors=True), NO_ERRORS) for scenario in omitted]


def _is_of(stored: str, claim: Claim) -> bool:
    """Whether the stored scenario is that of the claim."""
    today = _scenario(claim)
    if stored == today or (SCENARIO_VERSION not in today and MASK not in today):
        return stored == today
    then = json.loads(stored, object_hook=_with_masked_name)
    return bool(then == _as_far_as_stored(json.loads(today), then))


def _with_masked_name(table: dict[str, Any]) -> dict[str, Any]:
    """Earlier releases stored a witness's name with its credentials."""
    name = table.get("name")
    return {**table, "name": masked_label(name)} if isinstance(name, str) else table


def _as_far_as_stored(now: dict[str, Any], then: dict[str, Any]) -> Any:
    """A scenario with a version has all its fields, so one that the stored scenario lacks is of a
    later release. If it matters, the systems differ, and those are compared too.

    The wording of unmodelled settings and of conditions may also differ between releases. Both
    are taken from the current files, whatever the certificate says about them.
    """

    def cut(new: Any, old: Any, path: tuple[str, ...] = ()) -> Any:
        if path[-2:] in {("unmodelled", "reason"), ("conditions", "what")}:
            return old
        if isinstance(new, dict) and isinstance(old, dict):
            return {key: cut(new[key], old[key], (*path, key)) for key in new if key in old}
        if isinstance(new, list) and isinstance(old, list) and len(new) == len(old):
            return [cut(item, stored, path) for item, stored in zip(new, old, strict=True)]
        return new

    return cut(now, then) if SCENARIO_VERSION in now else now


def _scenario(claim: Claim) -> str:
    return json_text(Families().written(claim, None))
