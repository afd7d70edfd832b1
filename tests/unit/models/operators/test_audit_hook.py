"""Only a process that runs an operator pays for the audit hook that guards its files."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.slow

PROGRAM = """
import sys

hooks = []
sys.addaudithook = hooks.append

import clusterproof.models.operators.starting
from clusterproof.models.operators.running.sandbox import Sandbox

counts = [len(hooks)]
for _ in range(2):
    with Sandbox(seed=0, now=0).entered():
        counts.append(len(hooks))
print(counts)
"""


def test_the_first_sandbox_installs_the_hook():
    """An import installs none, and neither does a second sandbox."""
    assert subprocess.check_output([sys.executable, "-c", PROGRAM], text=True) == "[0, 1, 1]\n"
