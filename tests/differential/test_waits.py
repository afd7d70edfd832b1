"""A client that waits for a database is proved after it, or keeps its limit. The joined search agrees."""

import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes.builder import (
    HOSTNAME,
    apart,
    app,
    as_text,
    autoscaler,
    budget,
    env,
    init,
    ports,
    probe,
    quota,
    requests,
    said,
    scaled_object,
    thing,
    webhook,
    with_metadata,
    workload,
)

from clusterproof.checker.k8s.recovery.caveats.additions import Additions

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

PLAIN, BUT, MAY_WAIT, REFUTED = "PROVED", "PROVED, but", "may wait", "REFUTED"
PINNED = {"nodeSelector": {HOSTNAME: "worker-1"}}
STUCK = {"tolerations": [{"operator": "Exists"}]}
WAITS = init("until nc -z db 80; do sleep 1; done")
ASKS, DIES = (probe(kind, "curl", "http://db") for kind in ("readiness", "liveness"))
GUARD = webhook("web", objectSelector={"matchLabels": {"app": "db"}})
DENY = thing(
    "NetworkPolicy",
    "db",
    "networking.k8s.io/v1",
    spec={
        "podSelector": {"matchLabels": {"app": "db"}},
        "ingress": [{"from": [{"namespaceSelector": {"matchLabels": {"team": "shop"}}}]}],
    },
)
BY_KUBELET = {"readinessProbe": {"tcpSocket": {"host": "db", "port": 80}}}
NAMED_PORT = ports(81, name="sql") | probe("readiness", "true")
HEADLESS = {"clusterIP": "None", "ports": [{"port": 80, "targetPort": "sql"}]}


def keda(**spec):
    """Return KEDA's scaler for the database."""
    return scaled_object(scaleTargetRef={"name": "db"}, maxReplicaCount=1, **spec)


INPUTS = {
    "start": ("upgrade", [app("db"), app(pod=WAITS)], PLAIN, PLAIN),
    "readiness": ("container-crash", [app("db"), app("web", ASKS)], PLAIN, PLAIN),
    "rollout": ("rollout", [app("db"), app("web", ASKS)], PLAIN, PLAIN),
    "outage": ("control-plane-away", [app("db"), app("web", ASKS)], PLAIN, PLAIN),
    "liveness": ("container-crash", [app("db"), app("web", DIES)], BUT, PLAIN),
    "lost worker": ("worker-lost", [app("db"), app(pod=WAITS)], PLAIN, PLAIN),
    "may wait": ("worker-lost", [app("db", kind="StatefulSet"), app(pod=WAITS)], MAY_WAIT, MAY_WAIT),
    "need not wait": (
        "worker-lost",
        [app("db", kind="StatefulSet", replicas=2, pod=apart("db")), app(pod=WAITS)],
        PLAIN,
        MAY_WAIT,
    ),
    "needs a quorum": (
        "worker-lost",
        [app("db", kind="StatefulSet", replicas=2, pod=apart("db"), marks=said(quorum="2")), app(pod=WAITS)],
        MAY_WAIT,
        MAY_WAIT,
    ),
    "lost for ever": ("worker-lost", [app("db", pod=STUCK), app(pod=WAITS)], BUT, REFUTED),
    "own flaw": ("worker-lost", [app("db", kind="StatefulSet"), app(pod=WAITS | STUCK)], REFUTED, MAY_WAIT),
    "gets the uncordon": ("upgrade", [app("db", pod=PINNED), app(pod=WAITS)], PLAIN, PLAIN),
    "holds the drain": ("upgrade", [app("db", pod=PINNED), app(pod=WAITS, replicas=2), budget()], BUT, BUT),
    "unready pods hold it": ("upgrade", [app("db", pod=PINNED), app("web", ASKS, replicas=2), budget()], BUT, BUT),
    "holds no drain": ("upgrade", [app("db"), app("web", ASKS, replicas=2), budget()], PLAIN, PLAIN),
    "exits without the API": (
        "control-plane-away",
        [app("db", needs="kubernetes: requests"), app("web", ASKS)],
        BUT,
        REFUTED,
    ),
    "wrong port": ("rollout", [app("db"), app(pod=init("until nc -z db 81; do sleep 1; done"))], BUT, PLAIN),
    "one pod": ("rollout", [app("db", kind="StatefulSet"), app(pod=init("nc -z db-7.db 80"))], BUT, PLAIN),
    "a policy may block it": ("rollout", [app("db"), app(pod=WAITS), DENY], BUT, PLAIN),
    "the kubelet asks": ("rollout", [app("db"), app("web", BY_KUBELET)], BUT, PLAIN),
    "no DNS": ("rollout", [app("db"), app(pod=WAITS | {"dnsPolicy": "Default"})], BUT, PLAIN),
    "UDP": ("rollout", [app("db", service={"ports": [{"port": 80, "protocol": "UDP"}]}), app(pod=WAITS)], BUT, PLAIN),
    "headless": ("rollout", [app("db", NAMED_PORT, service=HEADLESS), app(pod=WAITS)], BUT, PLAIN),
    "headless, mended": ("rollout", [app("db", NAMED_PORT, service=HEADLESS), app(pod=init("nc db 81"))], PLAIN, PLAIN),
    "default port": ("rollout", [app("db"), app(pod=init("pg_isready -h db"))], BUT, PLAIN),
    "port in a variable": ("rollout", [app("db"), app(pod=init("pg_isready -h db", **env(PGPORT="80")))], PLAIN, PLAIN),
    "unknown port": ("rollout", [app("db"), app(pod=init("nc -z db $PORT"))], BUT, PLAIN),
    "scaled to zero": ("rollout", [app("db"), app(pod=WAITS), keda(minReplicaCount=0)], BUT, PLAIN),
    "never at zero": ("rollout", [app("db"), app(pod=WAITS), keda(minReplicaCount=1)], PLAIN, PLAIN),
    "answers, but stuck": (
        "worker-lost",
        [app("db", replicas=2, pod=apart("db") | STUCK), app(pod=WAITS)],
        BUT,
        REFUTED,
    ),
    "limited server": ("rollout", [app("db", pod={"schedulerName": "other"}), app(pod=WAITS)], BUT, BUT),
    "one group": ("rollout", [app("db"), app(pod=WAITS), quota({"pods": 5})], BUT, PLAIN),
    "circle": ("rollout", [app("db", pod=init("nc -z web 80")), app(pod=WAITS)], BUT, BUT),
    "circle through a webhook": ("worker-lost", [app("db"), app(pod=WAITS), GUARD], BUT, BUT),
}
"""The event, the objects, and the cells of the client and of the database."""
JOINED = ("start", "readiness", "rollout", "outage", "gets the uncordon", "exits without the API")
"""The inputs whose joined search ends soon."""


