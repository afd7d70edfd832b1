"""Finds containers that never exit by themselves, by their command or image."""

import re
from collections.abc import Sequence

from clusterproof.models.kubernetes.manifests.masking.known_words import SERVERS, SHELLS

_WAITS = re.compile(r"(?:exec\s+)?(?:sleep\s+(?:infinity|inf)|tail\s+(?:\S+\s+)*?(?:-[a-z0-9]*[fF]|--follow)\b.*)")
_LOOPS = re.compile(r"\bwhile\s+(?:true|:|\[\s*1\s*\]|sleep\s+\S+)\s*(?:;|\n)")
_LEAVES = re.compile(r"\b(?:break|exit|return|kill|timeout)\b")


def waits_for_ever(command: Sequence[str]) -> bool:
    """Whether a command only waits: `sleep infinity`, `tail -f`, or a shell that ends with one or loops forever.

    >>> waits_for_ever(["tail", "-f", "/dev/null"]), waits_for_ever(["sh", "-c", "migrate; sleep infinity"])
    (True, True)
    >>> waits_for_ever(["sleep", "60"]), waits_for_ever(["sh", "-c", "while true; do try && break; done"])
    (False, False)
    """
    if not _is_shell(command):
        return _WAITS.fullmatch(" ".join(command)) is not None
    script = " ".join(command[2:3]).strip().rstrip(";")
    if _LEAVES.search(script):
        return False
    last = re.split(r";|&&|\n", script)[-1].strip()
    return _LOOPS.search(script) is not None or (_WAITS.fullmatch(last) is not None and not last.endswith("&"))


def is_server(name: str, image: str, command: Sequence[str], arguments: Sequence[str]) -> bool:
    """Whether a container runs a known server or a proxy, without an instruction to end.

    >>> is_server("proxy", "gcr.io/cloudsql-docker/gce-proxy:1.33", ["/cloud_sql_proxy"], ["-instances=a"])
    True
    >>> is_server("seed", "redis:7", ["redis-cli"], ["ping"]), is_server("wait-for-proxy", "busybox", ["sh"], [])
    (False, False)
    >>> is_server("cache", "valkey/valkey:8", [], [])
    True
    """
    if any("exit" in word or "quit" in word for word in (*command, *arguments)):
        return False
    program = _last_part(command[0] if command else image)
    if program in SERVERS:
        return bool(command) or not arguments or arguments[0].startswith("-")
    return "proxy" in program or ("proxy" in name and not command)


def _is_shell(command: Sequence[str]) -> bool:
    return len(command) > 2 and _last_part(command[0]) in SHELLS and command[1].startswith("-") and "c" in command[1]


def _last_part(path: str) -> str:
    """The name of a program or an image, without its folder, tag and digest."""
    return path.partition("@")[0].rpartition("/")[2].partition(":")[0]
