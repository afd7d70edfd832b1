"""`clusterproof prove`: its paths, its defaults, and the rollouts that a change starts."""

import io
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command
from support.harness.effort import only_if_full
from support.kubernetes.builder import app, as_text, budget, quota, thing, with_metadata, workload

from clusterproof.checker.cli import one_environment
from clusterproof.checker.request.errors import UsageError

pytestmark = pytest.mark.usefixtures("in_empty_folder")

WEB, BLOCKING = app(replicas=1), as_text(budget(minAvailable=1))
QUICK = ("--cores=1", "--try-fixes=off", "--json=out.json")
REMOTE_CHART = thing("HelmRelease", "db", "helm.toolkit.fluxcd.io/v2", spec={"chart": {"spec": {"chart": "db"}}})
ROLLOUT = ("Deployment/web", "rollout")


def write(**files: str) -> None:
    """Write files. In a name, two underscores stand for a slash, and `.yaml` is added."""
    for name, text in files.items():
        path = Path(f"{name.replace('__', '/')}.yaml")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def prove(words: str = "") -> Ran:
    """Run the command on one core, with JSON."""
    return run_command("prove", *words.split(), *QUICK)


@pytest.fixture
def request_for(monkeypatch):
    """Return a function that gives the expanded request for some arguments, without any search."""
    seen = []

    def stop(_asked, request, *_, **__):
        seen.append(request)
        raise UsageError("stopped")

    def requested(words: str):
        ran = prove(words)
        assert ran.err.splitlines()[-1] == "clusterproof: stopped"
        return seen.pop()

    monkeypatch.setattr(one_environment, "prepare_subject", stop)
    return requested


def without_measurements(data):
    """Return JSON without what differs between two runs."""
    if isinstance(data, dict):
        return {key: without_measurements(each) for key, each in data.items() if key not in ("seconds", "peak_mib")}
    return [*map(without_measurements, data)] if isinstance(data, list) else data


@pytest.mark.slow
@pytest.mark.parametrize(("more", "code"), [("", 0), (BLOCKING, 1)])
def test_both_names_write_the_same_files(more, code):
    """The JSON, JUnit, SARIF and comment depend neither on the name of the command, nor on `-f`."""
    write(k8s__web=as_text(WEB, more))
    kinds = ("junit", "sarif", "comment")

    short = prove("k8s " + " ".join(f"--{each} short.{each}" for each in kinds))
    long = run_command("check", "-f", "k8s", *QUICK, *(f"--{each}=long.{each}" for each in kinds))

    assert (short.code, long.code) == (code, code)
    assert without_measurements(short.data) == without_measurements(long.data)
    for each in kinds:
        assert Path(f"short.{each}").read_text() == Path(f"long.{each}").read_text()


@pytest.mark.parametrize(
    ("words", "manifests"),
    [
        ("", ["."]),
        ("a.yaml", ["a.yaml"]),
        ("a.yaml -v shop -f b.yaml", ["a.yaml", "shop", "b.yaml"]),
        ("shop", ["shop"]),
        ("a.yaml checks.yaml", ["b.yaml", "a.yaml"]),
        ("- a.yaml", ["-", "a.yaml"]),
    ],
)
def test_each_path_is_read(request_for, monkeypatch, words, manifests):
    """Paths may stand anywhere, and a folder comes before the example of its name."""
    write(a=WEB, b=app("cart"), shop__db=app("db"), checks="manifests: b.yaml")
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(BLOCKING.encode())))

    request = request_for(words)

    assert (request.target, [*request.manifests]) == ("", manifests)


@pytest.mark.parametrize(
    ("text", "target", "manifests"),
    [("sources: [k8s]", "", ("../clusterproof.yaml",)), ("accept: []", "", ("..",)), ("target: shop", "shop", ())],
)
def test_it_takes_the_nearest_check_file(request_for, monkeypatch, text, target, manifests):
    """That file may be above the current folder, have only answers, or name a target."""
    write(k8s__web=WEB, clusterproof=text, other__cart=app("cart"))
    subprocess.run(["git", "init", "-q"], check=True)
    monkeypatch.chdir("other")

    request = request_for("")

    assert (request.target, request.manifests) == (target, manifests)


