"""The state of an operator, its cluster and its user, as values."""

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any, Literal, NamedTuple

from attrs import field

from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError
from clusterproof.models.operators.api_server import Key, Objects, Request, Response, Stored

BEGINNING = 1_893_456_000
"""The time at which every execution starts: 2030-01-01T00:00:00Z."""

SEEDS, TICKS = 8, 3
"""Seeds and the seconds of the clock repeat after this many uses, so that endless writes form a loop."""

TIME = re.compile(r"203\d-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?|\b(189|19\d)\d{7}(\d{3})?(\.\d+)?\b")
"""A reading of the model's clock, in the usual formats."""

VERSION = re.compile(r"7770\d{9}")
"""A resourceVersion of the model."""


class ArgumentError(SpecError):
    """An argument of `operator_system` does not fit the operator or the cluster."""


class CannotFollowError(Exception):
    """The operator does something that the model cannot follow, so nothing is proved."""


PODS, CLAIMS = "pods", "persistentvolumeclaims"
WITH_PODS = ("deployments.apps", "statefulsets.apps", "replicasets.apps", "daemonsets.apps")

NO_OBJECT: Key = ("", "", "")
"""The key of a task that belongs to the process."""


@frozen(order=True)
class Suspension:
    """The sleep at which a daemon has stopped. Daemons with the same point go on alike, however they got there."""

    point: bytes = b""
    """The positions in its functions, and the local variables that it may still read. Empty before it has begun."""
    rounds: tuple[Any, ...] = field(default=(), eq=False, order=False, repr=False)
    """The `Round`s whose replay brings the daemon to this point."""


class Task(NamedTuple):
    """A reason to call the operator. All but "reconcile" are kopf's."""

    key: Key
    reason: Literal[
        "reconcile", "startup", "index", "listed", "ADDED", "MODIFIED", "DELETED", "retry", "timer", "daemon"
    ]
    body: str = ""
    """The object as the event showed it."""
    timer: str = ""
    """The name of the timer or the daemon. A background task counts as a daemon for NO_OBJECT."""
    outdated: bool = False
    """The event is older than the operator's own last patch."""
    suspended: Suspension = Suspension()
    is_stopping: bool = False
    """Whether kopf has asked the daemon to stop."""


class DelayedTask(NamedTuple):
    """A task that waits for a timer: a retry, or periodic work."""

    task: Task
    error: str = ""
    """The error that caused the retry; empty for periodic work."""
    waits_for_idle: bool = False
    """Whether it waits until all other components are idle."""
    noop: bool = False
    """Whether its last run had no effect, and nothing has changed since."""
    deadline: int = 0
    """For a no-op, the seconds after which it would act differently; 0 for never."""
    once: bool = False
    """Whether it is a timer without an interval, which fires once after each edit of its object, or an ended daemon."""
    is_prompt: bool = False
    """Whether it is a daemon that begins before the next event of its object is handled."""
    quiet_points: frozenset[bytes] = frozenset()
    """The sleeps that a daemon has passed since anything changed. It is a no-op when it comes back to one of them."""


class ServiceCall(NamedTuple):
    """A call of a method of a service outside the cluster. The arguments are Python literals."""

    service: str
    method: str
    arguments: str
    is_described: bool = True
    """False for a call of "anything", which has no state and no reply. `service` is then the name in the code."""
    may_fail: bool = True
    """False for a call of "anything" whose result the code reads."""


class Sleep(NamedTuple):
    """A sleep of an operator that polls. It ends when the environment has nothing left to do."""

    seconds: float


class Lock(NamedTuple):
    """A lock or a semaphore of the operator."""

    name: str
    capacity: int


class LockUse(NamedTuple):
    """What a run has done with locks since its previous call."""

    kept: frozenset[Lock] = frozenset()
    """The locks that it has held all the time."""
    taken: frozenset[Lock] = frozenset()
    """The other locks that it holds now. It waits for these before its next call."""
    probed: frozenset[str] = frozenset()
    """The names of the locks of which it has asked whether they are free."""


class Call(NamedTuple):
    """A request of the running operator, with what the run has used before it."""

    request: Request | ServiceCall | Sleep
    place: str
    """The file and line in the operator's code."""
    live: bool = False
    """Whether the request bypasses the cache."""
    used_random: bool = False
    read_clock: bool = False
    writes_globals: bool = False
    """Whether the run has changed global variables so far."""
    results: tuple[str, ...] = ()
    """The fields of the status into which this request of kopf puts what handlers other than on.create returned."""
    locks: LockUse = LockUse()
    advice: str = ""
    """What to write in the scenario if the model cannot answer."""


class RunInput(NamedTuple):
    """The inputs of a run besides its replies."""

    task: Task
    memory: bytes
    """The global variables that have changed since the import."""
    kopf_state: bytes
    """The pickled state that kopf keeps in memory for the object."""
    seed: int
    now: int
    daemons: tuple[str, ...] = ()
    """The daemons of the object that have begun and not ended."""


class RunResult(NamedTuple):
    """The result of a run that has returned."""

    error: str = ""
    delayed: tuple[DelayedTask, ...] = ()
    """The retries and timers that the run asks for."""
    mishaps: tuple[str, ...] = ()
    """The exceptions that the run raised or logged, other than those that ask for a retry."""
    warnings: tuple[str, ...] = ()
    """The exceptions that the run logged as warnings."""
    kopf_state: bytes = b""
    version: str = ""
    """The resourceVersion after kopf's last patch."""
    memory: bytes = b""
    used_random: bool = False
    read_clock: bool = False
    locks: LockUse = LockUse()
    exits: bool = False
    """Whether the run has ended the process, which Kubernetes starts again."""
    is_bookkeeping: bool = False
    """Whether only kopf has run, and none of the operator's code."""


