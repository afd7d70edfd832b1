"""A trace that embeds manifests has masks for their credentials, is private, and replays."""

import io
import json
import re
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import as_text, bare_pod, env, init, job, read, service, with_metadata, workload

from clusterproof.checker.k8s.mistakes.changes.comparison import Change, compare
from clusterproof.checker.k8s.mistakes.changes.rollouts import rolled_out
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.checker.repository.fixes.diffs import diffs_of
from clusterproof.checker.repository.fixes.edits import edits_json
from clusterproof.checker.repository.isolation.masked_texts import masked_texts
from clusterproof.checker.request.manifest_changes import changes_since, recorded_fields
from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION
from clusterproof.models.kubernetes.explain.catalogue.fix import pod_fix

pytestmark = pytest.mark.usefixtures("in_empty_folder")

MASK = "masked1"
QUESTION = "--property=service-available", "--fault=crash-container=1", "--workers=1", "--cores=1", "--out=out"


def shop(password: str = "hunter2", **spec: object) -> str:
    """Return a Deployment that waits for its database, with a password in a script and in a URL."""
    container = env(URL=f"postgres://shop:{password}@db:5432")
    waiting = init(f"until PGPASSWORD={password} psql -h db; do sleep 1; done")
    return as_text(workload(container=container, pod=waiting, **spec), service(), workload("db"), service("db"))


def traces() -> list[Path]:
    """Return the traces that a run has written, after a look into all its files."""
    assert not any(b"hunter2" in each.read_bytes() for each in Path("out").iterdir())
    found = sorted(Path("out").glob("*.json"))
    assert found
    return found


@pytest.mark.slow
@pytest.mark.parametrize("source", ["-", "shop.yaml"])
def test_only_embedded_manifests_make_a_file_private(source: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Either trace replays, also with the dependency that the masked script names."""
    Path("shop.yaml").write_text(shop())
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(shop().encode())))

    run_command("check", "-f", source, *QUESTION, "--try-fixes=off", "--set=dependencies=on", "--html=out/page.html")

    private = sorted(each for each in Path("out").iterdir() if each.stat().st_mode & 0o777 == 0o600)
    assert private == (traces() if source == "-" else [])
    assert all(bool(re.search(r":masked\d@db:5432", each.read_text())) == (source == "-") for each in traces())
    assert "the claim is broken again" in run_command("replay", str(traces()[-1])).out


@pytest.mark.slow
@pytest.mark.parametrize("password", ["hunter2", "hunter22"])
def test_an_applied_file_gets_the_same_masks(password: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The replay has a rollout exactly if the check had one."""
    Path("later.yaml").write_text(shop(password, replicas=2))
    Path("check.yaml").write_text("actions: [{apply: later.yaml}]")
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(shop().encode())))

    run_command("check", "check.yaml", "-f", "-", *QUESTION, "--try-fixes=off")

    texts = json.loads(traces()[0].read_text())["#meta"]["run"]["request"]["texts"]
    first, later = (re.findall(r"masked\d@", each) for each in texts.values())
    assert (first == later) == (password == "hunter2")
    assert "the claim is broken again" in run_command("replay", str(traces()[-1])).out


@pytest.mark.slow
def test_a_host_from_another_input_stays(monkeypatch: pytest.MonkeyPatch) -> None:
    """Only the piped manifests are embedded, but their script needs the Service of a file."""
    Path("db.yaml").write_text(as_text(workload("db"), service("db")))
    piped = as_text(workload(pod=init("until PGPASSWORD=hunter2 psql -h db; do sleep 1; done")), service())
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(piped.encode())))

    run_command("check", "-f", "-", "-f", "db.yaml", *QUESTION, "--try-fixes=off", "--set=dependencies=on")

    assert all("psql -h db;" in each.read_text() for each in traces())
    assert "the claim is broken again" in run_command("replay", str(traces()[-1])).out


def test_only_parsed_objects_are_embedded() -> None:
    """A password in a comment, in the logs of a dump or in its pods goes."""
    plain, logs = (
        f"# the shop\n{as_text(workload())}\n",
        "==== START logs for a ====\nhunter2\n==== END logs for a ====\n",
    )

    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "1", "controller": True}
    pod = as_text(with_metadata(bare_pod(container=env(TOKEN="hunter2")), uid="2", ownerReferences=[owner]))

    found = masked_texts({"pod": pod, "comment": f"# hunter2\n{plain}", "logs": plain + logs}, [])

    assert "hunter2" not in str(found)
    assert read(found["comment"]).deployments[0].template == read(plain).deployments[0].template


def test_a_trace_has_no_hash_of_a_password() -> None:
    """It still notices another change of the manifests."""
    one, other, larger = (recorded_fields([read(each)]) for each in (shop(), shop("another"), shop(replicas=2)))

    assert one == other != larger


def test_a_replay_names_a_change_beside_a_mask() -> None:
    """The masked text of the same manifests is no change."""
    recorded, masked = recorded_fields([read(shop())]), masked_texts({"": shop()}, [])[""]

    assert not changes_since(recorded, [read(masked)])
    assert "command[2] has changed" in changes_since(recorded, [read(shop().replace("-h db", "-h other"))])


def change(old: dict, new: dict) -> Change:
    """Return the change from a stored object to a manifest."""
    before = Version(manifests=read(with_metadata(old, uid="1", namespace="default")))
    return compare(before, Version(manifests=read(new)), DEFAULT_VERSION, lambda: before)


@pytest.mark.parametrize(("more", "rolls"), [({"terminationMessagePolicy": "File"}, False), ({"image": "new"}, True)])
def test_a_mask_starts_no_rollout(more: dict, rolls: bool) -> None:
    """That also holds beside a default that is now written out."""
    found = change(workload(container=env(TOKEN=MASK)), workload(container=env(TOKEN="hunter2") | more))

    assert bool([*rolled_out(found)]) == rolls


@pytest.mark.parametrize(("name", "is_refused"), [("TOKEN", False), ("OTHER", True)])
def test_a_mask_is_no_refused_update(name: str, is_refused: bool) -> None:
    """A suspended Job may get other nodes, but no other variable."""
    new = job(container=env(**{name: "hunter2"}), pod={"nodeSelector": {"disk": "ssd"}}, suspend=True)

    assert bool(change(job(container=env(TOKEN=MASK), suspend=True), new).refused) == is_refused


@pytest.mark.parametrize(("option", "has_body"), [(f"--token={MASK}", False), ("--token=hunter2", False), ("-v", True)])
def test_no_fix_has_a_mask(option: str, has_body: bool) -> None:
    """A program would write it into the cluster, so such an edit has no body."""
    manifests = read(workload())
    (container,) = manifests.deployments[0].template.spec.containers
    fix = pod_fix(manifests.deployments[0], {"containers": [{"name": container.name, "args": [option]}]})

    (edit,) = edits_json([fix], manifests.written, ())

    assert (edit["patch"] is not None, option in str(diffs_of(fix, manifests.written, ()))) == (has_body, has_body)
