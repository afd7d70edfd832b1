"""The model binds claims as Kubernetes 1.34 did. `record_claim_sets.py` has stored its answers."""

from collections.abc import Iterator
from functools import cache
from itertools import islice

import pytest
from observed.claim_sets import CLAIM, PENDING, PROVISIONED, Record, manifest, stored_answers
from support.kubernetes.builder import Object, as_text, mounts, read, workload
from support.kubernetes.clusters import small_system

from clusterproof.checker.k8s.cluster.assumed_storage import with_static_claims
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions import claim_binding
from clusterproof.models.kubernetes.decisions.claim_binding import Binder, Misfit
from clusterproof.models.kubernetes.setup.constants.storage import build_storage
from clusterproof.models.kubernetes.state.storage_scope import ClaimScope

pytestmark = pytest.mark.slow
Outcome = tuple[str, ...]
ONE_NODE = api.Topology(name="", nodes=(api.NodeSpec(name="worker"),))


def claims_in(records: list[Record]) -> list[Record]:
    """Return the claims, in the order of their names."""
    return sorted((each for each in records if each["kind"] == CLAIM), key=lambda each: each["name"])


def objects_of(records: list[Record]) -> list[Object]:
    """Return the objects of a set, and a workload with one pod for each claim."""
    names = (each["name"] for each in claims_in(records))
    return [*map(manifest, records), *(workload(each, pod=mounts(each), replicas=1) for each in names)]


def as_written(records: list[Record]) -> api.Manifests:
    """Return the manifests, about whose cluster a check may guess."""
    return read(*objects_of(records))


def as_whole_cluster(records: list[Record]) -> api.Manifests:
    """Return the manifests with the setting `static_claims`, so that no unknown class or person makes a volume."""
    provisioning = {each["name"] for each in records if each.get("provisions")}
    static = (e for e in claims_in(records) if e.get("class", "main") not in provisioning or "volumeName" in e)
    return with_static_claims(as_written(records), [each["name"] for each in static])


@cache
def cases() -> list[tuple[list[Record], api.Manifests, set[Outcome]]]:
    """Return each set, its manifests, and its real outcomes."""
    return [(each, as_whole_cluster(each), real) for each, real in stored_answers()]


def ends(claims: dict[str, ClaimScope], got: dict[str, str]) -> Iterator[dict[str, str]]:
    """Yield what the claims have got once none can get anything, after steps in any order."""
    taken = {each for each in got.values() if each.startswith("PersistentVolume/")}
    free = {c: [v for v in each.volumes if v not in taken] for c, each in claims.items() if c not in got}
    steps = [(c, v) for c, volumes in free.items() for v in claims[c].best_of(volumes)]
    if not steps:
        yield got
    for c, v in steps:
        yield from ends(claims, got | {c: v})


def outcome(records: list[Record], claims: dict[str, ClaimScope], got: dict[str, str | None]) -> Outcome:
    """Return an outcome in the words of the recording. A scope leaves out a claim with a new, shared volume."""
    volumes = (got.get(each["name"]) if each["name"] in claims else PROVISIONED for each in claims_in(records))
    return tuple(
        PENDING if v is None else v.partition("/")[2] if v.startswith("Pers") else PROVISIONED for v in volumes
    )


def outcomes_of_scope(records: list[Record], manifests: api.Manifests) -> set[Outcome]:
    """Return the outcomes that the constants of a check allow."""
    pods = [(each.metadata.name, "default", each.template) for each in manifests.deployments]
    claims = build_storage([manifests], ONE_NODE, pods, with_rivals=True).claims
    return {outcome(records, claims, each) for each in ends(claims, {})}


def test_the_model_has_exactly_the_real_outcomes():
    """For each drawn set, the model allows what some order of arrival has given, and nothing else."""
    found = [(each, real, outcomes_of_scope(each, manifests)) for each, manifests, real in cases()]

    assert len(found) >= 300
    assert [each for each in found if each[1] != each[2]] == []


def test_the_first_states_of_a_check_have_those_outcomes():
    """The components take the steps that the constants allow, in some sets in which claims compete."""
    competing = (each for each in cases() if len(each[2]) > 1 and len(claims_in(each[0])) > 1)
    certain = (each for each in competing if outcomes_of_scope(each[0], as_written(each[0])) == each[2])
    for records, _, real in islice(certain, 8):
        states = small_system(as_text(*objects_of(records)), properties=()).initial_states

        got = ((c.scope.claims, {name: each.volume for name, each in c.claims.items()}) for c in states)
        assert {outcome(records, *each) for each in got} == real, records


def without_misfit(misfit: Misfit) -> tuple[object, str, object]:
    """Return a defect that overlooks one reason why a claim cannot get a volume."""
    sound = claim_binding._misfits
    return claim_binding, "_misfits", lambda *arguments: [each for each in sound(*arguments) if each is not misfit]


DEFECTS = {
    **{f"{each.name} is overlooked": without_misfit(each) for each in Misfit},
    "no volume is better": (claim_binding, "_is_better", lambda *_: False),
    "only the size counts": (claim_binding, "_is_better", lambda one, other: one.storage_bytes < other.storage_bytes),
    "all volumes come first": (
        claim_binding,
        "_in_order_of_arrival",
        lambda fitting, _, sound=claim_binding._in_order_of_arrival: sound(fitting, 99),
    ),
    "the default class comes first": (Binder, "_precedes_default_class", lambda *_: False),
    "no claim gets the default class": (Binder, "class_of", lambda self, claim: self.classes.get(claim.storage_class)),
    "nothing is provisioned": (Binder, "_provisions", lambda *_, **__: False),
    "a selector is provisioned": (claim_binding, "has_selector", lambda _: False),
}


@pytest.mark.parametrize("defect", DEFECTS.values(), ids=DEFECTS)
def test_a_planted_defect_is_noticed(monkeypatch, defect):
    """The stored sets have an answer that contradicts it."""
    monkeypatch.setattr(*defect)

    assert any(outcomes_of_scope(each, manifests) != real for each, manifests, real in cases())
