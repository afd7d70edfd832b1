"""A claim that cannot be bound fails a check with advice that mends it, and a pass names what it rests on."""

from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import default_class, mounts, with_metadata, workload
from support.kubernetes.guessed_inputs import RECREATE, on_node, one_node_claim, storage_class, two_users, volume

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

PROVE = "prove --event=rollout"
WEB = workload(pod=mounts("data"), **RECREATE)
OWN = {"namespace": "default", "name": "data"}
SELECTOR = {"matchLabels": {"disk": "db"}}
LARGE = {"capacity": {"storage": "9Gi"}}
WANTS_MUCH = {"resources": {"requests": {"storage": "9Gi"}}}


def named(name="", **spec):
    """Return a claim of a class that names PersistentVolume/store."""
    return one_node_claim(storage_class=name, **{"volumeName": "store"} | spec)


def labelled(disk):
    """Return a volume with a label."""
    return with_metadata(volume(), labels={"disk": disk})


ADVICE = {
    "the default class": (
        [default_class(), volume(), named(None)],
        'set storageClassName: "" in the claim',
        [default_class(), volume(), named()],
    ),
    "a default class that comes late": (
        [volume(storage_class="main"), named(None), default_class()],
        'set storageClassName: "main" in the claim',
        [volume(storage_class="main"), named("main"), default_class()],
    ),
    "all at once": (
        [volume(storage_class="own", volumeMode="Block"), named(**WANTS_MUCH)],
        'request at most 1Gi, set volumeMode: Block and set storageClassName: "own"',
        [volume(storage_class="own", volumeMode="Block"), named("own", volumeMode="Block")],
    ),
    "the access modes": (
        [volume(accessModes=["ReadWriteOncePod"]), named()],
        "set accessModes: [ReadWriteOncePod]",
        [
            volume(accessModes=["ReadWriteOncePod"]),
            named() | {"spec": named()["spec"] | {"accessModes": ["ReadWriteOncePod"]}},
        ],
    ),
    "a selector": (
        [labelled("database"), one_node_claim(selector=SELECTOR)],
        "correct the selector",
        [labelled("db"), one_node_claim(selector=SELECTOR)],
    ),
    "an old uid": (
        [volume(claimRef=OWN | {"uid": "1"}), named()],
        "remove uid",
        [volume(claimRef=OWN), named()],
    ),
    "no namespace": (
        [volume(claimRef={"name": "data"}), one_node_claim(storage_class="")],
        "set namespace: default",
        [volume(claimRef=OWN), one_node_claim(storage_class="")],
    ),
    "the volume of another claim": (
        [volume(claimRef=OWN | {"name": "other"}), named()],
        "Name another PersistentVolume",
        [volume(claimRef=OWN | {"name": "other"}), volume("second"), named(volumeName="second")],
    ),
    "a rival without a pod": (
        [volume(), volume("second"), one_node_claim("other", ""), named()],
        "reserve that with claimRef",
        [volume(claimRef=OWN), volume("second"), one_node_claim("other", ""), named()],
    ),
}


@pytest.mark.parametrize(("flawed", "advice", "mended"), ADVICE.values(), ids=ADVICE)
def test_the_advice_for_a_pending_claim_mends_it(flawed, advice, mended):
    """The error says what to write, and the input that has it passes."""
    found = run_on(PROVE, *flawed, WEB)

    assert (found.code, advice in found.screen) == (1, True), found.screen
    assert run_on(PROVE, *mended, WEB).code == 0


@pytest.mark.parametrize(
    ("guessed", "assumption", "stated"),
    [
        ([volume(), named(None)], "no default StorageClass for", [volume(), named()]),
        ([volume(), one_node_claim()], "no default StorageClass for", [volume(claimRef=OWN), one_node_claim()]),
        ([volume("store", "own"), named(None)], "class as the default for", [volume("store", "own"), named("own")]),
        (
            [volume(storage_class="own"), one_node_claim(storage_class="own", **WANTS_MUCH)],
            "a new volume for",
            [volume(storage_class="own", **LARGE), one_node_claim(storage_class="own", **WANTS_MUCH)],
        ),
        ([named()], "an existing PersistentVolume for", [volume(), named()]),
        (
            [one_node_claim(storage_class="", selector=SELECTOR)],
            "an existing PersistentVolume for",
            [labelled("db"), one_node_claim(storage_class="", selector=SELECTOR)],
        ),
    ],
)
def test_a_pass_names_what_its_binding_rests_on(guessed, assumption, stated):
    """The first screen has the assumption until the manifests state the fact."""
    found = [run_on(PROVE, *each, WEB) for each in (guessed, stated)]

    assert [(each.code, assumption in each.screen) for each in found] == [(0, True), (0, False)]


