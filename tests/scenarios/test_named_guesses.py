"""An error names the guess that it rests on, and has no such row once the user has stated the fact."""

import re
import shutil
from pathlib import Path
from typing import NamedTuple

import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import all_if_full
from support.kubernetes.builder import (
    apart,
    as_text,
    budget,
    env,
    init,
    mounts,
    ports,
    service,
    thing,
    with_metadata,
    workload,
)
from support.kubernetes.guessed_inputs import (
    IMPORTS,
    RECREATE,
    SETTINGS,
    on_node,
    one_node_claim,
    probed_on,
    storage_class,
    two_users,
    volume,
)

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

ROLLOUT = ("prove", "--event=rollout")
QUICKLY = ("--cores=1", "--try-fixes=off", "--json=out.json")


class Row(NamedTuple):
    """A repository with one error that rests on a guess."""

    files: dict
    code: str
    names: str
    """What the guess must name."""
    mended: dict | None = None
    """The files that state the kinder fact; None if the option in `names` does."""
    stated: dict | None = None
    """The files that state the guessed fact, so that the error stays."""
    event: str = "rollout"


def app(*objects):
    """Return the files of a repository with one manifest."""
    return {"app.yaml": as_text(*objects)}


def with_disk(name=None):
    """Return a Deployment whose rollout needs its disk on two nodes."""
    return workload(pod=mounts("data")), one_node_claim(storage_class=name)


def in_baseline(**labels):
    """Return a pod on the network of its node, in a namespace with some labels."""
    return app(workload(pod={"hostNetwork": True}), with_metadata(thing("Namespace", "default"), labels=labels))


def database(name):
    """Return two pods with a disk each, of which a drain must evict one after the other."""
    pods = workload(kind="StatefulSet", replicas=2, volumeClaimTemplates=[one_node_claim(storage_class=name)])
    return pods, budget(maxUnavailable=1)


def csi_volume(name, driver):
    """Return a PersistentVolume of a class."""
    return volume(storage_class=name, nfs=None, csi={"driver": driver, "volumeHandle": "one"})


def awaited(*declared):
    """Return a workload that waits for port 7070 of another one, whose PORT is 8080."""
    api = workload("api", env(PORT="8080") | ports(*declared) | {"readinessProbe": None})
    waiting = workload(pod=init("until nc -z api 7070; do sleep 1; done"))
    return app(api, service("api", ports=[{"port": 7070}]), waiting)


def sources(*folders):
    """Return a check file that states which folders are deployed."""
    return {"clusterproof.yaml": "sources:\n" + "".join(f"  - path: {each}\n" for each in folders)}


