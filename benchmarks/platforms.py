"""Benchmark of `check --event all` on whole platforms: rendered charts in one folder, many workloads, and a dump."""

from __future__ import annotations

import argparse
import lzma
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from contextlib import chdir
from functools import cached_property
from pathlib import Path
from typing import Any

import yaml
from attrs import define
from interrupts import MOMENTS, print_latencies
from platform_checks import Check, Checked, at_once, by_wall_clock
from varied_dumps import DUMPS
from varied_platform import varied_application

PROGRAM = Path(sys.executable).with_name("clusterproof")


def application(name: str) -> list[dict[str, Any]]:
    """A Deployment of two pods with a Service and a budget, in a namespace of its own."""
    metadata, labels = {"name": name, "namespace": name}, {"app": name}
    container = {"name": "main", "image": f"{name}:1", "ports": [{"containerPort": 443}]}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    specs = {
        ("apps/v1", "Deployment"): {"replicas": 2, "selector": {"matchLabels": labels}, "template": template},
        ("v1", "Service"): {"selector": labels, "ports": [{"port": 443}]},
        ("policy/v1", "PodDisruptionBudget"): {"selector": {"matchLabels": labels}, "maxUnavailable": 1},
    }
    return [
        {"apiVersion": api, "kind": kind, "metadata": metadata, "spec": spec} for (api, kind), spec in specs.items()
    ]


def webhook(name: str) -> list[dict[str, Any]]:
    """An application whose webhook fails closed for the pods of all other namespaces."""
    others = {"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": [name]}
    hook = {
        "name": "pods.example.com",
        "clientConfig": {"service": {"namespace": name, "name": name}},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}],
        "namespaceSelector": {"matchExpressions": [others]},
        "failurePolicy": "Fail",
        "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
    }
    kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration"}
    return [*application(name), {**kind, "metadata": {"name": name}, "webhooks": [hook]}]


def folder_of(name: str, files: Sequence[Path]) -> Path:
    """A folder in the current directory with copies of some files."""
    Path(name).mkdir(exist_ok=True)
    for file in files:
        shutil.copy(file, name)
    return Path(name)


def varied_folder(count: int) -> Path:
    """A folder with some drawn applications."""
    folder = folder_of(f"{count}-workloads", [])
    for number in range(count):
        (folder / f"app{number}.yaml").write_text(yaml.safe_dump_all(varied_application(number)))
    return folder


def unpacked(dump: Path) -> Path:
    """The file itself, or its content in the current directory if xz has packed it."""
    if dump.suffix != ".xz":
        return dump
    Path(dump.stem).write_bytes(lzma.decompress(dump.read_bytes()))
    return Path(dump.stem)


def without_nodes(dump: Path) -> Path:
    """A copy of a dump without its Nodes."""
    listed = yaml.safe_load(dump.read_bytes())
    listed["items"] = [each for each in listed["items"] if each["kind"] != "Node"]
    copy = Path(f"{dump.stem}-without-nodes.yaml")
    copy.write_text(yaml.safe_dump(listed, sort_keys=False))
    return copy


def change_a_budget(folder: Path) -> None:
    """Commit a folder, and then let its first budget with a maxUnavailable of 1 allow 2."""
    author = ("-c", "user.name=benchmark", "-c", "user.email=benchmark@example.com")
    for words in (("init", "-q"), ("add", "."), (*author, "commit", "-qm", "Add the charts")):
        subprocess.run(["git", *words], check=True)
    for file in sorted(folder.iterdir()):
        objects = [*filter(None, yaml.safe_load_all(file.read_text()))]
        for each in objects:
            if each["kind"] == "PodDisruptionBudget" and each["spec"].get("maxUnavailable") == 1:
                each["spec"]["maxUnavailable"] = 2
                file.write_text(yaml.safe_dump_all(objects, sort_keys=False))
                return
    raise SystemExit("no chart has a budget with maxUnavailable: 1")


def print_ratio(what: str, seconds: float, other: float, target: float | None = None) -> None:
    """Print the ratio of two times."""
    print(f"  => {what}: {seconds / other:.2f}{f' (target: {target})' if target else ''}", flush=True)


