"""Namespaces in a table.

Source: pkg/printers/internalversion/printers.go (printNamespace)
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

COLUMNS = always(*map(Column, ("Name", "Status", "Age")))


def print_namespace(namespace: ApiObject, options: Options) -> Cells:
    """NAME STATUS AGE."""
    return [namespace["metadata"]["name"], namespace["status"]["phase"], age(namespace, options)]


NAMESPACE = Printer(columns=COLUMNS, cells=print_namespace)
