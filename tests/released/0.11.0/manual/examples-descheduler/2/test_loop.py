from pathlib import Path

from clusterproof.testing import assert_fixed
from descheduler import system


def test_the_loop_is_gone() -> None:
    assert_fixed(system(), Path(__file__).with_name("loop.json"))
