"""The flaw needs a second outage between two steps of the sweeper, where random walks let it strike."""

from programs import own

from clusterproof import Bounds
from clusterproof.testing import explore


def test_sweeper():
    explore(own.sweeping(), examples=10, database=None, bounds=Bounds(seconds=3000), seed=1)