@pytest.mark.parametrize("name", ["", "own"])
def test_two_claims_of_one_pod_need_two_volumes(name):
    """The smaller claim fits both volumes, but leaves the large one to the other claim."""
    claims = one_node_claim("data", name), one_node_claim("logs", name, **WANTS_MUCH)
    volumes = [{"name": each, "persistentVolumeClaim": {"claimName": each}} for each in ("data", "logs")]
    web, large = workload(pod={"volumes": volumes}, **RECREATE), volume("large", name, **LARGE)

    assert run_on(PROVE, large, *claims, web).code == 1
    assert run_on(PROVE, large, volume("small", name), *claims, web).code == 0


def test_a_volume_may_be_reserved_in_the_namespace_that_a_deployment_chooses():
    """The error names the option with which the claim is in that namespace, too."""
    objects = volume(claimRef=OWN | {"namespace": "shop"}), named(), WEB

    assert "add -n shop instead" in run_on(PROVE, *objects).screen
    assert run_on(f"{PROVE} -n shop", *objects).code == 0


def test_a_stated_default_class_keeps_a_claim_from_its_named_volume():
    """Admission gives the claim that class, which the volume does not have."""
    command = f"{PROVE} --set=storage_classes=default=network"

    assert [run_on(command, volume(), named(each), WEB).code for each in (None, "")] == [1, 0]


def test_a_dump_shows_that_a_named_volume_is_missing():
    """It lists all PersistentVolumes, and the uid in the claimRef of such a volume is that of its stored claim."""

    def dump(name):
        objects = volume(name, claimRef=OWN | {"uid": "1"}), named(), WEB
        return [with_metadata(each, uid=str(number), resourceVersion="1") for number, each in enumerate(objects)]

    assert "PersistentVolume/store does not exist" in run_on(PROVE, *dump("other")).screen
    assert run_on(PROVE, *dump("store")).code == 0


def test_a_claim_gets_the_smallest_volume_that_has_arrived():
    """So the small claim takes the large volume only if it is written before the small one."""
    *users, small, _ = two_users("")
    large = one_node_claim("db", "", **WANTS_MUCH)

    assert run_on(PROVE, volume("large", **LARGE), volume(), small, large, *users).code == 0
    assert run_on(PROVE, volume("large", **LARGE), small, volume(), large, *users).code == 1


def test_a_kustomization_applies_its_volumes_first():
    """So the order in its files does not matter, even if it only lists them."""
    *users, small, _ = two_users("")
    objects = volume("large", **LARGE), small, volume(), one_node_claim("db", "", **WANTS_MUCH), *users
    assert run_on(PROVE, *objects).code == 1

    Path("kustomization.yaml").write_text("resources: [app.yaml]", encoding="utf-8")

    assert run_on(f"{PROVE} -k .").code == 0


def test_a_claim_without_a_class_does_not_wait_for_its_pod():
    """So it may get the volume on the wrong node, unlike a claim of a class that waits."""
    waiting = storage_class("own", "kubernetes.io/no-provisioner")

    def code(name):
        volumes = (volume(node, name, node=node) for node in "ab")
        return run_on(PROVE, waiting, *volumes, one_node_claim(storage_class=name), on_node("a")).code

    assert (code(""), code("own")) == (1, 0)


def test_a_class_provisions_once_its_volumes_are_taken():
    """A class without a provisioner leaves the second claim Pending."""
    provisioners = "ebs.csi.aws.com", "kubernetes.io/no-provisioner"
    found = (run_on(PROVE, storage_class("own", e), volume("one", "own"), *two_users("own")) for e in provisioners)

    assert [each.code for each in found] == [0, 1]


def test_a_provisioner_may_be_faster_than_a_later_volume():
    """The disk that it makes fails a rolling update, and the error says why the claim has no share."""
    fast = default_class() | {"volumeBindingMode": "Immediate"}
    share, rolling = volume(claimRef=OWN), workload(pod=mounts("data"))

    late = run_on(PROVE, fast, one_node_claim(), share, rolling)

    assert (late.code, "Write the volume before the claim" in late.screen) == (1, True)
    assert run_on(PROVE, fast, share, one_node_claim(), rolling).code == 0


def test_a_drill_names_a_volume_that_must_be_supplied():
    """It does so only while no manifest has that volume."""
    found = (run_on("drill --event=rollout", *each, named(), WEB) for each in ([], [volume()]))

    assert ["or an administrator" in each.screen for each in found] == [True, False]


@pytest.mark.parametrize(("replicas", "assumption"), [(1, "no default StorageClass"), (2, "a default StorageClass")])
def test_a_template_counts_once_for_each_replica(replicas, assumption):
    """Two replicas outnumber one volume without a class."""
    database = workload(kind="StatefulSet", replicas=replicas, volumeClaimTemplates=[one_node_claim()])

    found = run_on(PROVE, volume(), database)

    assert (found.code, assumption in found.screen) == (0, True)