@pytest.mark.parametrize(
    ("words", "own", "events", "simulates"),
    [
        ("", "", ("all",), True),
        ("hello-server", "", ("all",), True),
        ("--event rollout", "", ("rollout",), True),
        ("", "events: rollout", ("rollout",), True),
        ("", "large_searches: search", ("all",), False),
        ("--environment a", "environments: {a: {large_searches: search}}", ("all",), False),
        ("--property replicas-converge --property drain_is_not_blocked", "", ("all",), True),
        ("--fault crash-node", "", ("crash-node",), True),
        ("--property service-available", "", ("all",), True),
        ("--property replicas-converge --property service-available", "", ("all",), True),
        ("--drain worker-1", "", ("drain",), True),
        ("", "faults: {crash-node: 1}", ("crash-node",), True),
        ("", "actions: [{drain: worker-1}]", ("drain",), True),
        ("philosophers", "", (), True),
    ],
)
def test_its_defaults_give_way_to_the_user(request_for, words, own, events, simulates):
    """It asks for all events only of a cluster, and only if nothing names a disruption."""
    write(k8s__web=WEB, clusterproof=f"sources: [k8s]\n{own}")

    request = request_for(words)

    assert (request.events, request.simulates_large_searches) == (events, simulates)


@pytest.mark.parametrize("text", [None, "services: {}", as_text(thing("ConfigMap", "notes"))])
def test_a_folder_without_workloads_does_not_pass(text):
    """One line names the example, which is not checked."""
    if text is not None:
        write(some=text)

    ran = prove()

    assert (ran.code, ran.out, ran.err.count("\n")) == (2, "", 1)
    assert "clusterproof prove hello-server" in ran.err


@pytest.mark.parametrize(
    ("words", "says"),
    [
        ("checks.yaml", "checks.yaml names no manifests"),
        ("checks.yaml hello-server", "write only one of them"),
        ("a.yaml hello-server", "write only one of them"),
        ("helo-server", "did you mean hello-server?"),
        ("a.yaml missing.yaml", "missing.yaml"),
        ("a.yaml --unknown", "unrecognized arguments: --unknown"),
        ("https://example.com/a.yaml", "nothing is downloaded"),
    ],
)
def test_wrong_paths_get_one_line(words, says):
    """None of them falls back to the example, or to the other paths."""
    write(a=WEB, checks="events: all")

    ran = prove(words)

    assert (ran.code, ran.err.count("\n")) == (2, 1)
    assert says in ran.err


