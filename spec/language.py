r"""The names of the language; `clusterproof` exports them.

These are their counterparts in TLA+, Quint and Stateright:

    here                         TLA+                           Quint                     Stateright
    a field of a @state class    VARIABLE x                     var x: int                a field of State
    an argument of a function    CONSTANT N                     const N: int              a field of the model
    System(initial)              Init                           action init               init_states
    the actions                  Next == A \/ B                 any { A, B }              actions, next_state
    s.x = e; the rest stays      x' = e, UNCHANGED y            x' = e, y' = y            state.x = e
    require(P)                   a condition in an action       all { P, ... }            return None
    a parameter n: Node          \E n \in Node: A(n)            nondet n = Node.oneOf()   an action for each n
    choose(s.msgs)               \E m \in msgs: ...             nondet m = msgs.oneOf()   Actor::on_msg
    s.f[a] = e                   [f EXCEPT ![a] = e]            f.set(a, e)               f.insert(a, e)
    S | T, S & T, S - T          S \cup T, S \cap T, S \ T      union, intersect,         methods of BTreeSet
                                                                exclude
    S <= T, len(S)               S \subseteq T, Cardinality(S)  subseteq, size            is_subset, len
    all(...), any(...)           \A x \in S: P, \E x \in S: P   forall, exists            all, any
    a message of a @state class  [type |-> "ack", n |-> 1]      a record or a sum type    an enum
    (*q, x), q[0], q[1:]         Append, Head, Tail             append, head, tail        methods of Vec
    @always                      INVARIANT P                    always(P)                 Property::always
    @reachable                                                                            Property::sometimes
    @eventually_always           <>P, if P stays true           eventually(P), likewise   Property::eventually, likewise
    constraint=P                 CONSTRAINT P                                             within_boundary
    symmetric=[Node]             SYMMETRY                                                 symmetry()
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
