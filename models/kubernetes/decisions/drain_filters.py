"""The pods for which `kubectl drain` needs a flag.

Source: staging/src/k8s.io/kubectl/pkg/drain/filters.go
"""

IGNORE_DAEMON_SETS, DELETE_EMPTY_DIR, FORCE = "--ignore-daemonsets", "--delete-emptydir-data", "--force"


def needed_flags(*, has_ended: bool, of_daemon_set: bool, has_controller: bool, has_empty_dir: bool) -> list[str]:
    """The flags without which kubectl refuses a pod. Source: daemonSetFilter, localStorageFilter, unreplicatedFilter"""
    if has_ended:
        return []
    if of_daemon_set:
        return [IGNORE_DAEMON_SETS]
    flags = [DELETE_EMPTY_DIR] if has_empty_dir else []
    return flags if has_controller else [*flags, FORCE]