TWO_FOLDERS = {"shop/web.yaml": as_text(workload()), "old/budget.yaml": as_text(budget(minAvailable=1))}
CHART = {
    "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
    "chart/values.yaml": "replicas: 2",
    "chart/values-prod.yaml": "replicas: 1",
    "chart/templates/all.yaml": as_text(workload(replicas=777), budget(minAvailable=1)).replace(
        "777", "{{ .Values.replicas }}"
    ),
}
ROWS = {
    "an unknown class makes network disks": Row(
        app(*with_disk()),
        "multi-attach",
        "--set storage_classes=default=local",
        stated=app(*with_disk("fast"), storage_class("fast", "ebs.csi.aws.com")),
    ),
    "an unknown provisioner makes network disks": Row(
        app(*with_disk("fast"), storage_class("fast", "example.com/own")),
        "multi-attach",
        "--set storage_classes=fast=local",
    ),
    "no default class provisions beside a volume": Row(
        app(on_node("a"), one_node_claim(), volume(node="b")),
        "never-answers",
        "--set storage_classes=default=local",
        stated=app(on_node("a"), one_node_claim(storage_class=""), volume(node="b")),
    ),
    "a class has no other volumes": Row(
        app(*two_users("disks"), volume(storage_class="disks")),
        "never-answers",
        "claimRef",
        mended=app(
            *two_users("disks"),
            storage_class("disks", "example.com/own"),
            volume(storage_class="disks", claimRef={"namespace": "default", "name": "db"}),
        ),
        stated=app(
            *two_users("disks"), volume(storage_class="disks"), storage_class("disks", "kubernetes.io/no-provisioner")
        ),
    ),
    "the name of a class tells its kind": Row(
        app(*with_disk("standard-rwo")), "multi-attach", "--set storage_classes=standard-rwo=local"
    ),
    "the name of a provisioner tells its kind": Row(
        app(*database("own"), storage_class("own", "example.com/hostpath-like")),
        "unschedulable",
        "--set storage_classes=own=network",
        stated=app(*database("own"), storage_class("own", "topolvm.io")),
        event="drain",
    ),
    "a pod that repels its successor cannot follow a local disk": Row(
        app(workload(pod=mounts("data") | apart()), one_node_claim()),
        "multi-attach",
        "--set storage_classes=default=shared",
    ),
    "a local disk that is in use would not move as a network disk": Row(
        app(workload(pod=mounts("data") | apart()), one_node_claim(storage_class="local-path")),
        "unschedulable",
        "--set storage_classes=local-path=shared",
    ),
    "an unknown driver makes disks": Row(
        app(*with_disk("nas"), csi_volume("nas", "example.com/nas")),
        "multi-attach",
        "--set storage_classes=nas=shared",
        stated=app(*with_disk("nas"), csi_volume("nas", "ebs.csi.aws.com")),
    ),
    "an unknown driver makes disks without a class": Row(
        app(*with_disk(""), csi_volume("", "example.com/nas")),
        "multi-attach",
        "--set storage_classes=example.com/nas=shared",
    ),
    "a container listens only on PORT": Row(
        app(workload(container=env(PORT="8080") | probed_on(9100, 9100))),
        "never-answers",
        "PORT, which is 8080. If it listens on 9100, declare containerPort 8080",
        mended=app(workload(container=env(PORT="8080") | probed_on(9100, 9100, 8080))),
    ),
    "a container obeys the PORT that it imports": Row(
        app(workload(container=IMPORTS | probed_on(9100, probe="readinessProbe")), SETTINGS),
        "never-answers",
        "PORT, which is 3000. If it listens on 9100, declare containerPort 3000 and 9100",
        mended=app(workload(container=IMPORTS | probed_on(9100, 3000, 9100, probe="readinessProbe")), SETTINGS),
    ),
    "an awaited container listens only on PORT": Row(
        awaited(7070),
        "replicas-converge",
        "PORT, which is 8080. If it listens on 7070, declare containerPort 8080",
        mended=awaited(7070, 8080),
    ),
    "nothing is exempt from Pod Security": Row(
        in_baseline(**{"pod-security.kubernetes.io/enforce": "baseline"}),
        "never-answers",
        "pod-security.kubernetes.io/enforce",
        mended=in_baseline(),
    ),
    "these sources are deployed together": Row(
        TWO_FOLDERS,
        "eviction-refused",
        "clusterproof init",
        mended=TWO_FOLDERS | sources("shop"),
        stated=TWO_FOLDERS | sources("shop", "old"),
        event="drain",
    ),
    "a chart has the guessed values": Row(
        CHART,
        "eviction-refused",
        "chart/values-prod.yaml. To state what you deploy, run `clusterproof init`",
        mended=CHART | {"clusterproof.yaml": "sources: [{chart: chart}]"},
        stated=CHART | {"clusterproof.yaml": "sources: [{chart: chart, values: [chart/values-prod.yaml]}]"},
        event="drain",
    ),
}


def proved(files, *options):
    """Run `prove` in a repository that has only these files."""
    for each in Path().iterdir():
        shutil.rmtree(each) if each.is_dir() else each.unlink()
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text, encoding="utf-8")
    return run_command("prove", *QUICKLY, *options)


def errors(ran):
    """Return the codes of the errors."""
    return {code for level, code in ran.diagnostics if level == "error"}


@pytest.mark.parametrize("guessed", all_if_full(ROWS, always=list(ROWS)[::3]))
def test_an_error_names_its_guess(guessed):
    """What the guess names ends the error, and the guessed fact, once stated, leaves an error without a guess."""
    row = ROWS[guessed]
    if row.files is CHART and not shutil.which("helm"):
        pytest.skip("needs helm on the PATH")
    event = f"--event={row.event}"

    found = proved(row.files, event)

    assert (found.code, errors(found)) == (1, {row.code})
    (guess,) = {*found.details("guess")}
    assert row.names in guess
    mended = proved(row.mended, event) if row.mended else proved(row.files, event, *row.names.split())
    assert mended.code == 0
    if row.stated:
        stated = proved(row.stated, event)
        assert (stated.code, errors(stated), stated.details("guess")) == (1, {row.code}, [])


@pytest.mark.parametrize("name", ["default", "standard-rwo", "own"])
def test_a_stated_kind_is_no_guess(name):
    """The setting that states network disks keeps the error, and ends the guess and the assumption."""
    found = run_on((*ROLLOUT, f"--set=storage_classes={name}=network"), *with_disk(None if name == "default" else name))

    assert (found.code, found.details("guess")) == (1, [])
    assert not any("StorageClass" in each for each in found.data["assumptions"] if "network disks, which" not in each)


UNRELATED = {
    "a claim for one pod": [
        workload(pod=mounts("data")),
        one_node_claim() | {"spec": one_node_claim()["spec"] | {"accessModes": ["ReadWriteOncePod"]}},
    ],
    "a host port beside a disk": [
        workload(container={"ports": [{"containerPort": 80, "hostPort": 80}]}, pod=mounts("data")),
        one_node_claim(storage_class="local-path"),
    ],
    "a port name that no container has": [
        workload(container=env(PORT="80") | probed_on("web", probe="readinessProbe"))
    ],
    "a LimitRange beside Pod Security": [
        workload(container={"resources": {"limits": {"cpu": 2}}}, pod={"hostNetwork": True}),
        thing("LimitRange", "small", spec={"limits": [{"type": "Container", "max": {"cpu": 1}}]}),
        with_metadata(thing("Namespace", "default"), labels={"pod-security.kubernetes.io/enforce": "baseline"}),
    ],
}


