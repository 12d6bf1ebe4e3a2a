"""Loads a spec class that is already in memory, such as one from a test or a notebook."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.claim_files import CLAIM_FILES, ClaimFiles
from quorate.checker.family import Loaded
from quorate.checker.query import forget_models
from quorate.checker.specs.files import Settings, spec_claims
from quorate.checker.specs.model import compiled
from quorate.errors import InputError
from quorate.spec.compiler.source import refuse_changed
from quorate.spec.instance import SpecInstance, place_of
from quorate.spec.language import LATE, Spec
from quorate.spec.order.watching import forget_watch
from quorate.spec.processes.flow import forget_routines
from quorate.spec.reading import written_code
from quorate.spec.refinement import forget_starts
from quorate.spec.sources import Sources


@dataclass(frozen=True)
class SpecClass(ClaimFiles):
    """The claims of one class. The `path` only appears in reports, and is never run."""

    spec: type[Spec] = field(kw_only=True)

    def __getstate__(self) -> dict[str, object]:
        return {**super().__getstate__(), "spec": self.spec}

    @cached_property
    def files(self) -> Mapping[Claim, Path]:
        return dict.fromkeys(spec_claims(self.spec, self.settings), self.path)


def load_class(spec: type, settings: Settings) -> Loaded[Any]:
    """Load the claims of a class. Raises `InputError` if its source has changed since it ran."""
    if not issubclass(spec, Spec):
        raise InputError(f"{spec.__name__} is not a spec; derive it from q.Spec")
    # A global variable or a method may have changed since this class was last checked.
    compiled.cache_clear()
    forget_routines()
    forget_models()
    forget_starts()
    forget_watch(spec)
    sources = Sources(SpecInstance(spec))
    for function in sources.functions:
        refuse_changed(written_code(function), function.__globals__)
    for cls in sources.classes:
        for body in vars(cls).get(LATE, {}).values():
            refuse_changed(body, sources.scopes.get(body.co_filename, {}))
    place = place_of(spec).relative()
    settings.check_names([spec], place)
    config = SpecClass(Path(place.source), settings=settings, spec=spec)
    return Loaded(CLAIM_FILES, config, place.source)
