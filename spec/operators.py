"""Checks real operators: `from clusterproof.operators import apply, delete, edit, operator_system`.

Begin with docs/guides/check-an-operator.md and `help(operator_system)`. The details follow.

Stand-ins, in the argument `outside`:
    Each call of a class is one step. The properties compare the fields whose names do not begin with `_`, but a
    counter that generates ids for another field may differ. The key decides which methods the class needs:

    - A URL: `get`, `post`, `put`, `patch` and `delete`, or one method `handle`. They take any of `method`, `path`,
      `body`, `query` and `headers`, and return `(status, body)`. A lost call gets 504.
    - A global variable, a parameter, a function or a method, such as "db.Pool.connect": those that the operator calls.
      Calling the name itself goes to `__call__`, or else returns the same service. A lost call raises TimeoutError.
    - "program:helm": `run`, which takes `args` and perhaps `input`, and returns `(exit code, output)` or
      `(exit code, output, errors)`. A lost call exits with 1.

    A function in place of a class has no state and, except behind a URL, never fails. It does not get `self`.
    "anything" gives a mock, or for a URL or a program JSON or YAML with the keys that the code reads. It can also
    replace a whole library that is not installed, whose decorators then do nothing. During the import, only programs
    and libraries are replaced. Each test on a mock's answer has one guessed result in all runs, which `-v` lists.

What the properties allow:
    - comes-to-rest: writes that change only timestamps, and failures while the operator waits for an object that the
      user has deleted, or for a later step of the user that sets a status or is about another object. An operator
      that is still busy after 120 reconciles, without repeating a state, refutes only comes-to-rest-soon.
    - same-end: other passwords, uids, generated names and times. A random value that the fault-free run has in two
      places must match. The status of a workload is not compared once the user has set it, or while it is deleted.
      A pod may keep an old ConfigMap or Secret only if a pod of its workload does in the fault-free run.
    - deletion-completes: the PersistentVolumeClaims of a StatefulSet, what was made for a living object, and a shared
      object that no longer names the deleted one.
    - history-does-not-matter: records of the past, such as the status, old PersistentVolumeClaims, extra Jobs, the time
      of a restart and the user's additions to a child; the effects of an expiry, and of a kind whose objects are all
      deleted. It says nothing after the user has deleted an input, such as an object whose status the user sets.
      A pod may keep an old ConfigMap or Secret that the user has made, or whose files the kubelet updates.
    - no-data-is-lost: rebuilding a Secret whose random values exist elsewhere, or whose input the user has changed.
    - no-needless-deletion: surplus objects, and everything once the user has taken a step while the operator was busy.
      Objects whose names vary between runs are only counted. Pods that a workload's controller deletes are not judged.
    - outside-calls-arrive: it is about "anything" only, after a step that the user takes at rest. It ignores GET,
      methods named `get`, the functions and programs of the start, and a task that fails without any fault. Equal
      calls are only counted. A function or a program is made to fail only if the code drops its result.

Workloads:
    `OnDelete`, `partition` and `paused` keep old pods, and `schedulingGates`, `suspend` and `parallelism: 0` prevent
    readiness. Workloads get pods and PersistentVolumeClaims only if the operator reads these, if a workload keeps old
    pods, or if the file of an invariant names these kinds. If old pods are meant to stay, write `ignore=["Pod"]`.
    Every pod starts on the node `node`. A deleted one stays for a while, and a claim stays until its pods are gone.

The operator's code:
    - Its own namespace is `default`.
    - Global variables, class attributes, closures and `functools.cache` are part of the state, and a crash resets them.
    - Each reconcile gets other random values and private keys. If they decide which calls it makes, or if the code
      orders resourceVersions, there is no proof.
    - The clock starts in 2030. It advances one second after each reconcile that stores a time, and jumps to a
      deadline for which the operator requeues. From its third sleep on, code waits until the cluster has settled.
    - Servers for metrics open no port, a thread pool works at once, and the threads of libraries are left out.
    - The clients kubernetes (also dynamic and asynchronous), kubernetes_asyncio, pykube-ng, lightkube and kr8s get a
      configuration that points to the model. Install the version that your operator runs with.

kopf:
    A file that calls `kopf.run` or `kopf.operator` runs up to that call. Handlers, timers and daemons overlap, unless
    the operator sets `worker_limit = 1`, or handles one object and keeps something in memory. Locks and semaphores of
    `threading` and `asyncio` work. The handlers of a deletion wait until a daemon sleeps. Timers fire and daemons wake
    at any moment, but a timer with `idle` or `initial_delay`, and a failed handler without `retries`, run only when
    all else is idle. Admission handlers are not called, and `refuse-write` spares kopf's own patches. With a status
    subresource, kopf stores a handler's result in a second request, so write the status in the handler instead.
"""

from typing import TYPE_CHECKING

__all__ = [
    "AlreadyExists",
    "Api",
    "ApiError",
    "Conflict",
    "NotFound",
    "apply",
    "delete",
    "edit",
    "operator_system",
    "wait",
]

if TYPE_CHECKING:
    from clusterproof.models.operators.running.plain_api import AlreadyExists, Api, ApiError, Conflict, NotFound
    from clusterproof.models.operators.scenario import apply, delete, edit, wait
    from clusterproof.models.operators.system import operator_system
else:

    def __getattr__(name: str) -> object:
        """Load the model only when one of its names is used."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from clusterproof.models.operators import scenario, system  # noqa: PLC0415
        from clusterproof.models.operators.running import plain_api  # noqa: PLC0415

        return next(getattr(each, name) for each in (plain_api, scenario, system) if hasattr(each, name))
