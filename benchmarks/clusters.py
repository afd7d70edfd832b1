"""The tables of clusters. Each function yields a heading, and then its rows."""

import lzma
import statistics
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

import product
from measuring import AN_HOUR, Measured, TooSlowError
from page import Row, mebibytes, seconds

HERE = Path(__file__).resolve().parent
COSTS = ("CPU seconds", "peak MiB")
FAULTS = ("crash-container", "stop-control-plane", "kill-process", "crash-node", "reboot-node", "partition-node")
TWO_FAULTS_SECONDS = 15


def charts(scratch: Path, files: Sequence[Path]) -> Iterator[Row]:
    """Prove each rendered chart alone."""
    yield "chart", *COSTS
    runs = {file.stem: product.prove(scratch, str(file))[0] for file in files}
    median_seconds = statistics.median(done.cpu_seconds for done in runs.values())
    median_mib = statistics.median(done.peak_mib for done in runs.values())
    yield f"the median of {len(runs)}", seconds(median_seconds), mebibytes(median_mib)
    name, slowest = max(runs.items(), key=lambda run: run[1].cpu_seconds)
    yield f"the slowest, `{name}`", *_costs(slowest)


def replicas(scratch: Path) -> Iterator[Row]:
    """Prove one Deployment with more and more replicas."""
    yield "input", "replicas", "results", *COSTS
    for count in (5, 20, 50):
        yield (
            "`web.yaml`",
            str(count),
            *_proved(scratch, str(HERE / "web.yaml"), f"--set=deployment/web.replicas={count}"),
        )
    yield "`hello-server`", "12", *_proved(scratch, "hello-server", "--set=deployment/hello-server.replicas=12")


def proofs(scratch: Path, boutique: Path) -> Iterator[Row]:
    """Prove an application, a cluster snapshot and an operator."""
    yield "input", "results", *COSTS
    yield "Online Boutique", *_proved(scratch, "-f", str(boutique))
    snapshot = _unpacked(scratch, "pods-300.yaml")
    yield "100 workloads, with `--bound states=20000`", *_proved(scratch, "-f", snapshot, "--bound=states=20000")
    yield "the operator `database`", *_proved(scratch, "clusterproof.models.operators.examples.systems:database")


def drills(scratch: Path, boutique: Path) -> Iterator[Row]:
    """Drill an application and two cluster snapshots."""
    yield "input", *COSTS
    yield "Online Boutique", *_costs(product.drill(scratch, "-f", str(boutique)))
    yield "100 workloads", *_costs(product.drill(scratch, "-f", _unpacked(scratch, "pods-300.yaml")))
    large = _unpacked(scratch, "pods-3000.yaml")
    yield "3,000 pods, with `--drain` of one node", *_costs(product.drill(scratch, "-f", large, "--drain=w-3"))


def faults(scratch: Path) -> Iterator[Row]:
    """Prove hello-server under a node failure and each kind of second fault."""
    yield "second fault", "results", *COSTS
    for fault in FAULTS:
        words = ("hello-server", "--event=worker-lost", f"--fault={fault}=1")
        try:
            yield f"`{fault}`", *_proved(scratch, *words, cpu_seconds=TWO_FAULTS_SECONDS)
        except TooSlowError:
            yield f"`{fault}`", "no answer", f"over {TWO_FAULTS_SECONDS}", ""


def _proved(scratch: Path, *words: str, cpu_seconds: int = AN_HOUR) -> Row:
    """Return the results of the workloads as the screen shows them, or else the exit code, and then the costs."""
    done, report = product.prove(scratch, *words, cpu_seconds=cpu_seconds)
    shown = Counter(cell["shown"] for cell in report.get("cells", ()))
    results = ", ".join(f"{count} `{word}`" for word, count in shown.most_common()) or f"exit code {done.exit_code}"
    return results, *_costs(done)


def _costs(done: Measured) -> Row:
    return seconds(done.cpu_seconds), mebibytes(done.peak_mib)


def _unpacked(scratch: Path, name: str) -> str:
    """Write a snapshot of dumps/ into the folder in which the commands run, and return its name."""
    (scratch / name).write_bytes(lzma.decompress((HERE / "dumps" / f"{name}.xz").read_bytes()))
    return name
