"""Measure every table of benchmarks/README.md on one core, and write the tables into that page."""

import argparse
import os
import platform
import re
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import clusters
import comparison
import page
import product

PAGE = Path(__file__).resolve().with_name("README.md")
INPUTS = PAGE.parents[2] / "shared" / "inputs"
CHARTS = INPUTS / "charts"
BOUTIQUE = INPUTS / "manifests" / "online-boutique" / "release__kubernetes-manifests.yaml"


def tables(scratch: Path, jar: Path | None) -> dict[str, Iterator[page.Row]]:
    """Return the rows of each table, which are measured when they are read."""
    return {
        "charts": clusters.charts(scratch, sorted(CHARTS.glob("*.yaml"))),
        "replicas": clusters.replicas(scratch),
        "proofs": clusters.proofs(scratch, BOUTIQUE),
        "drills": clusters.drills(scratch, BOUTIQUE),
        "faults": clusters.faults(scratch),
        "specifications": comparison.table(scratch, jar),
    }


def machine() -> str:
    """Return the sentence that says when and where the tables were measured."""
    found = re.search(r"^model name\s*: (.+)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    processor = found[1] if found else platform.machine()
    day, python = time.strftime("%Y-%m-%d"), platform.python_version()
    return f"All tables were measured on {day}, on one of {os.cpu_count()} cores ({processor}), with Python {python}."


def parsed(names: list[str]) -> argparse.Namespace:
    """Return the options. A wrong name or a missing file ends the program before anything is measured."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tables", nargs="*", metavar="TABLE", help=f"only print these: {', '.join(names)}")
    parser.add_argument("--tlc", type=lambda path: Path(path).resolve(), metavar="JAR", help="the file tla2tools.jar")
    options = parser.parse_args()
    needed = {"charts": CHARTS, "proofs": BOUTIQUE, "drills": BOUTIQUE, "specifications": options.tlc}
    for name in options.tables or names:
        if name not in names:
            parser.error(f"there is no table {name}; choose from {', '.join(names)}")
        if (path := needed.get(name)) and not path.exists():
            parser.error(f"the table {name} needs {path}; see benchmarks/README.md")
    return options


def main() -> None:
    """Print each row when it is measured. Only a run of all tables changes the page, which names one machine."""
    with tempfile.TemporaryDirectory() as folder:
        scratch = Path(folder)
        options = parsed([*tables(scratch, None)])
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
        product.prove(scratch, "hello-server")  # fills the caches of compiled code
        rows, parts = tables(scratch, options.tlc), {"machine": machine()}
        for name in options.tables or rows:
            lines = []
            print(f"\n{name}\n")
            for line in page.lines(rows[name]):
                print(line, flush=True)
                lines.append(line)
            parts[name] = "\n".join(lines)
    if not options.tables:
        PAGE.write_text(page.filled(PAGE.read_text(), parts))


if __name__ == "__main__":
    main()