RANDOM = "{{ randAlphaNum 16 }}"
HANGS = as_text(workload(replicas=1), quota({"pods": 1}))
NEW_IMAGE = as_text(workload("web", {"image": "web:2"}, replicas=1), quota({"pods": 1}))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("new", "words", "code"),
    [
        (NEW_IMAGE, "", 1),
        (NEW_IMAGE, "--event container-crash", 1),
        (NEW_IMAGE, "--event rollout --property replicas-converge", 1),
        (as_text(workload("web", pod={"restartPolicy": "Always"}, replicas=1), quota({"pods": 1})), "", 0),
        (NEW_IMAGE, "--accept web:rollout", 0),
        (as_text(workload("web", {"image": "web:2"}, replicas=1), quota({"pods": 2})), "", 0),
        (as_text(with_metadata(workload(replicas=1), labels={"team": "a"}), quota({"pods": 1})), "", 0),
    ],
    ids=["hangs", "other event", "named property", "written default", "accepted", "mended", "no rollout"],
)
def test_a_change_answers_for_the_rollout_that_it_starts(new, words, code):
    """An old flaw fails the change only if a new pod template runs into it."""
    write(old=HANGS, new=new)

    ran = prove(f"new.yaml --from old.yaml {words}")

    assert ran.code == code
    assert len(ran.details("why now")) == code


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("helm"), reason="needs helm on the PATH")
@pytest.mark.parametrize(("value", "password", "code"), [("b", "fixed", 1), ("a", "fixed", 0), ("b", RANDOM, 0)])
def test_a_random_annotation_rolls_out_with_its_release(value, password, code):
    """It starts no rollout if nothing changes, or if it may be the checksum of a password that the cluster keeps."""
    web = workload(replicas=1)
    web["spec"]["template"]["metadata"]["annotations"] = {"roll": RANDOM}
    objects = [web, quota({"pods": 1})]
    objects += [
        thing("Secret", "s", stringData={"a": password}),
        thing("ConfigMap", "m", data={"a": "{{ .Values.a }}"}),
    ]
    write(web__Chart="{apiVersion: v2, name: web, version: 1.0.0}", web__templates__all=as_text(*objects))
    write(web__values="a: a")
    git = "git -c user.name=a -c user.email=a@example.com"
    for words in ("init -q", "add .", "commit -qm start"):
        subprocess.run(f"{git} {words}".split(), check=True)
    write(web__values=f"a: {value}")

    assert prove("web --from HEAD --event rollout").code == code


@pytest.mark.slow
def test_a_new_flaw_is_not_called_old():
    """The rollout would have finished before the change."""
    write(old=as_text(workload(replicas=1), quota({"pods": 2})), new=NEW_IMAGE)

    ran = prove("new.yaml --from old.yaml --event rollout")

    assert (ran.code, ran.shown[ROLLOUT], ran.details("why now")) == (1, "REFUTED", [])


@pytest.mark.slow
def test_other_old_flaws_stay_known():
    """A new image answers neither for a blocked drain, nor for the rollout of a neighbour."""
    neighbour = [with_metadata(each, namespace="b") for each in (workload("cart", replicas=1), quota({"pods": 1}))]
    write(old=as_text(WEB, BLOCKING, *neighbour))
    write(new=as_text(app("web", {"image": "web:2"}, replicas=1), BLOCKING, *neighbour))

    for words in ("", "--event drain"):
        ran = prove(f"new.yaml --from old.yaml {words}")

        assert (ran.code, {key for key, word in ran.shown.items() if word not in ("unchanged", "-")}) == (0, {ROLLOUT})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("objects", "words", "claims"),
    [
        ([WEB], "", ["PROVED:", "converge", "survive"]),
        *only_if_full(([WEB], "--event rollout", ["you named:", "converge"])),
        ([WEB, REMOTE_CHART], "", ["what was read", "converge", "survive"]),
        *only_if_full(([WEB], "--part 1/2", [])),
        ([app("web", {"image": "web:2"}, replicas=1)], "--from old.yaml", []),
        *only_if_full(([workload(kind="StatefulSet", replicas=1)], "--event worker-lost", ["you named:", "converge"])),
        (
            [WEB, BLOCKING, app("cart", replicas=1)],
            "--accept web:drain",
            ["1 of 2 workloads:", "converge", "survive"],
        ),
        *only_if_full(([WEB, BLOCKING], "--accept web:drain", [])),
        ([WEB, BLOCKING], "", []),
    ],
)
def test_a_passing_report_claims_only_what_is_proved(objects, words, claims):
    """The second line names an invariant only if it was asked, and counts the workloads that have all their proofs."""
    write(app=as_text(*objects), old=WEB)

    second = prove(f"app.yaml {words}").out.partition("\n\n")[0].partition("\n")[2].replace("\n", " ")

    known = ("PROVED:", "what was read", "you named:", "1 of 2 workloads:", "converge", "survive")
    assert [each for each in known if each in second and second.startswith("PROVED")] == claims
