"""The names of the language; `clusterproof` exports them.

docs/reference/language.md compares them with TLA+. These are their counterparts in Quint and Stateright:

    here                        Quint                           Stateright
    a field of a @state class   var x: int                      a field of State
    an argument of a function   const N: int                    a field of the model
    System(initial)             action init                     init_states
    the actions                 any { A, B }                    actions, next_state
    require(P)                  all { P, ... }                  return None
    a parameter n: Node         nondet n = Node.oneOf()         an action for each n
    choose(s.msgs)              nondet m = msgs.oneOf()         Actor::on_msg
    s.f[a] = e                  f.set(a, e)                     f.insert(a, e)
    a message of a @state class a record or a sum type          an enum
    @always                     always(P)                       Property::always
    @reachable                                                  Property::sometimes
    @eventually_always          eventually(P), if P stays true  Property::eventually, if P stays true
    constraint=P                                                within_boundary
    symmetric=[Node]                                            symmetry()
"""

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
