"""One question gets one answer: from the command, its files, the function for tests, and the plugin."""

import re
import subprocess
import sys
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.harness.effort import all_if_full
from support.kubernetes.builder import as_text, bare_pod, budget, ingress, service, thing, with_metadata, workload
from support.kubernetes.tight_clusters import running, workers

from clusterproof import testing
from clusterproof.checker.results.evidence import Evidence, Kind, Source

pytestmark = [
    pytest.mark.usefixtures("in_empty_folder"),
    pytest.mark.slow,
    pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning"),
]

WEB, BLOCKING = workload(replicas=2), budget(maxUnavailable=0)
DUMP = [*workers(4000, 4000), *running("web", 100, "n1", "n2")]


def accepting(manifest, entry):
    """Return an object with the annotation that accepts a finding."""
    return with_metadata(manifest, annotations={"clusterproof/accept": entry})


def crashing(entry):
    """Return a dump whose only workload has no ready pod."""
    owner, *pods = running("web", 100, "n1")
    waiting = {"name": "main", "ready": False, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}
    status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}], "containerStatuses": [waiting]}
    return [
        *workers(4000, 4000),
        accepting(owner, entry),
        *({**e, "status": status} if e["kind"] == "Pod" else e for e in pods),
    ]


def with_certificate(year):
    """Return a dump with an address whose certificate ends in a year."""
    route = ingress()
    route["spec"]["tls"] = [{"secretName": "tls"}]
    status = {"notAfter": f"{year}-01-01T00:00:00Z"}
    certificate = thing("Certificate", "web", "cert-manager.io/v1", spec={"secretName": "tls"}, status=status)
    return [*DUMP, service(), route, with_metadata(certificate, uid="1")]


QUESTIONS = {
    "sound": ("check", "upgrade", [WEB], "proved"),
    "blocked": ("check", "upgrade", [WEB, BLOCKING], "refuted"),
    "accepted": ("check", "upgrade", [accepting(WEB, "eviction-refused"), BLOCKING], "expected"),
    "mistake": ("check", "rollout", [WEB, service(selector={"app": "wbe"})], "mistake"),
    "bare pod": ("check", "worker-lost", [bare_pod()], "nothing-checked"),
    "down now": ("check", "rollout", crashing(""), "undetermined"),
    "accepted down now": ("check", "rollout", crashing("down-now"), "excused"),
    "no outage": ("drill", "container-crash", [WEB, service()], "none-found"),
    "outage": ("drill", "container-crash", [workload(replicas=1), service()], "refuted"),
    "impossible event": ("drill", "scale-down", [WEB, service()], "nothing-checked"),
    "expired": ("drill", "container-crash", with_certificate(2020), "refuted"),
    "renewed": ("drill", "container-crash", with_certificate(2220), "none-found"),
    "random": ("explore", "upgrade", [WEB], "none-found"),
    "random and blocked": ("explore", "upgrade", [WEB, BLOCKING], "refuted"),
    "random and accepted": ("explore", "upgrade", [accepting(WEB, "eviction-refused"), BLOCKING], "expected"),
}


def function_passes(command, event):
    """Return whether the function for tests returns."""
    try:
        if command == "drill":
            testing.drill("app.yaml", events=[event], out="out")
        elif command == "check":
            testing.check(testing.system_from(manifests="app.yaml", events=[event]), out="out")
        else:
            testing.explore(
                testing.system_from(manifests="app.yaml", events=[event]), examples=2, database=None, out="out"
            )
    except testing.PropertyFailed:
        return False
    return True


IN_EVERY_RUN = ["accepted", "bare pod", "down now", "no outage", "outage", "random and blocked"]


@pytest.mark.parametrize("question", all_if_full(QUESTIONS, always=IN_EVERY_RUN))
def test_every_door_gives_the_same_answer(question):
    """Each way to ask passes exactly if the conclusion does."""
    command, event, objects, reason = QUESTIONS[question]
    asked = f"drill: {{events: [{event}]}}" if command == "drill" else f"events: [{event}]"
    Path("app.yaml").write_text(as_text(*objects), encoding="utf-8")
    Path("a.clusterproof.yaml").write_text(f"manifests: [app.yaml]\n{asked}\n", encoding="utf-8")
    options = {"drill": [], "check": ["--try-fixes=off"], "explore": ["--examples=2", "--database=none", "--seed=1"]}
    files = {name: Path(f"result.{name}") for name in ("json", "junit", "html", "comment")}
    ran = run_command(
        command, "a.clusterproof.yaml", "--cores=1", *options[command], *(f"--{k}={v}" for k, v in files.items())
    )
    junit, page, comment = (files[name].read_text(encoding="utf-8") for name in ("junit", "html", "comment"))

    passes = {"junit": not re.search("<failure|<error", junit), "function": function_passes(command, event)}
    if command != "explore":
        words = [sys.executable, "-m", "pytest", "a.clusterproof.yaml"]
        passes["plugin"] = {0: True, 1: False}[subprocess.run(words, capture_output=True, check=False).returncode]
    if command != "drill":
        passes["first line"] = ran.out.startswith("PASSED")
        passes["last line"] = ran.out.splitlines()[-1].startswith("exit code 0:")
        passes["diagnostics"] = all(level != "error" for level, _ in ran.diagnostics)
        passes |= {"comment": "PASSED" in comment, "page": "PASSED" in page}

    assert ran.data["conclusion"] == reason
    assert passes == dict.fromkeys(passes, ran.code == 0)
    assert (re.search(r'"headline": ?".*?"grade": ?"(\w+)"', page)[1] == "bad") == (ran.code == 1)


def test_an_accepted_finding_hides_no_gap(monkeypatch):
    """A random search that has left a workload out fails its test, although its only finding is accepted."""
    Path("app.yaml").write_text(as_text(*QUESTIONS["accepted"][2], workload("api")), encoding="utf-8")
    assert function_passes("explore", "upgrade")

    gap = Evidence.of(Kind.GAP, Source.SIMULATION, "its time was over")
    monkeypatch.setattr("clusterproof.checker.k8s.recovery.drawing.NOTHING_FOUND", gap)
    assert not function_passes("explore", "upgrade")