def cells(event: str, objects, *options: str, command: str = "check"):
    """Return the word of each workload under an event."""
    shown = run_on([command, *f"--event {event}".split(), *options], *objects).shown
    return {name.rpartition("/")[2]: word for (name, _), word in shown.items()}


@pytest.mark.parametrize(
    "name",
    all_if_full(
        INPUTS,
        always=[
            "start",
            "readiness",
            "liveness",
            "lost worker",
            "may wait",
            "lost for ever",
            "own flaw",
            "holds the drain",
            "exits without the API",
            "wrong port",
            "headless",
            "headless, mended",
            "scaled to zero",
            "limited server",
            "circle",
        ],
    ),
)
@pytest.mark.usefixtures("without_scenarios")
def test_a_client_is_plain_only_beside_a_proved_database(name):
    """A finding blames only its cause, and the client keeps its limit wherever the argument does not apply."""
    event, objects, web, db = INPUTS[name]

    assert cells(event, objects) == {"web": web, "db": db}


@pytest.mark.parametrize(
    "name", ["lost for ever", *only_if_full("may wait", "holds the drain", "limited server"), "start"]
)
@pytest.mark.usefixtures("without_scenarios")
def test_a_selected_client_still_needs_its_database(name):
    """`--workload`, `--part` and `--accept` leave out or excuse the cells of the database, but not its guarantee."""
    event, objects, web, _ = INPUTS[name]
    parts = [cells(event, objects, f"--part={number}/2") for number in (1, 2)]

    assert cells(event, objects, "--workload", "web") == {"web": web}
    assert cells(event, objects, "--accept", f"db:{event}")["web"] == web
    assert [each["web"] for each in parts if "web" in each] == [web]


