"""The kinds of limits that the checker puts on a proof."""

from clusterproof.limits import BaseLimitKind, Effect


class LimitKind(BaseLimitKind):
    """What a search or its plan may leave out."""

    JUMPING_CLOCK = (
        Effect.WEAKENS,
        "some of the seconds between two timers.",
        (
            "time advanced only from timer to timer ({detail}). To try every second, add --timing ticks, or in a test "
            'write evolve(system, timing="ticks"). Neither works with events'
        ),
    )
    WHOLE_SECONDS = (
        Effect.WEAKENS,
        "rounds of a loop that take less than a second, which can keep a `Timer(1)` from running out.",
        (
            "only if time passes in whole seconds ({detail}). Shorter rounds of a loop can keep a Timer(1) from "
            "running out; multiply all times by 2 to check them"
        ),
    )
    STOPPED_CLOCK = (
        Effect.VOIDS,
        (
            "the end of a timer, because an urgent step is always possible. In a large system, a clock that stops "
            "only after some time has passed may go unnoticed."
        ),
        "time never passes while a timer runs: {detail}. Give a step urgent=False",
    )
    DISCARDED_LOOP = (
        Effect.WEAKENS,
        (
            "the runs beyond your constraint, although a loop within it was discarded only because it keeps a timer "
            "waiting."
        ),
        (
            "a loop that breaks the property was discarded because it keeps a timer waiting, and the runs in which "
            "time passes may leave the constraint. Bound the state with require(...) instead"
        ),
    )
    INSTANT_STEP = (
        Effect.VOIDS,
        "the delay of a step that takes no time only by default.",
        "it holds only if {about} takes no time. Write within_seconds=N, or urgent=True if that is meant",
    )
    NETWORK_ENTRIES = (
        Effect.VOIDS,
        (
            "messages, because a function reads a `Bag` or a `Fifo` as if it held them. This is found by reading your "
            "code, which is followed through variables and helper functions, but not through lambdas or methods."
        ),
        "{about} reads {detail}, and not messages. Write network.waiting(s)",
    )
    UNKNOWN_LABEL = (
        Effect.VOIDS,
        (
            "a process that the property compares only with labels that it lacks. This is found by reading your code, "
            "which is followed through variables and helper functions, but not through lambdas or methods."
        ),
        "{about} names no label of the process. Write one of {detail}",
    )
    DECLARED_FACT = (
        Effect.VOIDS,
        "a fact that the manifests declare and the check does not simulate, such as a leader or a quorum.",
        "{about} is assumed to {detail}. To simulate it without this assumption, run clusterproof drill",
    )
    UNMODELLED_VERSION = (
        Effect.WEAKENS,
        (
            "whatever differs between the Kubernetes version of your nodes and the nearest one that is modelled. "
            "`--set kubernetes_version=VERSION` accepts that."
        ),
        "the nodes run Kubernetes {about}, which is not modelled. The check uses the nearest version, {detail}",
        "Kubernetes {about} was checked as {detail}",
    )
    CONTROL_PLANE_NODE = (
        Effect.WEAKENS,
        "the failure of a node that the control plane needs.",
        "the loss of the node {about} was not checked, because the control plane may not work without it",
        "the loss of the node {about} was not checked",
    )
    ONLY_NODE = (
        Effect.WEAKENS,
        "the event `worker-lost` in a cluster of one node. The table of events shows `may wait`.",
        "you cannot lose your only {detail}, because its pods would wait until it returns",
        "you cannot lose your only {detail}",
    )
    HOST_FOLDER = (
        Effect.IS_NAMED,
        (
            "that a new pod may get another node, where a writable hostPath is empty or missing. DaemonSets, sockets, "
            "devices and the folders of the system, such as `/var/log`, do not count."
        ),
        "{about} is assumed to find its data in the hostPath {detail} on every node",
    )
    SAME_FILES = (
        Effect.IS_NAMED,
        (
            "what happens if a rollout starts the successor of a single pod on the ReadWriteOnce claim or the "
            "hostPath to which that pod still writes. A program that locks its files never becomes ready, and one "
            'that does not may damage them. The annotation `clusterproof/may-run-twice: "true"` lifts this caveat.'
        ),
        "{about} is assumed to work while its old and its new pod write the same files in {detail}",
    )
    LIKELY_LEADER = (
        Effect.IS_NAMED,
        (
            "that a workload whose role may write Leases may exit during a control plane outage. Declare its need as "
            "`kubernetes: requests` or `kubernetes: nothing`."
        ),
        "{about} might exit while the API server is down, because it probably uses leader election",
    )
    GUESSED_WAIT = (
        Effect.IS_NAMED,
        (
            "that a workload probably waits for another one when it starts. The simulation of that wait does not show "
            "that it recovers."
        ),
        "if {about} {detail}, it never recovers from the loss of all its pods",
    )
    ONLY_SIMULATED = (
        Effect.IS_NAMED,
        "the search of `all-pods-restart`, because it is too large. The table of events shows `simulated`.",
        (
            "{about} was only simulated for the event {detail}, because the full search is large. "
            "To run the full search, add --event {detail}"
        ),
    )
    LARGE_SEARCH = (
        Effect.WEAKENS,
        "the rest of a search that has passed its limit of states. The table of events shows `simulated`.",
        (
            "{about} was only simulated for the events whose full search is too large. "
            "To search further, add --bound states=N"
        ),
    )
    NO_SEARCH = (
        Effect.IS_NAMED,
        "other placements and orders of steps after the loss of a zone. The table of events shows `simulated`.",
        "the event {detail} is only simulated, from one placement of the pods. That is not a proof",
    )
    ZONE_WITH_QUORUM = (
        Effect.VOIDS,
        "the loss of a zone without which the control plane has no quorum.",
        (
            "without the zone {about}, the control plane has no quorum and replaces no pod, so that loss was not "
            "simulated. Spread the control plane over three zones"
        ),
    )
    IMPOSSIBLE_EVENT = (
        Effect.VOIDS,
        "an event that never happens in the search.",
        "the event {detail} cannot happen in this cluster, so nothing is proved about it",
    )
    IMPOSSIBLE_FAULT = (
        Effect.VOIDS,
        "a fault that you have written or named, and that never happens in the search.",
        (
            "the fault {detail} never changes the state, so nothing is proved about it. "
            "Check that the system has what the fault needs. If it can rightly do nothing here, give it the budget 0"
        ),
    )
    HARMLESS_FAULT = (
        Effect.WEAKENS,
        "the harm of a fault of yours that restarts no process, and only writes values that the state has already.",
        (
            "the fault {detail} only writes values that are there already. "
            "Check that it models the harm that you mean. If it can rightly do none here, give it the budget 0"
        ),
    )
    NO_ACTION = (
        Effect.VOIDS,
        "all actions of your specification, because none of them ever changes the state.",
        "no action ever changes the state, so nothing is proved. Check their conditions against the initial state",
    )
    NO_IMAGE_PULL = (
        Effect.VOIDS,
        "a fault of the registry in a search in which no container starts.",
        (
            "no container starts in this check, so nothing is proved about the fault {detail}. "
            "Add an event that starts containers, such as --event rollout or --event container-crash"
        ),
    )
    UNLIMITED_NODES = (
        Effect.VOIDS,
        "a named property about full nodes, on assumed nodes of unlimited size.",
        (
            "{detail} has nothing to check, because assumed nodes are never full. "
            "Give your nodes with --nodes FILE, or their size with --set node_cpu=4 --set node_memory=8Gi"
        ),
    )
    SPARE_WORKERS = (
        Effect.IS_NAMED,
        "a cluster without the assumed spare workers, whose simulation has failed.",
        "{about} was checked on {detail}",
    )
    LARGEST_SIZE = (
        Effect.WEAKENS,
        "the maximum size of an autoscaled workload, whose simulation has failed.",
        "{about} fails at the autoscaler's maximum, with {detail}. To see why, add --set autoscaled=max",
    )
    ONE_PLACEMENT = (
        Effect.WEAKENS,
        (
            "other assignments of pods to nodes than that of your dump, in which a pod may not fit. A proof of the "
            "whole cluster in every placement lifts this caveat."
        ),
        (
            "the nodes have enough capacity while the pods are where the cluster dump shows them. "
            "After pods have moved, the capacity may not be enough"
        ),
    )
    FIXED_PODS = (
        Effect.WEAKENS,
        "that the other pods of a dump may move to other nodes. They stay in a system that Python code has changed.",
        "the pods of {detail} never move in this check. To count them on the other nodes, too, prove the manifests",
    )
    NEW_NODE = (
        Effect.WEAKENS,
        "whether an autoscaler or a provider really adds the node that a pod may need.",
        "a pod may not fit on any node until {about} adds one",
    )
    FIRST_DEPLOYMENT = (
        Effect.IS_NAMED,
        "a first deployment in which the workload comes last, and may not fit.",
        "{about} is assumed to be running before the event, although its pods may not fit if it is deployed last",
    )
    DRAIN_OF_OTHERS = (
        Effect.IS_NAMED,
        "the PodDisruptionBudgets and finalizers of other workloads, although a pod finds a node only after the drain.",
        (
            "a pod may not fit on any node until the drain has finished. "
            "The drain is assumed not to be blocked by {detail}"
        ),
    )
    NO_ROOM = (
        Effect.VOIDS,
        "the pods of other workloads, which may leave too little capacity on your nodes.",
        "the check could not prove that the nodes have enough capacity for {about}, and no simulation found a shortage",
    )
    NOT_PLAYED_BACK = (
        Effect.IS_NAMED,
        (
            "a case whose simulation or search did not finish: another size, other nodes, the pods of a webhook, or a "
            "rollout after a failed node has returned."
        ),
        "this check does not cover {about} {detail}",
    )
    LIMITED_NEED = (
        Effect.IS_NAMED,
        "whatever the proof of a needed webhook or Service leaves out.",
        "the proof for {about} depends on {detail}, whose own recovery is not fully proved",
    )
    HELD_DRAIN = (
        Effect.IS_NAMED,
        "the PodDisruptionBudget of a client, which may block the drain after which the workload comes back.",
        (
            "the pods of {about} may come back only after the drain has finished, and {detail} may block the drain "
            "until they are back. To check these workloads together, add --set dependencies=on"
        ),
    )