@pytest.mark.parametrize("objects", UNRELATED.values(), ids=UNRELATED)
def test_an_error_that_needs_no_guess_names_none(objects):
    """The check makes a guess about these objects, but the error would stay without it."""
    found = run_on((*ROLLOUT, "--workers=1"), *objects)

    assert (found.code, found.details("guess")) == (1, [])


def test_an_error_within_one_source_names_no_other():
    """Two sources are guessed to be deployed together, but the error has objects of only one of them."""
    files = {"shop/all.yaml": as_text(workload(), budget(minAvailable=1)), "edge/all.yaml": as_text(service())}

    found = proved(files, "--event=drain")

    assert (found.code, found.details("guess")) == (1, [])


JOINED = {
    "a volume": ([on_node("a"), one_node_claim(volumeName="store")], [volume(node="b")]),
    "a claim": ([workload(pod=mounts("data"))], [one_node_claim()]),
    "a ConfigMap with PORT": ([workload(container=IMPORTS | probed_on(80))], [SETTINGS]),
    "a quota": ([workload()], [thing("ResourceQuota", "one", spec={"hard": {"pods": 1}}), service()]),
    "a quota that demands requests": (
        [workload()],
        [thing("ResourceQuota", "one", spec={"hard": {"requests.cpu": 1}}), service()],
    ),
    "a second user of a claim": (
        [workload(pod=mounts("data"), **RECREATE), one_node_claim()],
        [workload("db", pod=mounts("data"), **RECREATE)],
    ),
    "a Service with a wrong selector": ([workload()], [service(selector={"app": "wbe"})]),
}


@pytest.mark.parametrize(("own", "others"), JOINED.values(), ids=JOINED)
def test_every_kind_of_cause_can_join_sources(own, others):
    """The error names both sources if an object of the second one is a part of its cause."""
    found = proved({"shop/all.yaml": as_text(*own), "other/all.yaml": as_text(*others)}, "--event=rollout")

    assert found.code == 1
    assert any("shop" in each and "other" in each and "clusterproof init" in each for each in found.details("guess"))


def test_a_taken_node_port_names_both_sources():
    """Kubernetes would refuse the second Service only if both sources are deployed."""
    exposed = {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30080}]}

    found = proved(
        {f"{e}/all.yaml": as_text(workload(e), service(e, **exposed)) for e in ("web", "db")}, "--event=rollout"
    )

    (guess,) = found.details("guess")
    assert (found.code, "db and web" in guess) == (2, True)


def test_an_error_names_the_assumed_default_class():
    """The claim would fit a shared volume, if a second claim did not suggest a default class."""
    others = workload("db", pod=mounts("db"), **RECREATE), one_node_claim("db"), volume()

    assert any('storageClassName: ""' in each for each in run_on(ROLLOUT, *with_disk(), *others).details("guess"))
    assert run_on(ROLLOUT, *with_disk(""), *others).code == 0


def test_an_error_names_that_nobody_supplies_a_volume():
    """An administrator may create the volume for a claim without a class."""
    (guess,) = run_on(ROLLOUT, *with_disk("")).details("guess")

    assert "Nobody is assumed to supply a PersistentVolume" in guess
    assert run_on(ROLLOUT, *with_disk(""), volume()).code == 0


def test_the_options_for_several_classes_add_up():
    """A further option keeps the earlier ones, and the classes of the check file."""
    files = app(*with_disk(), workload("db", pod=mounts("db")), one_node_claim("db", "fast"))
    options = re.findall(r"--set (\S+)\.", " ".join(proved(files, "--event=rollout").details("guess")))
    stated = files | {"clusterproof.yaml": "{sources: [{path: app.yaml}], drill: {storage_classes: {default: local}}}"}

    assert len(options) == 2
    assert proved(files, "--event=rollout", *(f"--set={each}" for each in options)).code == 0
    assert proved(stated, "--event=rollout", "--set=storage_classes=fast=local").code == 0


def test_a_guess_reaches_every_report():
    """The finding in the JSON, SARIF, the saved trace and its replay all have the option."""
    option = "storage_classes=default=local"

    found = run_on((*ROLLOUT, "--sarif=out.sarif", "--out=traces"), *with_disk())

    (trace,) = Path("traces").glob("*.json")
    assert option in found.data["findings"][0]["text"]
    assert option in Path("out.sarif").read_text(encoding="utf-8")
    assert option in run_command("replay", str(trace)).screen


@pytest.mark.parametrize(("replicas", "harm"), [(1, "the old and the new pod"), (2, "share one node")])
def test_the_option_for_local_disks_names_its_harm(replicas, harm):
    """The check passes with local disks, although two pods then use the same files."""
    (guess,) = run_on(ROLLOUT, workload(pod=mounts("data"), replicas=replicas), one_node_claim()).details("guess")

    assert re.search(f"{harm}.* the same files at once", guess)
