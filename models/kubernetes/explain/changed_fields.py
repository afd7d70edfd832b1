"""Chooses the changed fields of a cluster's step that are worth reading, and the words for their values."""

from collections.abc import Mapping, Sequence

from attrs import evolve

from clusterproof.models.kubernetes.state import Disk
from clusterproof.models.kubernetes.state.static_pods import ETCD
from clusterproof.system import ChangedField

_POWER, _PROCESS = ("machines", "up"), ("static_pods", "running")

_HIDDEN = {
    ("pods", "awaited"),
    ("machines", "disturbed"),
    ("machines", "synced"),
    ("machines", "lost"),
    ("services", "has_been_reachable"),
    ("services", "has_answered"),
    ("target_groups", "has_had_target"),
}
"""The fields that are not shown, because only properties use them or another line says the same."""

_WORDS: Mapping[tuple[str, ...], tuple[str, str]] = {
    _POWER: ("off", "on"),
    _PROCESS: ("stopped", "running"),
    ("machines", "link"): ("cut", "up"),
    ("containers", "heard"): ("no", "yes"),
    ("containers", "ready"): ("not ready", "ready"),
    ("containers", "started"): ("waits", "passed"),
    ("pods", "ready"): ("False", "True"),
    ("controller_processes", "running"): ("crashed", "running"),
    ("work_items", "queued"): ("no", "yes"),
}
"""Words for the values of a yes/no field: (no, yes)."""


def tidy(changes: Sequence[ChangedField]) -> list[ChangedField]:
    """The changed fields that are worth reading, without the consequences of a power failure or of a deletion."""
    causes = [each for each in changes if each.names == _POWER or (_is_existence(each) and not each.values[1])]
    cause_of = {each.object_name: each for each in causes}
    powered_off = {each.ids for each in causes if each.names == _POWER and not each.values[1]}
    kept = [
        _in_words(each)
        for each in changes
        if each.names not in _HIDDEN and cause_of.get(each.object_name, each) is each
        if not (each.names == ("containers", "probe") and each.after == "off")  # another line has the probe's result
        if not (each.ids[:1] in powered_off and (each.names[0] == "proxies" or each.names == ("nodes", "grace")))
    ]
    if any(each.values[1] is Disk.BEGUN_ANEW for each in kept):
        kept = [*filter(_is_of_etcd, kept), ChangedField("etcd", " objects", "all", "none")]
    kept.sort(key=lambda each: (each.names != _POWER, each.names[1:] == ("at",)))  # the label of a process comes last
    stopped = [each for each in kept if each.names == _PROCESS and not each.values[1]]
    if len(stopped) < 2:
        return kept
    together = ChangedField("control plane", " processes", "running", "stopped")
    return [*(each for each in kept if each not in stopped), together]


def _is_existence(change: ChangedField) -> bool:
    return change.names[1:] == ("exists",)


def _is_of_etcd(change: ChangedField) -> bool:
    return change.names == ("disks",) or (change.names[0] == "static_pods" and change.ids[0].startswith(f"{ETCD}-"))


def _in_words(change: ChangedField) -> ChangedField:
    old, new = change.values
    if _is_existence(change):
        return evolve(change, path="", before=None if new else "", after="" if new else None)
    if change.names == ("containers", "silent"):
        return evolve(change, before=", ".join(old), after=", ".join(new))
    words = ("", "set") if change.names[1:] == ("deleting",) else _WORDS.get(change.names)
    return evolve(change, before=words[old], after=words[new]) if words else change
