"""The call that a failing test with own actions prints, with the file that it names."""

import pytest
from programs import own

from clusterproof.testing import assert_fixed


@pytest.mark.parametrize("name", ["evicting", "sweeping"])
def test_own(name):
    assert_fixed(getattr(own, name)(), f"traces/{name}/trace.json")
