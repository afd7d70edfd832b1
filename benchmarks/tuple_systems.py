"""The systems as functions on packed tuples, for plain_search.py.

Sets are bit masks, so a successor takes only a few operations on small integers.
"""

from collections.abc import Callable
from itertools import permutations
from typing import Any

from attrs import frozen

State = tuple[Any, ...]
Successor = tuple[str, State]
"""The name of an action, and the next state."""

ABSENT, PENDING, BOUND, RUNNING, TERMINATING = range(5)
NONE, UP, EXITED = range(3)
UNDECIDED, COMMIT, ABORT = range(3)


@frozen(kw_only=True)
class TupleSystem:
    """A system on tuples."""

    fields: tuple[str, ...]
    """The names of a state's parts."""
    initial: State
    successors: Callable[[State], list[Successor]]
    """Returns one state per action and arguments, even if nothing changes."""
    reads: tuple[str, ...]
    holds: Callable[..., bool]
    """The invariant, called with the parts that `reads` names."""


def two_phase_commit(n: int) -> TupleSystem:
    """Return two-phase commit with n resource managers; a manager in none of the first three sets is working."""
    managers = [1 << r for r in range(n)]
    everybody = (1 << n) - 1

    def successors(state: State) -> list[Successor]:
        prepared, committed, aborted, sent, heard, decision = state
        found: list[Successor] = []
        if decision == UNDECIDED:
            if heard == everybody:
                found.append(("commit", (prepared, committed, aborted, sent, heard, COMMIT)))
            found.append(("abort", (prepared, committed, aborted, sent, heard, ABORT)))
            found += [("hear", (prepared, committed, aborted, sent, heard | r, decision)) for r in managers if sent & r]
        elif decision == COMMIT:
            found += [("obey", (prepared & ~r, committed | r, aborted & ~r, sent, heard, decision)) for r in managers]
        else:
            found += [("obey", (prepared & ~r, committed & ~r, aborted | r, sent, heard, decision)) for r in managers]
        for r in managers:
            if not (prepared | committed | aborted) & r:
                found.append(("prepare", (prepared | r, committed, aborted, sent | r, heard, decision)))
                found.append(("give up", (prepared, committed, aborted | r, sent, heard, decision)))
        return found

    return TupleSystem(
        fields=("prepared", "committed", "aborted", "sent", "heard", "decision"),
        initial=(0, 0, 0, 0, 0, UNDECIDED),
        successors=successors,
        reads=("committed", "aborted"),
        holds=lambda committed, aborted: not (committed and aborted),
    )


def philosophers(n: int) -> TupleSystem:
    """Return a table of n philosophers; a philosopher in none of the first four sets is thinking."""
    forks = [(i, i + 1) if i < n - 1 else (0, i) for i in range(n)]
    seats = [(1 << i, 1 << first, 1 << second) for i, (first, second) in enumerate(forks)]

    def successors(state: State) -> list[Successor]:
        hungry, one_fork, eating, releasing, taken = state
        found: list[Successor] = []
        for seat, first, second in seats:
            if hungry & seat:
                if not taken & first:
                    found.append(("take first", (hungry ^ seat, one_fork | seat, eating, releasing, taken | first)))
            elif one_fork & seat:
                if not taken & second:
                    found.append(("take second", (hungry, one_fork ^ seat, eating | seat, releasing, taken | second)))
            elif eating & seat:
                found.append(("release first", (hungry, one_fork, eating ^ seat, releasing | seat, taken ^ first)))
            elif releasing & seat:
                found.append(("release second", (hungry, one_fork, eating, releasing ^ seat, taken ^ second)))
            else:
                found.append(("get hungry", (hungry | seat, one_fork, eating, releasing, taken)))
        return found

    return TupleSystem(
        fields=("hungry", "one_fork", "eating", "releasing", "taken"),
        initial=(0, 0, 0, 0, 0),
        successors=successors,
        reads=("eating",),
        holds=lambda eating: not eating & (eating << 1 | eating >> n - 1),
    )


