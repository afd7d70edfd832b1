"""The assumptions of the verdicts about an operator. The first screen shows the specific ones."""

import re
from collections.abc import Iterator

from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.expected_calls import undescribed_calls
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun
from clusterproof.models.operators.oracle.waiting import hidden_work, makes_something
from clusterproof.models.operators.running.variations import HORIZON
from clusterproof.models.operators.starting import Loader
from clusterproof.models.operators.steps.environment import MAX_CLOCK_JUMPS
from clusterproof.models.operators.steps.requests import send_request
from clusterproof.models.operators.steps.workloads import BECOME_READY
from clusterproof.models.operators.world import SEEDS
from clusterproof.notices import Notice, Place

_INTENDED = "this error happens without any fault, and is taken as intended: "


def errors_without_faults(run: FaultFreeRun) -> Iterator[Notice]:
    """The errors of the reference run. The properties compare with that run, so they cannot see them."""
    return (Notice(_INTENDED + each) for each in run.mishaps())


def assumptions_of_the_start(loader: Loader) -> Iterator[str | Notice]:
    """The assumptions about what the scenario leaves out or replaces, and about the operator's start."""
    setup, services = loader.setup, {each.name for each in loader.setup.services if each.has_state}
    yield from (Notice(f"{_INTENDED}its start logs {each}") for each in dict.fromkeys(loader.logged))
    if loader.without:
        yield Notice(f"these handlers are left out: {', '.join(loader.without)}")
    if loader.unfinished_main:
        yield Notice(f"the main program is run only until {loader.unfinished_main}")
    if loader.left_out:
        yield Notice(f"these threads of libraries are left out: {', '.join(dict.fromkeys(loader.left_out))}")
    if stateless := [name for name in loader.outside if name not in services]:
        what = "what these do is not checked, and code that tests their answers is checked on one branch"
        yield Notice(f"{what}: {', '.join(stateless)}")
    for name in dict.fromkeys(setup.definitions.made_up.values()):
        yield f"{name} has a made-up CRD with a status subresource; give the real one in crds="
    if setup.requests:
        yield "what the operator reads while it is imported does not change"


def assumptions_of(m: Model, run: FaultFreeRun) -> Iterator[str | Notice]:
    """The assumptions of the verdicts that apply to this operator."""
    rest = max(run.rests.values(), key=lambda each: len(each.objects), default=m.start)
    given = {*rest.applied, *(each.key for each in m.start.objects)}
    made = [m.title(each.key) for each in rest.objects if each.key not in given]
    yield f"the fault-free run is right, which makes {', '.join(made) or 'no objects'}"
    if not (run.failure or makes_something(run) or m.expected_calls or hidden_work(m, run)):
        yield Notice("it is right that the operator changes only the objects for which it is called")
    asked = [each.request for move in run.moves if move.call for each in move.exchanges]
    reads_logs = any(m.target(each).subresource == "log" for each in asked)
    yield Notice("the logs of pods are empty", place=Place.ASSUMED if reads_logs else Place.DETAILS)
    if unknown := [each.path for each in asked if m.target(each).kind is None]:
        yield Notice(f"the cluster has no CRD for {unknown[0]}; if it has, give it in crds=")
    yield from map(Notice, _dropped_fields(m, run))
    yield from _about_undescribed_services(m, run)
    yield from m.operator.assumptions
    yield f"the operator works on {'one task' if m.workers == 1 else f'at most {m.workers} tasks'} at a time"
    if not m.is_kopf:
        behind = f"the cache of each watched kind is at most {m.lag} event{'s' * (m.lag > 1)} behind"
        yield behind if m.lag else "reads go to the API server; with a cache, write cached=True"
    used = [each for move in run.moves for each in (move.call, move.ended) if each]
    if any(each.used_random for each in used):
        yield f"random numbers are values and decide nothing; they repeat after {SEEDS} reconciles that store some"
    if any(each.read_clock for each in used):
        days = HORIZON // 86_400
        yield f"time passes only by wait(), and to deadlines within {days} days if the operator asks to be called"
    if any(move.world.clock_jumps > MAX_CLOCK_JUMPS for move in run.moves):
        yield Notice(
            f"the operator always has another deadline; after {MAX_CLOCK_JUMPS}, the clock jumps by "
            f"{HORIZON // 86_400} days and stops"
        )
    if any(each.resource in BECOME_READY for move in run.moves for each in move.world.objects):
        yield "workloads become ready in one step, and stay so" + ("" if m.makes_pods else "; they have no pods")
        yield "pods start even if a Secret, ConfigMap or claim is missing; no TTL or retention policy deletes anything"
    if m.operator.watches("persistentvolumes"):
        yield Notice("the phase of a volume never changes, not even to Released")
    yield "the operator keeps nothing in files or inside libraries; its sets and coroutines have one order"
    yield "events and ready workloads come only where the operator can notice them, which changes no end"
    yield "it has all permissions, and there are no webhooks and no other operators"
    if constant := sorted(map(m.field_title, m.constant_fields)):
        yield Notice(f"these keep their first value, and decide nothing: {', '.join(constant)}")
    if m.ignored:
        yield f"ignored: {', '.join(m.ignored)}"
    if m.may_stay:
        yield f"these may stay after a deletion or an edit: {', '.join(m.may_stay)}"
    if m.may_rebuild:
        yield f"these may be deleted and made again: {', '.join(m.may_rebuild)}"
    yield from (each[0].lower() + each[1:].rstrip(".") for each in m.server.assumptions)


def _about_undescribed_services(m: Model, run: FaultFreeRun) -> Iterator[str | Notice]:
    if writes := dict.fromkeys(each.title for each in undescribed_calls(run)):
        yield Notice(f"these calls succeed and do no harm if a fault repeats them: {', '.join(writes)}")
        yield f"a lost call of a function raises only {m.runner.inventions.error_of_a_lost_call.__name__}"
        yield "an invented value gets the type that its field needs, even if the code has made a text of it"
    if questions := dict.fromkeys(each.title for each in undescribed_calls(run) if each.may_only_read):
        yield f"these calls never fail, because the code reads their results: {', '.join(questions)}"
    for error in m.runner.inventions.guesses.avoided:
        yield Notice(f"a guess avoids the branch in which {error}")
    asked = m.runner.inventions.guesses.asked
    results = (f"{each.test} at {each.place} is {asked[each]}" for each in sorted(asked))
    if asked:
        yield f"these results of tests on invented answers are guesses: {'; '.join(results)}"


def _dropped_fields(m: Model, run: FaultFreeRun) -> Iterator[str]:
    """The user's steps with a field that the API server drops. After a typo, the scenario checks less than it seems."""
    for before, move in run.steps():
        for exchange in move.exchanges if move.actor == "user" else ():
            strict = exchange.request._replace(query=(("fieldValidation", "Strict"),))
            message = send_request(m, before, strict)[1].body().get("message", "")
            if fields := re.findall(r'unknown field \\?"([^"\\]*)', str(message)):
                yield f"the step `{move.label}` does not set {', '.join(fields)}: the schema has no such field"
