"""The arguments that say how `prove` and `explore` search, and the record that each command makes of them."""

import argparse
from pathlib import Path
from typing import TYPE_CHECKING

from clusterproof.checker.cli.ray_option import add_ray_option
from clusterproof.checker.cli.shared_options import add_cores_option, add_list, cores_of, number_of
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.search.shared.checkpoints import Checkpoints

if TYPE_CHECKING:
    from clusterproof.checker.explore.options import ExploreOptions
    from clusterproof.checker.search.shared.options import Options

FURTHER = (
    *("overlaps", "part", "workload", "earlier", "baseline", "strict", "stop_at_first", "try_fixes"),
    *("engine", "slicing", "symmetry", "orders", "verify", "profile", "examples", "steps", "seed"),
    *("node", "zone", "healthy", "now", "once", "twice", "kinds", "fail_on", "placements"),
    *("parse", "order", "split_by", "hidden"),
)
"""The options that decide the answer of only some commands. A report that repeats its command names them."""


def add_check_options(parser: argparse.ArgumentParser) -> None:
    """Add the options that `check_options_of` reads."""
    how = parser.add_argument_group("how to search")
    how.add_argument(
        "--engine", metavar="NAME", default="auto", help="auto (default), reference (simple) or learned (fast)"
    )
    how.add_argument(
        "--reductions",
        choices=("on", "off"),
        default="on",
        help="off: search every state, order and placement, and call whole functions; much slower. The clock still "
        "jumps, and hash compaction stays unless you add --engine reference",
    )
    how.add_argument("--slicing", choices=("on", "off"), help="off: search all workloads together, in all orders")
    how.add_argument("--symmetry", choices=("on", "off"), help="merge states that differ only in interchangeable names")
    how.add_argument(
        "--orders",
        choices=("auto", "all"),
        default="auto",
        help="all: take simultaneous steps in every order, even where it makes no difference; default: auto",
    )
    how.add_argument(
        "--fingerprint-bits",
        choices=("64", "96"),
        default="64",
        help="fingerprint size in bits; 96 makes a missed state practically impossible; default: 64",
    )
    add_cores_option(how)
    add_list(how, "--workload", "NAME", "with events, check only this workload and what it needs")
    how.add_argument(
        "--part", metavar="N/COUNT", help="check only this part, such as 2/4; other machines check the others"
    )
    add_ray_option(how)
    how.add_argument("--stats", action="store_true", help="show slow functions, and what prevented reductions")
    how.add_argument("--checkpoint", metavar="DIR", help="save the progress in this folder, for --resume")
    how.add_argument("--resume", metavar="DIR", help="continue the check that was saved in this folder")
    how.add_argument("--checkpoint-seconds", metavar="N", default="60", help="how often to save; default: 60")
    how.add_argument(
        "--verify",
        metavar="N",
        help="search N states again with the reference engine; a difference is an ERROR",
    )


def check_options_of(options: argparse.Namespace) -> Options:
    """How to search. Raises UsageError."""
    from clusterproof.checker.search.shared.options import Options  # --help must not wait for the engines

    return Options(
        stop_at_first=options.stop_at_first,
        verify=0 if options.verify is None else number_of("states", "--verify", options.verify, 1000),
        fingerprint_bits=int(options.fingerprint_bits),
        workers=cores_of(options),
        checkpoints=_checkpoints(options),
        orders=options.orders,
        is_strict=options.strict,
        ends_when_refuted=not options.baseline,  # even the result beside an empty baseline may become the next one
        try_fixes=options.try_fixes,
    )


def _checkpoints(options: argparse.Namespace) -> Checkpoints | None:
    """Where to save checkpoints, and whether to continue one."""
    directory = options.resume or options.checkpoint
    seconds = number_of("seconds", "--checkpoint-seconds", options.checkpoint_seconds, 60, least=0)
    if directory is None:
        return None
    if options.resume and options.checkpoint not in (None, options.resume):
        raise UsageError("--resume saves in its own folder; leave --checkpoint out")
    if options.engine == "reference":
        raise UsageError("--checkpoint: the reference engine cannot save its progress; leave --engine out")
    return Checkpoints(directory=Path(directory), every_seconds=float(seconds), resume=options.resume is not None)


def add_explore_options(parser: argparse.ArgumentParser) -> None:
    """Add the options that `explore_options_of` reads."""
    how = parser.add_argument_group("how to search")
    how.add_argument(
        "--profile", choices=("dev", "ci", "nightly"), default="dev", help="time, steps and seed; default: dev"
    )
    how.add_argument(
        "--overlaps", action="store_true", help="find outages that need two events, such as a rollout during a drain"
    )
    how.add_argument("--examples", metavar="N", help="try at most N scenarios: sets of faults, actions and parameters")
    how.add_argument("--steps", metavar="N", help="the most steps of a run; default: 200")
    how.add_argument("--seed", metavar="N", help="repeat the search that had this seed")
    how.add_argument("--show", metavar="N", default="0", help="also print N runs that broke nothing")
    add_cores_option(how)
    how.add_argument(
        "--database",
        metavar="DIR",
        default=".hypothesis/examples",
        help="the folder in which counterexamples from random runs are kept and tried first next time, or none",
    )


def explore_options_of(options: argparse.Namespace) -> ExploreOptions:
    """How to search at random, without the bounds, which a check file may give. Raises UsageError."""
    from clusterproof.checker.explore.options import ExploreOptions  # Hypothesis is slow to load

    return ExploreOptions(
        profile=options.profile,
        examples=_number(options, "examples"),
        steps=_number(options, "steps"),
        seed=_number(options, "seed"),
        show=_number(options, "show") or 0,
        stop_at_first=options.stop_at_first,
        tries_fixes=options.try_fixes != "off",
        workers=cores_of(options),
    )


def _number(options: argparse.Namespace, name: str) -> int | None:
    text = getattr(options, name)
    if text is None:
        return None
    minimum = 0 if name in ("seed", "show") else 1
    if not (text.isascii() and text.isdecimal()) or len(text) > 18 or int(text) < minimum:
        raise UsageError(f"--{name} {text}: write a whole number from {minimum}")
    return int(text)