def mini_cluster(rlo: int, r: int, p: int, n: int, cap: int, maxdown: int) -> TupleSystem:
    """Return the mini cluster; machines are numbered from 1, and 0 means no machine.

    A pod is one number: its phase in three bits, its node in three, and its container.
    """
    machines = range(1, n + 1)
    wishes = range(rlo, r + 1)
    everything = sum(1 << machine for machine in machines)

    def successors(state: State) -> list[Successor]:
        serving, desired, up, fresh, pods = state
        found: list[Successor] = [("toggle", (not serving, desired, up, fresh, pods))]
        active = 0
        for pod in pods:
            if PENDING <= pod & 7 <= RUNNING:
                active += 1
        if serving:
            found += [("set desired", (serving, other, up, fresh, pods)) for other in wishes if other != desired]
            if active < desired and ABSENT in pods:
                i = pods.index(ABSENT)
                found.append(("create", (serving, desired, up, fresh, (*pods[:i], PENDING, *pods[i + 1 :]))))
        for i, pod in enumerate(pods):
            if pod:
                before, others = pods[:i], pods[i + 1 :]
                node = pod >> 3 & 7
                for action, after in pod_steps(pod, serving, active > desired, up >> node & 1, fresh >> node & 1):
                    found.append((action, (serving, desired, up, fresh, (*before, after, *others))))
                if pod == PENDING and serving:
                    loads = [0] * (n + 1)
                    for other in pods:
                        loads[other >> 3 & 7] += 1
                    for machine in machines:
                        if fresh >> machine & 1 and loads[machine] < cap:
                            after = BOUND | machine << 3
                            found.append(("bind", (serving, desired, up, fresh, (*before, after, *others))))
        for machine in machines:
            found += machine_steps(state, machine, can_crash=(everything & ~up).bit_count() < maxdown)
        return found

    def holds(up: int, pods: tuple[int, ...]) -> bool:
        active = 0
        loads = [0] * (n + 1)
        for pod in pods:
            node = pod >> 3 & 7
            loads[node] += 1
            if PENDING <= pod & 7 <= RUNNING:
                active += 1
            if pod >> 6 and not up >> node & 1:
                return False
        loads[0] = 0
        return active <= r and max(loads) <= cap

    return TupleSystem(
        fields=("serving", "desired", "up", "fresh", "pods"),
        initial=(True, r, everything, everything, (ABSENT,) * p),
        successors=successors,
        reads=("up", "pods"),
        holds=holds,
    )


def pod_steps(pod: int, serving: bool, too_many: bool, up: int, fresh: int) -> list[tuple[str, int]]:
    """Return the steps of an existing pod except binding; up and fresh are the bits of its machine and of its lease."""
    phase, container = pod & 7, pod >> 6
    if phase == PENDING:
        return [("delete", ABSENT)] if serving and too_many else []
    steps = []
    if phase == TERMINATING:
        if serving and up:
            steps.append(("stop container", pod & 63) if container else ("finalize", ABSENT))
    else:
        if serving and too_many:
            steps.append(("delete", pod & ~7 | TERMINATING))
        if serving and not fresh:
            steps.append(("evict", pod & ~7 | TERMINATING))
        if up and container == EXITED:
            steps.append(("restart container", pod ^ 3 << 6))
        elif up and serving and container == NONE:
            steps.append(("start container", pod | UP << 6))
        elif up and serving and phase == BOUND:
            steps.append(("report running", pod ^ BOUND ^ RUNNING))
    if up and container == UP:
        steps.append(("crash container", pod ^ 3 << 6))
    return steps


def machine_steps(state: State, machine: int, *, can_crash: bool) -> list[Successor]:
    """Return the steps of a machine and its lease."""
    serving, desired, up, fresh, pods = state
    bit = 1 << machine
    steps: list[Successor] = []
    if not up & bit:
        steps.append(("recover", (serving, desired, up | bit, fresh, pods)))
    elif can_crash:
        lost = tuple(pod & 63 if pod >> 3 & 7 == machine else pod for pod in pods)
        steps.append(("crash node", (serving, desired, up & ~bit, fresh, lost)))
    if fresh & bit:
        if not (up & bit and serving):
            steps.append(("expire lease", (serving, desired, up, fresh & ~bit, pods)))
    elif up & bit and serving:
        steps.append(("renew lease", (serving, desired, up, fresh | bit, pods)))
    return steps


