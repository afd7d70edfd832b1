"""A user's processes in a cluster get the same tests as alone: for deadlocks, and for steps that may be late."""

import pytest
from support.harness.effort import pairs

from clusterproof import Claims, Map, Timer, always, claim, label, process, require, state, weak
from clusterproof.testing import Cluster, PropertyFailed, check, explore, system_from

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")]

WEB = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "example.com/web:1"}]
"""

QUESTIONS = {
    "no disruption": {"faults": {"crash-container": 0, "stop-control-plane": 0}},
    "a named fault": {"faults": {"crash-container": 1, "stop-control-plane": 0}},
    "a fault as an event": {"events": ["worker-lost"]},
    "a command as an event": {"events": ["rollout"]},
}


@state
class Store(Cluster):
    """A cluster with two locks and a lease."""

    free: Map[int, bool] = Map({0: True, 1: True})
    inbox: Map[int, int | None] = Map({0: None, 1: None})
    lease: Timer = Timer()
    is_stale: bool = False


@always
def writes_in_time(c: Store) -> Claims:
    """Only the janitor can break it."""
    yield claim(not c.is_stale, "no write comes after the lease")


def threads(*, is_ordered: bool):
    """Two threads take both locks once."""

    @process(ids=[0, 1], fair=weak)
    async def thread(c: Store, me: int) -> None:
        await label("first")
        first: int = 0 if is_ordered else me
        require(c.free[first])
        c.free[first] = False
        await label("second")
        require(c.free[1 - first])
        c.free[first] = True

    return thread


def spinners(*, is_ordered: bool):
    """The same threads spin for their second lock."""

    @process(ids=[0, 1], fair=weak)
    async def thread(c: Store, me: int) -> None:
        await label("first")
        first: int = 0 if is_ordered else me
        require(c.free[first])
        c.free[first] = False
        await label("second")
        while not c.free[1 - first]:
            await label("spin")
        c.free[first] = True

    return thread


def peers(*, is_ordered: bool):
    """Two peers greet each other. Without an order, both wait to be greeted first."""

    @process(ids=[0, 1], fair=weak)
    async def peer(c: Store, me: int) -> None:
        await label("start")
        if is_ordered and me == 0:
            c.inbox[1] = 0
        await label("listen")
        sender = require(c.inbox[me])
        c.inbox[sender] = me

    return peer


@process(fair=weak)
async def janitor(c: Store) -> None:
    """It tests its lease, and then writes in a step without any timing."""
    await label("acquire")
    c.lease = Timer(15)
    await label("test", urgent=False)
    require(not c.lease.due())
    await label("write")
    c.is_stale = c.lease.due()


@pytest.fixture
def beside_web(tmp_path):
    """Return a function that builds a cluster with a process."""
    (path := tmp_path / "web.yaml").write_text(WEB)
    return lambda own, **options: system_from(manifests=path, components=[own], **options)


def explored(system):
    """Explore briefly."""
    return explore(system, seed=0, examples=5, database=None)


@pytest.mark.parametrize(("question", "search"), pairs(QUESTIONS, [check, explored]))
def test_a_circle_fails_under_every_question(beside_web, question, search):
    """The planner carries the finding, although no request names it."""
    options = {**QUESTIONS[question], "properties": [writes_in_time]}
    with pytest.raises(PropertyFailed, match=r"REFUTED +no-deadlock"):
        search(beside_web(threads(is_ordered=False), **options))
    search(beside_web(threads(is_ordered=True), **options))


@pytest.mark.parametrize(("own", "search"), pairs([spinners, peers], [check, explored]))
def test_spins_and_messages_hang_in_a_cluster(beside_web, own, search):
    """No controller of the cluster can assign the fields for which they wait."""
    options = {"events": ["rollout"], "properties": [writes_in_time]}
    with pytest.raises(PropertyFailed, match=r"REFUTED +no-deadlock"):
        search(beside_web(own(is_ordered=False), **options))
    search(beside_web(own(is_ordered=True), **options))


@pytest.mark.parametrize("search", [check, explored])
def test_a_circle_fails_beside_recovery(beside_web, search):
    """The default question needs no property of the user for that."""
    with pytest.raises(PropertyFailed, match=r"REFUTED +no-deadlock"):
        search(beside_web(threads(is_ordered=False), events=["rollout"]))
    search(beside_web(threads(is_ordered=True), events=["rollout"]))


def test_a_circle_can_be_accepted(beside_web, tmp_path):
    """A cluster with events takes no `deadlock="allowed"`, so its advice names a way that it does take."""
    own = threads(is_ordered=False)
    with pytest.raises(PropertyFailed, match=r"accept\s+no-deadlock"):
        check(beside_web(own, events=["rollout"]))
    accepting = WEB.replace("{name: web}", "{name: web, annotations: {clusterproof/accept: no-deadlock}}")
    (tmp_path / "web.yaml").write_text(accepting)
    check(beside_web(own, events=["rollout"]))


@pytest.mark.parametrize("question", QUESTIONS)
def test_a_proof_must_not_need_an_instant_step(beside_web, question):
    """The searches of a plan share an audit, but each has to let its own steps be late."""
    with pytest.raises(PropertyFailed, match=r"only if janitor\.write takes no time"):
        check(beside_web(janitor, **QUESTIONS[question], properties=[writes_in_time]))
