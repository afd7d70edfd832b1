"""Plans a check of events, and searches nothing."""

from typing import Any

import yaml
from support.kubernetes.builder import Object, as_text

from clusterproof.checker.request.subject import Subject
from clusterproof.checker.testing.building import source_of
from clusterproof.testing import system_from


def subject_of(*objects: Object | str, events: str | list[str] = "all", **options: Any) -> Subject:
    """Return the subject of some objects, which has the plan. options: as for `system_from`."""
    manifests = [*yaml.load_all(as_text(*objects), yaml.CSafeLoader)]
    source = source_of(system_from(manifests=manifests, events=events, **options))
    return source.subject(source.preparation())
