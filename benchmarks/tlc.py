"""Run TLC with one worker on a specification in tla/."""

import re
import shutil
from pathlib import Path

from measuring import Measured, measured
from specifications import Specification

FOLDER = Path(__file__).with_name("tla")


def has(specification: Specification) -> bool:
    """Return whether a specification is written in TLA+ too."""
    return (FOLDER / f"{_in_camel_case(specification.name)}.tla").exists()


def searched(jar: Path, specification: Specification, scratch: Path, cpu_seconds: int) -> tuple[Measured, int]:
    """Return the resources and the states of TLC. Raises TooSlowError."""
    module = _in_camel_case(specification.name)
    constants = " ".join(f"{_in_camel_case(name)}={number}" for name, number in specification.parameters.items())
    shutil.copy(FOLDER / f"{module}.tla", scratch)
    (scratch / f"{module}.cfg").write_text(f"{specification.configuration} CONSTANTS {constants}\n")
    # Without this file in its home, TLC looks for a server that collects statistics.
    (scratch / ".tlaplus").mkdir(exist_ok=True)
    (scratch / ".tlaplus" / "esc.txt").write_text("NO_STATISTICS\n")
    java = ["java", "-XX:+UseParallelGC", f"-Duser.home={scratch}", f"-Djava.io.tmpdir={scratch}", "-cp", str(jar)]
    options = ["-deadlock", "-cleanup", "-workers", "1", "-lncheck", "final"]
    done = measured([*java, "tlc2.TLC", *options, module], scratch, cpu_seconds=cpu_seconds)
    if "No error has been found" not in done.output:
        raise SystemExit(done.output + done.errors)
    return done, int(re.findall(r"(\d+) distinct states found, 0 states left", done.output)[-1])


def _in_camel_case(name: str) -> str:
    return name.title().replace("_", "")