def bank(accounts: int, coins: int) -> TupleSystem:
    """Return the bank of systems/."""

    def successors(state: State) -> list[Successor]:
        (held,) = state
        steps: list[Successor] = []
        for payer, payee in permutations(range(accounts), 2):
            if held[payer]:
                after = list(held)
                after[payer] -= 1
                after[payee] += 1
                steps.append(("pay", (tuple(after),)))
        return steps

    return TupleSystem(
        fields=("coins",),
        initial=((coins,) * accounts,),
        successors=successors,
        reads=("coins",),
        holds=lambda held: sum(held) == accounts * coins,
    )


def shared_log(writers: int, entries: int) -> TupleSystem:
    """Return the shared log of systems/."""

    def successors(state: State) -> list[Successor]:
        appended, log = state
        return [("append", (_with(appended, w, n + 1), (*log, (w, n)))) for w, n in enumerate(appended) if n < entries]

    def holds(appended: tuple[int, ...], log: tuple[tuple[int, int], ...]) -> bool:
        return all([n for author, n in log if author == w] == list(range(appended[w])) for w in range(writers))

    fields = ("appended", "entries")
    return TupleSystem(fields=fields, initial=((0,) * writers, ()), successors=successors, reads=fields, holds=holds)


def lease_lock(workers: int, leases: int, batch: int, restarts: int) -> TupleSystem:
    """Return the lease lock of systems/. A token of 0 and a fetched count of -1 stand for none."""

    def successors(state: State) -> list[Successor]:
        tokens, fetched, server, updates, store = state
        tenant, upcoming, reserved, given, restarted = server
        newest, count, stored = store
        steps: list[Successor] = []
        for w, token in enumerate(tokens):
            if not token:
                if tenant < 0 and given < leases:
                    after = (w, upcoming + 1, reserved + batch * (upcoming > reserved), given + 1, restarted)
                    steps.append(("lease", (_with(tokens, w, upcoming), fetched, after, updates, store)))
            elif fetched[w] >= 0:
                sent = updates | {(token, fetched[w] + 1)}
                steps.append(("send", (_with(tokens, w, 0), _with(fetched, w, -1), server, sent, store)))
            elif token < newest:
                steps.append(("fetch", (_with(tokens, w, 0), fetched, server, updates, store)))
            else:
                steps.append(("fetch", (tokens, _with(fetched, w, count), server, updates, (token, count, stored))))
        if tenant >= 0:
            steps.append(("end lease", (tokens, fetched, (-1, *server[1:]), updates, store)))
        if restarted < restarts:
            after = (-1, reserved + 1, reserved + batch, given, restarted + 1)
            steps.append(("restart", (tokens, fetched, after, updates, store)))
        for update in updates:
            taken = (newest, update[1], stored + 1) if update[0] >= newest else store
            steps.append(("receive", (tokens, fetched, server, updates - {update}, taken)))
        return steps

    return TupleSystem(
        fields=("tokens", "fetched", "server", "updates", "store"),
        initial=((0,) * workers, (-1,) * workers, (-1, 1, batch, 0, 0), frozenset(), (0, 0, 0)),
        successors=successors,
        reads=("store",),
        holds=lambda store: store[1] == store[2],
    )