def test_a_change_of_the_database_searches_its_client_again(tmp_path):
    """The key of a client includes that of its database."""
    event, objects, *_ = INPUTS["lost worker"]
    (tmp_path / "old.yaml").write_text(as_text(*objects))

    assert cells(event, objects, "--from", "old.yaml") == {"web": "unchanged", "db": "unchanged"}
    assert cells(event, INPUTS["lost for ever"][1], "--from", "old.yaml") == {"web": BUT, "db": REFUTED}


@pytest.mark.parametrize("name", all_if_full(JOINED, always=["readiness", "gets the uncordon", "outage"]))
def test_the_joined_search_agrees(monkeypatch, name):
    """With `dependencies=on`, the divided searches give the cells of one search that has both workloads."""
    event, objects, web, _ = INPUTS[name]
    divided = cells(event, objects, "--set", "dependencies=on")

    monkeypatch.setattr(Additions, "is_plain", False)
    joined = cells(event, objects, "--set", "dependencies=on")

    assert divided == joined
    assert joined["web"] == PLAIN or web != PLAIN


@pytest.mark.parametrize("name", ["holds the drain", "unready pods hold it"])
def test_a_held_drain_is_real(name):
    """With both workloads in one model, the explorer finds the flaw that the limit of these cells names."""
    event, objects, *_ = INPUTS[name]

    found = cells(event, objects, "--set=dependencies=on", "--seed=1", "--database=none", command="explore")

    assert found["web"] == REFUTED


@pytest.mark.parametrize("name", ["wrong port", "one pod", "scaled to zero"])
def test_a_joined_search_lifts_no_limit_that_it_cannot_see(name):
    """Its model has the wait, but takes it for one that ends when the Service answers."""
    event, objects, *_ = INPUTS[name]

    assert cells(event, objects, "--set=dependencies=on")["web"] == BUT


def test_a_database_behind_a_broken_webhook_gives_no_guarantee():
    """A rollout of the client spares the database, but that was never admitted."""
    hook = webhook("gate", objectSelector={"matchLabels": {"app": "db"}})
    others = [app("db"), app(pod=WAITS), hook]

    assert cells("rollout", [*others, app("gate", service={"ports": [{"port": 1}]})], "--workload=web") == {"web": BUT}
    assert cells("rollout", [*others, app("gate")], "--workload=web") == {"web": PLAIN}


def test_a_database_without_a_question_keeps_its_guessed_wait():
    """It has no rollout, and so no cell of its own that could name the limit."""
    database = app("db", ASKS, kind="StatefulSet", updateStrategy={"type": "OnDelete"})

    assert cells("rollout", [database, app(pod=WAITS)]) == {"web": BUT}


@pytest.mark.parametrize("flaw", [{"pod": init("nc -z db 81")}, {"pod": init("nc -z gate 80")}], ids=["wait", "guess"])
def test_a_limit_reaches_those_that_need_its_workload_in_one_group(flaw):
    """A quota joins the webhook and its client, so no guarantee stands between them."""
    others = [
        workload(),
        webhook("gate", objectSelector={"matchLabels": {"app": "web"}}),
        quota({"pods": 8}),
        app("db"),
    ]

    assert cells("container-crash", [*others, app("gate", **flaw)])["web"] == BUT
    assert cells("container-crash", [*others, app("gate")])["web"] == PLAIN


def test_waiting_is_passed_along_a_chain():
    """Each link is proved after the next, and a limit of the last reaches the first."""
    chain = [app("front", pod=init("until nc -z web 80; do sleep 1; done")), app("web", ASKS)]

    assert set(cells("worker-lost", [*chain, app("db")]).values()) == {PLAIN}
    assert set(cells("worker-lost", [*chain, app("db", kind="StatefulSet")]).values()) == {MAY_WAIT}
    assert cells("worker-lost", [*chain, app("db", pod=STUCK)]) == {"front": BUT, "web": BUT, "db": REFUTED}


def test_a_database_that_fails_at_another_size_gives_no_guarantee():
    """Its search has one pod, and only the playback shows that a second one is refused."""
    scaled = with_metadata(autoscaler(1, 2), namespace="data")
    database = app("web", requests(cpu="1"), replicas=2, namespace="data")
    client = workload("front", pod=init("until nc -z web.data 80; do sleep 1; done"))

    def front(pods: int) -> str:
        limit = with_metadata(quota({"pods": pods}), namespace="data")
        return cells("container-crash", [database, scaled, limit, client], "--workload", "front")["front"]

    assert (front(1), front(2)) == (BUT, PLAIN)
