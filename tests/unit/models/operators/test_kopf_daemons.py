"""Daemons and background tasks of kopf operators, which run as periodic work."""

import pytest
from support.harness.notices import texts
from support.operators.checking import answers, new

from clusterproof.errors import SpecError
from clusterproof.operators import delete, edit

pytestmark = pytest.mark.slow

LIFE = [new(), edit("Thing/x", spec={"size": 2}), delete("Thing/x")]
DAEMON = """
    @kopf.daemon("things")
    def keep(name, spec, stopped, **_):
        size = last = None
        {before}
        while not stopped:
            {inside}
            if size != last:
                pykube.ConfigMap(api, {{"metadata": {{"name": "sizes"}}}}).patch({{"data": {{name: str(size)}}}})
                last = size
            stopped.wait(10)
        {after}
"""
READ, CLEAN = (
    'size = spec["size"]',
    'pykube.ConfigMap(api, {"metadata": {"name": "sizes"}}).patch({"data": {name: None}})',
)


@pytest.mark.parametrize(
    ("before", "inside", "after", "refuted"),
    [("", READ, CLEAN, set()), (READ, "", CLEAN, {"history-does-not-matter"}), ("", READ, "", {"deletion-completes"})],
)
def test_daemon_keeps_its_variables_between_rounds(kopf_system, before, inside, after, refuted):
    """What a daemon reads before its loop stays as it was, and the code after the loop runs when it is stopped."""
    sizes = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "sizes"}, "data": {"other": "1"}}
    system = kopf_system(DAEMON.format(before=before, inside=inside, after=after), LIFE, existing=sizes, faults={})

    assert {*answers(system)} - {"same-end"} == refuted


@pytest.mark.parametrize(("option", "refuted"), [("", ["deletion-completes"]), ("cancellation_timeout=1", [])])
def test_daemon_that_never_stops_blocks_the_deletion(kopf_system, option, refuted):
    """kopf keeps its finalizer while a daemon runs, and cancels it only if it has a timeout."""
    source = f"""
        import asyncio

        @kopf.daemon("things", {option})
        async def watch(name, **_):
            ensure(name)
            while True:
                maps()
                await asyncio.sleep(5)
                await asyncio.sleep(1)
    """

    assert [*answers(kopf_system(source, [new(), delete("Thing/x")], faults={}))] == refuted


def test_daemon_shares_an_object_with_the_handlers(kopf_system):
    """What a handler changes in a registered object reaches the daemon that holds it."""
    source = """
        KNOWN = {}

        @kopf.on.update("things")
        def note(name, spec, **_):
            KNOWN.setdefault(name, {})["size"] = spec["size"]

        @kopf.daemon("things")
        def write(name, spec, stopped, **_):
            entry = KNOWN.setdefault(name, {"size": spec["size"]})
            while not stopped.wait(1):
                ensure(name, size=entry["size"])
    """

    assert answers(kopf_system(source, LIFE[:2], faults={})) == {}


def test_exit_starts_the_process_again(kopf_system):
    """An operator may end itself after an error, because Kubernetes restarts it."""
    source = """
        @kopf.on.create("things")
        def make(name, **_):
            try:
                ensure(name)
            except pykube.HTTPError:
                raise SystemExit(1)
    """

    assert answers(kopf_system(source, [new()], faults={"lose-request": 1})) == {}


def test_daemon_that_counts_says_what_to_write(kopf_system):
    """A variable that changes in every round is named, and the verdict names a daemon that is left out."""
    source = """
        @kopf.daemon("things")
        def count(stopped, **_):
            rounds = 0
            while not stopped.wait(1):
                rounds += 1

        @kopf.timer("things", interval=60, initial_delay=5)
        def beat(patch, **_):
            patch.status["checked"] = datetime.datetime.now(datetime.UTC).isoformat()
    """

    assert 'ignore=["rounds"]' in answers(kopf_system(source, [new()], faults={}))["same-end"].reason
    assert answers(kopf_system(source, [new()], faults={}, ignore=["rounds"])) == {}
    assert "these handlers are left out: count" in texts(kopf_system(source, [new()], without=["count"]).assumptions)


@pytest.mark.parametrize(
    "starts", ["asyncio.create_task(sweep_async(60))", "threading.Thread(target=sweep, args=[60]).start()"]
)
def test_background_task_does_periodic_work(kopf_system, starts):
    """A task that the start-up leaves running removes what the handlers leave behind."""
    source = f"""
        import asyncio, threading, time
        Things = pykube.object_factory(api, "example.com/v1", "Thing")

        def once():
            if maps() and not [*Things.objects(api)]:
                pykube.ConfigMap.objects(api).get(name="x").delete()

        def sweep(seconds):
            while True:
                once()
                time.sleep(seconds)

        async def sweep_async(seconds):
            while True:
                await asyncio.sleep(seconds)
                once()

        async def pause():
            await asyncio.sleep(1)

        @kopf.on.startup()
        async def start(**_):
            {starts}
            await asyncio.wait_for(asyncio.gather(pause(), pause()), 5)

        @kopf.on.create("things")
        def make(name, **_):
            pykube.ConfigMap(api, {{"metadata": {{"name": name}}}}).create()
    """
    user, name = [new(), delete("Thing/x")], "sweep_async" if "async" in starts else "sweep"

    assert "deletion-completes" not in answers(kopf_system(source, user, faults={}))
    assert "deletion-completes" in answers(kopf_system(source, user, faults={}, without=[name]))


@pytest.mark.parametrize(("guard", "refuted"), [("True", []), ("not maps()", ["same-end"])])
def test_background_task_may_be_the_whole_operator(kopf_system, guard, refuted):
    """No handler watches the user's objects."""
    source = f"""
        import threading, time

        def work():
            while True:
                if {guard}:
                    for thing in pykube.object_factory(api, "example.com/v1", "Thing").objects(api):
                        for name in {{thing.name, thing.name + "-more"}} - {{*maps()}}:
                            pykube.ConfigMap(api, {{"metadata": {{"name": name}}}}).create()
                time.sleep(60)

        @kopf.on.startup()
        def start(**_):
            threading.Thread(target=work).start()
    """

    assert [*answers(kopf_system(source, [new()]))] == refuted
    assert "deletion-completes" in answers(kopf_system(source, [new(), delete("Thing/x")], faults={}))
    with pytest.raises(SpecError, match="watches none"):
        kopf_system(f'{source}\n        kopf.on.create("misspelt")(work)', [new()])


@pytest.mark.parametrize(("workers", "refuted"), [(2, {"same-end", "deletion-completes"}), (1, set())])
def test_running_timer_overlaps_the_handler_of_the_deletion(kopf_system, workers, refuted):
    """kopf tells the timer to stop, and calls the handler at once."""
    source = """
        @kopf.timer("things", interval=60)
        def keep(name, **_):
            if name not in maps():
                pykube.ConfigMap(api, {"metadata": {"name": name}}).create()

        @kopf.on.delete("things")
        def remove(name, **_):
            pykube.ConfigMap(api, {"metadata": {"name": name}}).delete()
    """

    assert {*answers(kopf_system(source, [new(), delete("Thing/x")], faults={}, workers=workers))} == refuted