class Run(NamedTuple):
    """A reconcile that has begun. Running it again with these replies brings it to the same point."""

    start: RunInput
    owner: str
    """The uid of the reconciled object."""
    replies: tuple[Response, ...] = ()
    disturbed: bool = False
    """Whether something has changed or failed since it began, so that the next run may act differently."""
    old_cache: Objects | None = None
    """The cache of its process if that has lost the leadership; None for the current leader."""


class Event(NamedTuple):
    """A change that the cache has not seen yet."""

    key: Key
    new: Stored | None
    """None if the object is gone."""


class Loss(NamedTuple):
    """The last step deleted an object, or filled a Secret with new random data."""

    key: Key
    is_data: bool = False
    """Whether the operator did that to a claim or a Secret of a living owner."""
    overwritten: bool = False
    is_repeated: bool = False
    """Whether it has deleted an object of this name before, since the user's last step."""


class Use(NamedTuple):
    """A running container reads a ConfigMap or a Secret."""

    start: str
    """A text that changes if the container starts again."""
    source: Key
    keys: tuple[str, ...]
    """Empty for all keys."""
    is_copy: bool
    """Whether changes never reach the container, as with a variable or a subPath. The kubelet updates other files."""


class OldConfiguration(NamedTuple):
    """Data that has changed, or gone, since a running container started."""

    pod: Key
    workload: str
    """The name of the pod's workload, or else its own."""
    use: Use
    content: str
    """A hash of the data with which the container started."""


class Field(NamedTuple):
    """A field of an object."""

    key: Key
    path: tuple[str, ...]


class World(NamedTuple):
    """The state of the operator, the cluster and the user."""

    objects: Objects
    outside: tuple[str, ...]
    """The fields of each service, as a Python literal."""
    done: int = 0
    """The number of steps that the user has taken."""
    applied: tuple[Key, ...] = ()
    """The objects that the user has created."""
    cache: Objects = ()
    events: tuple[Event, ...] = ()
    """The changes that the cache has not seen yet."""
    queue: tuple[Task, ...] = ()
    delayed: tuple[DelayedTask, ...] = ()
    runs: tuple[Run, ...] = ()
    memory: bytes = b""
    """The global variables that have changed since the import, pickled."""
    kopf_state: tuple[tuple[Key, bytes], ...] = ()
    stale_replica: Objects | None = None
    """The watched objects on an API server that has fallen behind; None if there is no such server."""
    seed_offset: int = 0
    """Advances when a run stores random values, so that the next run gets another seed."""
    tick: int = 0
    """The seconds added to the clock. It advances when a run stores a time."""
    clock: int = BEGINNING
    clock_jumps: int = 0
    """How often the clock has jumped to a deadline since the user's last step."""
    implicit_owners: tuple[tuple[Key, str], ...] = ()
    """For claims and Secrets without an owner reference: the uid of the object whose reconcile created them."""
    results: frozenset[tuple[Key, str]] = frozenset()
    """The objects and the fields of their statuses that hold what handlers other than on.create have returned."""
    has_waited: bool = True
    """Whether the user has taken every step at rest, so that the operator has seen each one alone."""
    owed: tuple[int, ...] = ()
    """The indexes of the expected calls that must still arrive. None are owed after a step that did not wait."""
    losses: tuple[Loss, ...] = ()
    deleted: frozenset[Key] = frozenset()
    """What the operator has deleted since the user's last step; empty unless `has_waited`."""
    old_configurations: frozenset[OldConfiguration] = frozenset()
    salt: int = 0
    """Changes all generated ids. It is 0, except in the runs that find out which fields are random."""

    def mentions(self, token: str) -> bool:
        """Whether an id occurs anywhere. If not, it can be given out again."""
        memories = [self.memory, *(run.start.memory for run in self.runs)]
        memories += [each.task.suspended.point for each in self.delayed]
        return token in "".join(self._texts()) or token.encode() in b"".join(memories)

    def _texts(self) -> Iterator[str]:
        for objects in (self.objects, self.cache, self.stale_replica or ()):
            yield from [each.text for each in objects]
        yield from self.outside
        yield from [event.new.text for event in self.events if event.new]
        yield from [task.body for task in self.queue]
        yield from [each.task.body for each in self.delayed]
        for run in self.runs:
            yield run.start.task.body
            yield from [reply.text for reply in run.replies]
            yield from [each.text for each in run.old_cache or ()]


def find_object(objects: Objects, key: Key) -> Stored | None:
    """The object with a key."""
    return next((each for each in objects if each[:3] == key), None)


def is_being_deleted(stored: Stored) -> bool:
    """Whether an object waits for its finalizers."""
    return "deletionTimestamp" in stored.text and "deletionTimestamp" in stored.body()["metadata"]


def is_deletion(old: Stored | None, new: Stored | None) -> bool:
    """Whether a change removes a living object, or begins its deletion."""
    return old is not None and not is_being_deleted(old) and (new is None or is_being_deleted(new))


_COUNTED = re.compile(r'"(generation|observedGeneration)": ?\d+')


@lru_cache(2**12)
def without_times(text: str) -> str:
    """A text without times, versions and generations, which change even if only a timestamp was written."""
    return _COUNTED.sub("", TIME.sub("", VERSION.sub("", text)))
