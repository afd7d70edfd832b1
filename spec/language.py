"""The names of the language; `clusterproof` exports them."""

from clusterproof.action_functions import choose, cover, require, require_change
from clusterproof.claims import (
    Claims,
    Property,
    StepInfo,
    Whenever,
    again_and_again,
    always,
    always_eventually,
    claim,
    eventually_always,
    leads_to,
    reachable,
    step,
)
from clusterproof.components import Action, Component, unbounded
from clusterproof.containers import Map, SetOf, Table
from clusterproof.errors import SpecError
from clusterproof.fairness import strong, weak
from clusterproof.narrated_steps import Arrow, narrate
from clusterproof.processes.labels import label
from clusterproof.processes.process import process
from clusterproof.state_class import evolve, field, state
from clusterproof.system import Bounds, System
from clusterproof.values import HeldSerial, Serial, Timer, fresh

__all__ = [
    "Action",
    "Arrow",
    "Bounds",
    "Claims",
    "Component",
    "HeldSerial",
    "Map",
    "Property",
    "Serial",
    "SetOf",
    "SpecError",
    "StepInfo",
    "System",
    "Table",
    "Timer",
    "Whenever",
    "again_and_again",
    "always",
    "always_eventually",
    "choose",
    "claim",
    "cover",
    "eventually_always",
    "evolve",
    "field",
    "fresh",
    "label",
    "leads_to",
    "narrate",
    "process",
    "reachable",
    "require",
    "require_change",
    "state",
    "step",
    "strong",
    "unbounded",
    "weak",
]
