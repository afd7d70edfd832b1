"""The measured specifications, each with the number of states that every checker must find."""

from collections.abc import Mapping
from pathlib import Path

from attrs import frozen

SYSTEMS = Path(__file__).resolve().with_name("systems")
INVARIANT = "INIT Init NEXT Next INVARIANT Invariant"
LIVENESS = "SPECIFICATION Spec PROPERTY Liveness"


@frozen
class Specification:
    """A system of one size."""

    title: str
    name: str
    """Its name in systems/ or among the built-in systems, in promela.py, in tuple_systems.py and in tla/."""
    parameters: Mapping[str, int]
    states: int
    properties: tuple[str, ...] = ()
    """For a built-in system, the properties that the other checkers have too."""
    function: str = "system"
    """The function in systems/ that returns the system."""
    configuration: str = INVARIANT
    """What TLC checks."""

    @property
    def arguments(self) -> list[str]:
        """The arguments of `clusterproof prove`."""
        file = SYSTEMS / f"{self.name}.py"
        return [
            f"{file}:{self.function}" if file.exists() else self.name.replace("_", "-"),
            *(f"--set={name}={number}" for name, number in self.parameters.items()),
            *(f"--property={name}" for name in self.properties),
        ]


SPECIFICATIONS = (
    Specification("two-phase commit of 7", "two_phase_commit", {"n": 7}, 296_448, ("nobody-disagrees",)),
    Specification("two-phase commit of 8", "two_phase_commit", {"n": 8}, 1_745_408, ("nobody-disagrees",)),
    Specification(
        "ten dining philosophers",
        "philosophers",
        {"n": 10},
        1_860_498,
        ("no-deadlock", "neighbours-never-eat-together"),
    ),
    Specification(
        "a small cluster",
        "mini_cluster",
        {"rlo": 2, "r": 3, "p": 4, "n": 2, "cap": 3, "maxdown": 1},
        2_783_344,
        ("at-most-the-desired-pods", "no-node-is-overfull", "nothing-runs-on-a-dead-machine"),
    ),
    Specification("a lock with leases", "lease_lock", {"workers": 3, "leases": 6, "batch": 2, "restarts": 1}, 491_983),
    Specification("processes", "filter_lock", {"size": 4}, 304_586),
    Specification("timers", "backoff", {"size": 4}, 384_064),
    Specification("deadlines", "orders", {"size": 4}, 670_752),
    Specification("serial numbers", "versions", {"size": 3}, 188_037),
    Specification("a network", "commit", {"size": 4}, 282_524),
    Specification(
        "symmetry",
        "caches",
        {"size": 7},
        133_434,
        configuration=f"{INVARIANT} SYMMETRY Renamings CONSTANT Ids={{a, b, c, d}}",
    ),
    Specification("weak fairness", "ring", {"size": 9}, 236_196, configuration=LIVENESS),
    Specification("strong fairness", "lock", {"size": 9}, 137_781, configuration=LIVENESS),
    Specification(
        "refinement with fairness",
        "lock",
        {"size": 9},
        137_781,
        function="refined",
        configuration="SPECIFICATION Spec PROPERTY Turns",
    ),
    Specification("snapshot isolation", "snapshot_isolation", {"clients": 3, "keys": 2, "operations": 3}, 255_026),
    Specification("a replicated set", "replicated_set", {"sites": 3, "items": 2, "additions": 3}, 179_937),
    Specification("a replicated log", "replicated_log", {"terms": 2, "entries": 2, "in_flight": 2}, 286_273),
    Specification("sessions of clients", "sessions", {"clients": 2, "requests": 2, "in_flight": 4}, 123_094),
    Specification("a bank with a sum", "bank", {"accounts": 4, "coins": 20}, 91_881),
    Specification("a log that never repeats", "shared_log", {"writers": 3, "entries": 4}, 110_251),
)