def replicated_log(terms: int, entries: int, in_flight: int) -> TupleSystem:
    """Return the replicated log of systems/. A message is (kind, sender, to, term, log or length)."""

    def successors(state: State) -> list[Successor]:
        servers, sent, losses, duplicates = state
        after = []
        for me, (term, leads, log, committed) in enumerate(servers):
            if leads and len(log) < entries:
                after.append((_with(servers, me, (term, leads, (*log, term), committed)), sent))
            for other, (its_term, _, its_log, its_committed) in enumerate(servers):
                new = max(term, its_term) + 1
                if me != other and new <= terms and (log[-1:], len(log)) >= (its_log[-1:], len(its_log)):
                    voted = _with(servers, other, (new, False, its_log, its_committed))
                    after.append((_with(voted, me, (new, True, log, committed)), sent))
                if me != other and leads and len(log) > committed and len(sent) < in_flight:
                    after.append((servers, tuple(sorted((*sent, ("append", me, other, term, log))))))
        faults = []
        for at, message in enumerate(sent):
            rest = sent[:at] + sent[at + 1 :]
            after.append(_received(servers, rest, message))
            faults += [(servers, rest, losses - 1, duplicates)] * losses
            faults += [(servers, sent[: at + 1] + sent[at:], losses, duplicates - 1)] * duplicates
        return [("step", (*each, losses, duplicates)) for each in after] + [("fault", each) for each in faults]

    def holds(servers: State) -> bool:
        return all(a[2][: min(a[3], b[3])] == b[2][: min(a[3], b[3])] for a in servers for b in servers)

    fields, initial = ("servers", "sent", "losses", "duplicates"), (((0, False, (), 0),) * 3, (), 1, 1)
    return TupleSystem(fields=fields, initial=initial, successors=successors, reads=("servers",), holds=holds)


def _received(servers: State, sent: State, message: State) -> tuple[State, State]:
    """Return the servers and the messages of the replicated log after one has arrived."""
    kind, sender, me, its_term, content = message
    term, leads, log, committed = servers[me]
    if kind == "append" and its_term >= term:
        own = its_term, False, log if log[: len(content)] == content else content, committed
        return _with(servers, me, own), tuple(sorted((*sent, ("stored", me, sender, its_term, len(content)))))
    if kind == "stored" and leads and its_term == term == log[content - 1]:
        return _with(servers, me, (term, leads, log, max(committed, content))), sent
    return servers, sent


def sessions(clients: int, requests: int, in_flight: int) -> TupleSystem:
    """Return the sessions of systems/. A message is its kind and two values."""

    def successors(state: State) -> list[Successor]:
        answered, primary, backup, safe, sent = state
        new = [("request", me, number) for me, number in enumerate(answered) if number < requests]
        new += [("copy", safe, primary[safe])] if safe < len(primary) else []
        after = [(answered, primary, backup, safe, sent | {each}) for each in new if len(sent) < in_flight]
        for message in sent:
            lost = answered, primary, backup, safe, sent - {message}
            after += lost, _delivered(lost, message)
            after += [_delivered(state, message)] if len(sent) < in_flight else []
        return [("step", each) for each in after]

    def holds(answered: tuple[int, ...], backup: State) -> bool:
        own = [[number for author, number in backup if author == me] for me in range(clients)]
        return all(each == list(range(len(each))) and len(each) >= answered[me] for me, each in enumerate(own))

    fields, initial = ("answered", "primary", "backup", "safe", "sent"), ((0,) * clients, (), (), 0, frozenset[State]())
    return TupleSystem(fields=fields, initial=initial, successors=successors, reads=("answered", "backup"), holds=holds)


def _delivered(state: State, message: State) -> State:
    """Return the state of the sessions after a message has arrived."""
    (answered, primary, backup, safe, sent), (kind, one, other) = state, message
    if kind == "request" and (one, other) not in primary:
        primary += ((one, other),)
    elif kind == "request" and (one, other) in primary[:safe]:
        sent |= {("reply", one, other)}
    elif kind == "copy":
        backup += (other,) if one == len(backup) else ()
        sent |= {("copied", len(backup), None)}
    elif kind == "copied":
        safe = max(safe, one)
    elif kind == "reply" and other == answered[one]:
        answered = _with(answered, one, other + 1)
    return answered, primary, backup, safe, sent


def _with(items: State, i: int, item: object) -> State:
    return (*items[:i], item, *items[i + 1 :])


def from_words(words: list[str]) -> TupleSystem:
    """Return the system that the command line names: its function, and `name=number` for each parameter."""
    make: Callable[..., TupleSystem] = globals()[words[0]]
    return make(**{name: int(number) for name, _, number in (word.partition("=") for word in words[1:])})
