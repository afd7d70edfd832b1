"""The codes of causes. They are those of the drill's diagnostics, so that one flaw has one name in every command.

Users accept findings by these codes. So a cause that no code describes exactly is UNKNOWN_CAUSE, which nobody can
accept. A diagnosis has no code at all only if it describes the effect of another one.
"""

DEPENDENCY_CYCLE = "dependency-cycle"
EVICTION_REFUSED = "eviction-refused"
MISSING_REPLICAS = "missing-replicas"
MULTI_ATTACH = "multi-attach"
NEEDS_API_SERVER = "needs-api-server"
NEVER_ANSWERS = "never-answers"
NEVER_EVICTED = "never-evicted"
NO_BUDGET = "no-budget"
NO_PRESTOP = "no-prestop"
NO_READINESS_GATE = "no-readiness-gate"
NO_READINESS_PROBE = "no-readiness-probe"
NO_STANDBY = "no-standby"
ORDERED_START = "ordered-start"
PARTIAL_RECOVERY = "partial-recovery"
PINNED = "pinned"
POD_REFUSED = "pod-refused"
SAME_NODE = "same-node"
SHARED_VOLUME = "shared-volume"
SINGLE_REPLICA = "single-replica"
STOPS_FIRST = "stops-first"
UNKNOWN_CAUSE = "unknown-cause"
UNSCHEDULABLE = "unschedulable"
WRONG_SELECTOR = "wrong-selector"
