"""Finds the port to which a command connects, and whether the Service has it."""

from __future__ import annotations

import re

from clusterproof.models.kubernetes import api

_AFTER_HOST = re.compile(r"""["']?(?::|/|\s+)["']?(?:(\d{1,5})(?![\w.])|\$)""")
"""Matches `db:5432`, `nc db 5432` and `/dev/tcp/db/5432`, and a variable in the place of the number."""
_OPTION = re.compile(r"""(?<!\S)(?:-[pP]|--port)[ =]?["']?(?:(\d{1,5})(?![\w.])|\$)""")
_DEFAULTS = {
    r"pg_isready|psql": 5432,
    r"mysql.*|mariadb.*": 3306,
    r"(?:redis|valkey)-cli": 6379,
    r"mongo(?:sh)?": 27017,
    r"cqlsh": 9042,
    r"sqlcmd": 1433,
    r"curl|wget": 80,
}
"""The ports that clients take if they get none."""


def reaches_a_port(program: str, host: re.Match[str], service: api.Service) -> bool:
    """Whether a command calls a port of its Service. A port that only a variable has is taken to be right.

    host: the name of the Service in the command.
    """
    port = _called_port(program, host)
    if port is None or not service.ports:
        return True
    if service.cluster_ip != "None":
        return any(each.port == port for each in service.ports)
    # DNS gives the addresses of the pods, so nothing translates the port.
    return any(port == (each.target_port if isinstance(each.target_port, int) else each.port) for each in service.ports)


def _called_port(program: str, host: re.Match[str]) -> int | None:
    command, before = host.string, host.string[: host.start()]
    is_url = before.endswith("://")
    after = _AFTER_HOST.match(command, host.end())
    if after and (not is_url or after[0].startswith(":")):
        return int(after[1]) if after[1] else None
    if is_url:
        return {"http": 80, "https": 443}.get(re.split(r"\W", before.removesuffix("://"))[-1])
    if option := _OPTION.search(command):
        return int(option[1]) if option[1] else None
    return next((port for name, port in _DEFAULTS.items() if re.fullmatch(name, program)), None)
