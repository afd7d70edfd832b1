"""Leases in a table.

Source: pkg/printers/internalversion/printers.go (printLease)
"""

from __future__ import annotations

from clusterproof.models.kubernetes.kubectl.printers.pod_templates import age
from clusterproof.models.kubernetes.kubectl.printers.table import (
    ApiObject,
    Cells,
    Column,
    Options,
    Printer,
    always,
)

COLUMNS = always(*map(Column, ("Name", "Holder", "Age")))


def print_lease(lease: ApiObject, options: Options) -> Cells:
    """NAME HOLDER AGE."""
    return [lease["metadata"]["name"], lease["spec"].get("holderIdentity") or "", age(lease, options)]


LEASE = Printer(columns=COLUMNS, cells=print_lease)
