"""Benchmark of the default drill of a real repository, as a ratio to that of Online Boutique in the same run."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from drill import drilled
from measuring import stay_on_one_core

TARGET = 3
"""For https://github.com/bobo-bc/k3s, which has 22 workloads."""


def main() -> None:
    """Print the CPU seconds of both drills, and their ratio."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", help="the folder of the repository")
    parser.add_argument("boutique", help="the manifests of Online Boutique")
    parser.add_argument("--program", default=str(Path(sys.executable).with_name("clusterproof")))
    options = parser.parse_args()
    stay_on_one_core()
    own, boutique = (
        drilled(options.program, ["-f", each]).cpu_seconds for each in (options.checkout, options.boutique)
    )
    print(
        f"{own:.1f} CPU seconds, and {boutique:.1f} for Online Boutique: {own / boutique:.1f} times (target: {TARGET})"
    )


if __name__ == "__main__":
    main()