@define(kw_only=True, slots=False)
class Platforms:
    """The inputs and the rows. A row that another one compares itself with runs once."""

    charts: Sequence[Path]
    flawed: Path | None
    """A chart that adds a finding to the folder."""
    dump: Path
    workloads: int
    before: Path | None
    """The program of the build to compare with."""

    def compared(self, path: Path, *options: str, target: float | None = None, other: Path | None = None) -> Checked:
        """Check a path with both builds at once. other: the input of the earlier build, if it differs."""
        check = Check(PROGRAM, path, options)
        if self.before is None:
            return at_once(check)[0]
        now, then = at_once(check, Check(self.before, other or path, options))
        print_ratio("CPU time, beside the other build", now.cpu_seconds, then.cpu_seconds, target)
        return now

    @cached_property
    def singly(self) -> float:
        """Check each chart alone, and return the CPU seconds of all."""
        seconds = [at_once(Check(PROGRAM, each))[0].cpu_seconds for each in self.charts]
        print(f"  => singly: {sum(seconds):.1f} s together, median {statistics.median(seconds):.1f} s")
        return sum(seconds)

    @cached_property
    def folder(self) -> float:
        """Check the charts in one folder, and return the CPU seconds."""
        done = self.compared(folder_of("folder", self.charts), target=0.9)
        print(f"  => decided: {done.decided_share:.1%} of the cells (target: all)")
        return done.cpu_seconds

    def finding(self) -> None:
        """Add the flawed chart to the folder. Its finding must leave time for the other workloads."""
        assert self.flawed is not None
        done = self.compared(folder_of("finding", [*self.charts, self.flawed]))
        refuted = sorted(set(done.workloads_with("REFUTED")))
        others = [each for each in done.workloads_with("UNDETERMINED") if each not in refuted]
        print(f"  => REFUTED: {', '.join(refuted) or 'nothing'}")
        print(f"  => UNDETERMINED cells of other workloads: {len(others)} (target: 0)")

    def on_its_nodes(self) -> None:
        """Check the dump. The earlier build gets it without the Nodes, so it assumes some."""
        dump = unpacked(self.dump)
        done = self.compared(dump, "--bound", "states=20000", target=3, other=without_nodes(dump))
        print(f"  => decided: {done.decided_share:.1%} of the cells (target: 95%)")
        print(f"  => peak memory: {done.peak_mib:.0f} MiB (target: below 1024)")

    def cores(self) -> None:
        """Check the folder on one core, and then on two."""
        one, two = (by_wall_clock(Check(PROGRAM, folder_of("folder", self.charts), cores=n)) for n in (1, 2))
        print_ratio("wall time on two cores, beside one", two.wall_seconds, one.wall_seconds, 0.6)

    def guarded_folder(self) -> Path:
        """The charts with a webhook that guards all their pods."""
        folder = folder_of("webhook", self.charts)
        (folder / "guard.yaml").write_text(yaml.safe_dump_all(webhook("guard")))
        return folder

    def with_webhook(self) -> None:
        """Check that folder."""
        seconds = self.compared(self.guarded_folder()).cpu_seconds
        print_ratio("CPU time, beside the charts singly", seconds, self.singly, 3)

    def from_commit(self) -> None:
        """Check only what a change to one budget concerns."""
        folder = folder_of("from", self.charts)
        change_a_budget(folder)
        seconds = at_once(Check(PROGRAM, folder, ("--from", "HEAD")))[0].cpu_seconds
        print_ratio("CPU time, beside the whole folder", seconds, self.folder, 0.1)

    def many_workloads(self) -> None:
        """Check the drawn workloads, and a tenth of them."""
        few, many = (self.compared(varied_folder(count)) for count in (max(self.workloads // 10, 1), self.workloads))
        print_ratio("CPU time, beside a tenth of the workloads", many.cpu_seconds, few.cpu_seconds)

    def bound(self) -> None:
        """Give the large inputs ten seconds."""
        folders = (folder_of("folder", self.charts), self.guarded_folder(), varied_folder(self.workloads))
        slowest = max(at_once(Check(PROGRAM, each, ("--bound", "seconds=10")))[0].cpu_seconds for each in folders)
        print(f"  => the last report under a bound of 10 s: after {slowest:.1f} s (target: 15)")

    def ctrl_c(self) -> None:
        """Interrupt the check and the drill of the dump at several moments."""
        for program in filter(None, (PROGRAM, self.before)):
            for words in (("check", "--event", "all"), ("drill",)):
                print_latencies([str(program), *words, "-f", str(unpacked(self.dump)), "--cores", "1"], MOMENTS)


ROWS: dict[str, Callable[[Platforms], object]] = {
    "singly": lambda platforms: platforms.singly,
    "folder": lambda platforms: platforms.folder,
    "finding": Platforms.finding,
    "dump": Platforms.on_its_nodes,
    "cores": Platforms.cores,
    "webhook": Platforms.with_webhook,
    "from": Platforms.from_commit,
    "workloads": Platforms.many_workloads,
    "bound": Platforms.bound,
    "ctrl-c": Platforms.ctrl_c,
}


def parsed_options() -> argparse.Namespace:
    """The command line. It has the inputs that its rows need."""

    def path(text: str) -> Path:
        return Path(text).absolute()

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("charts", nargs="*", type=path, metavar="FILE", help="rendered charts without a finding")
    parser.add_argument("--flawed", type=path, metavar="FILE", help="a chart that adds a finding to them")
    parser.add_argument("--dump", type=path, default=DUMPS / "pods-300.yaml.xz", metavar="FILE", help="with Nodes")
    parser.add_argument("--workloads", type=int, default=120, metavar="N", help="how many to draw; default: 120")
    parser.add_argument("--before", type=path, metavar="PROGRAM", help="bin/clusterproof of the build to compare with")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=ROWS)
    options = parser.parse_args()
    if not options.charts and set(options.rows) - {"dump", "workloads", "ctrl-c"}:
        parser.error("name some charts, or select the rows that need none: --rows dump workloads ctrl-c")
    if "finding" in options.rows and options.flawed is None:
        parser.error("the row finding needs --flawed FILE; add it, or select other rows with --rows")
    if "cores" in options.rows and (os.cpu_count() or 1) < 2:
        parser.error("the row cores needs two cores; select other rows with --rows")
    return options


def main() -> None:
    """Print the measurements."""
    options = parsed_options()
    platforms = Platforms(
        charts=[each for each in options.charts if each != options.flawed],
        flawed=options.flawed,
        dump=options.dump,
        workloads=options.workloads,
        before=options.before,
    )
    with tempfile.TemporaryDirectory() as scratch, chdir(scratch):
        for row in options.rows:
            print(f"{row}:", flush=True)
            ROWS[row](platforms)


if __name__ == "__main__":
    main()
