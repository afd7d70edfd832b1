"""Model-based testing of real code against a specification. Users import from `clusterproof.conformance`.

`phases.py` is the entry point. The code may be nondeterministic, so a test may fail only if no execution of the
specification explains its answers. An error of the driver is never reported as a mismatch.
"""

from clusterproof.checker.conformance.driver import Driver, DriverError, invisible
from clusterproof.checker.conformance.phases import conforms
from clusterproof.checker.conformance.reports import Mismatch, Reached

__all__ = ["Driver", "DriverError", "Mismatch", "Reached", "conforms", "invisible"]
