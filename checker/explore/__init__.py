"""Takes one `System`, has a random sample of its executions searched, and returns a `CheckResult`.

Hypothesis chooses the configurations of the walks (swarm testing), and counterexamples are shrunk. This trades
completeness for scale: it takes systems of any size, and proves only that something is reachable. Begin with
`explore_system`.
"""

from clusterproof.checker.explore.explorer import explore_scopes, explore_system
from clusterproof.checker.explore.profiles import PROFILES, Profile
from clusterproof.checker.explore.scopes import ScopeChoice

__all__ = ["PROFILES", "Profile", "ScopeChoice", "explore_scopes", "explore_system"]
