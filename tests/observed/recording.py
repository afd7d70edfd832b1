"""The files of `recordings/`: small applications, what happens to them, and what a real control plane then did."""

from collections.abc import Iterator, Sequence
from pathlib import Path

import yaml
from attrs import frozen

FOLDER = Path(__file__).parent / "recordings"

Counts = tuple[int, ...]
"""Ready endpoints of the Service `web`, pods that stay, pods that are being deleted, and pods on cordoned workers."""

HEADING = "seconds ready pods terminating cordoned"
COURSE = "course: |\n"


@frozen(kw_only=True)
class Recording:
    """One file.

    script: what happens, each thing after the one before has ended:

    - `lose WORKER`, then perhaps `boot`, `delete_node` or `taint_out_of_service` for the same worker;
      `reboot WORKER` (it is away for 2 minutes)
    - `cut WORKER`: it runs and does not reach the API server, until `join`
    - `drain WORKER`, `uncordon WORKER`
    - `release NAME`: a new release of every workload; the containers of the one called `bad` never listen
    - `apply`: the manifests under `later`
    - `crash`: the containers of one pod exit once
    - `demand MILLICORES`: its pods need so much CPU together, at first none
    - `away SECONDS`: the whole control plane is away
    - `wait SECONDS`

    A worker is a number, or `any` for the one with most pods. workers: how many there are in each zone. seconds: how
    long it was recorded. course: from which second on there was how much; empty before it is recorded.
    """

    name: str
    script: Sequence[str]
    workers: Sequence[int]
    seconds: int
    manifests: str
    later: str = ""
    course: str = ""

    @property
    def seen(self) -> list[tuple[int, Counts]]:
        """The course as numbers."""
        rows = [tuple(map(int, line.split())) for line in self.course.splitlines()[1:]]
        return [(second, counts) for second, *counts in rows]

    def write(self, rows: Sequence[tuple[int, Counts]]) -> None:
        """Write another course into the file."""
        path = FOLDER / f"{self.name}.yaml"
        widths = [len(word) for word in HEADING.split()]
        lines = [" ".join(str(n).rjust(w) for n, w in zip((at, *counts), widths, strict=True)) for at, counts in rows]
        scenario = path.read_text().partition(COURSE)[0]
        path.write_text(scenario + COURSE + "".join(f"  {line}\n" for line in (HEADING, *lines)))


def recordings(*begins: str) -> Iterator[Recording]:
    """Read the files whose names begin like one of the arguments, or all."""
    for path in sorted(FOLDER.glob("*.yaml")):
        if path.name.startswith(begins or ("",)):
            yield Recording(name=path.stem, **yaml.safe_load(path.read_text()))
