"""`clusterproof` loads its modules when a name is first used, and otherwise behaves like any package."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("code", "printed"),
    [
        ("import sys, clusterproof.checker.cli; print('clusterproof.system' in sys.modules)", "False"),
        ("from clusterproof import *; print(System.__name__, Map.__name__)", "System Map"),
        ("import clusterproof; print({'Map', 'System', '__doc__'} <= {*dir(clusterproof)})", "True"),
        ("import clusterproof, pydoc; print('class System' in pydoc.plain(pydoc.render_doc(clusterproof)))", "True"),
        ("import clusterproof as c, pickle; print(pickle.loads(pickle.dumps(c.Map)) is c.Map)", "True"),
        ("import clusterproof; print(hasattr(clusterproof, 'sytem'))", "False"),
        ("import clusterproof; print(clusterproof.claims.__name__)", "clusterproof.claims"),
    ],
)
def test_the_package_has_the_names_of_the_language(code: str, printed: str) -> None:
    """Every way to inspect the package shows its names, and the command line starts without loading them."""
    ran = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=False)

    assert (ran.stdout.strip(), ran.stderr) == (printed, "")
