"""Custom controllers: a CustomResourceDefinition, its objects, and a reconcile function in Python.

Unlike in `models/operators`, the controller is written for the model, and runs among nodes and pods. The names that
this file exports are promised in docs/reference/api.md.
"""

from clusterproof.models.kubernetes.custom.controller import CustomController
from clusterproof.models.kubernetes.custom.crd import CustomResourceDefinition, load_crd
from clusterproof.models.kubernetes.custom.pod_template import load_pod_template
from clusterproof.models.kubernetes.custom.reconcile import Memory, OwnedPod, Reconcile
from clusterproof.models.kubernetes.custom.system import controller_system

__all__ = [
    "CustomController",
    "CustomResourceDefinition",
    "Memory",
    "OwnedPod",
    "Reconcile",
    "controller_system",
    "load_crd",
    "load_pod_template",
]
