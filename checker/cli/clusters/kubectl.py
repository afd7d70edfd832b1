"""`clusterproof kubectl`: what kubectl prints in a state of a trace, or after the deployment of a cluster.

The exit code is kubectl's, 0 or 1. 2: the arguments are wrong, or the trace is damaged.
"""

import argparse
import sys
from collections.abc import Callable, Sequence

from clusterproof.checker.answering.reexecution import Consent
from clusterproof.checker.cli.arguments import Parser, request_of
from clusterproof.checker.cli.clusters.instants import instant_of_target, run_of_trace, step_number, trace_at
from clusterproof.checker.cli.invocation import InputOptions
from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.errors import UsageError, unknown
from clusterproof.checker.request.request import is_number
from clusterproof.checker.request.targets import in_full
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.client.client import KubectlOutput
from clusterproof.models.kubernetes.kubectl.client.get import get
from clusterproof.models.kubernetes.kubectl.client.request import KubectlError, request
from clusterproof.models.kubernetes.kubectl.client.rollout import rollout_status, rollout_undo

VERBS = ("get", "rollout")
MAX_VERBOSE = 10


def run(options: argparse.Namespace) -> int:
    """Answer as kubectl does."""
    target, words = _split(options.words)
    try:
        asked = _parse(words)
    except SystemExit as done:  # --help
        return int(done.code or 0)
    try:
        answer_in = _rollout(asked) if asked.verb == "rollout" else _get(asked)
    except KubectlError as error:
        print(printable(str(error)), file=sys.stderr)
        return 1
    answer = answer_in(_instant(options, in_full(target)))
    sys.stderr.write(_escaped(answer.err))
    sys.stderr.flush()
    sys.stdout.write(_escaped(answer.out))
    return answer.code


def _get(asked: argparse.Namespace) -> Callable[[Instant], KubectlOutput]:
    """The answer to a `get`. Raises KubectlError for requests that kubectl refuses without asking the server."""
    wanted = request(
        asked.words,
        namespace=None if asked.all_namespaces else asked.namespace,
        output=asked.output,
        headers=not asked.no_headers,
        verbosity=asked.verbosity,
    )
    return lambda instant: get(instant, wanted)


def _rollout(asked: argparse.Namespace) -> Callable[[Instant], KubectlOutput]:
    """The answer to `rollout status`, or to `rollout undo` with a dry run."""
    verb, words = asked.words[:1], asked.words[1:]
    if verb == ["undo"] and asked.dry_run == "server":
        return lambda instant: rollout_undo(
            instant, words, namespace=asked.namespace, to_revision=asked.to_revision, verbosity=asked.verbosity
        )
    if verb == ["undo"]:
        raise UsageError("a trace cannot be changed; write rollout undo deploy/web --dry-run=server")
    if verb != ["status"]:
        raise UsageError(
            "only status and undo of kubectl rollout work here; write for example rollout status deploy/web"
        )
    return lambda instant: rollout_status(instant, words, namespace=asked.namespace, verbosity=asked.verbosity)


def _instant(options: argparse.Namespace, target: str) -> Instant:
    """The moment after a step of a trace, or after the deployment of a cluster."""
    if target and (found := trace_at(target)):
        trace, whole = run_of_trace(found[0], Consent.of(options))
        return whole.instant(step_number(*found, len(trace.steps)))
    return instant_of_target(request_of(options, InputOptions.of(options, target=target)), target)


def _escaped(text: str) -> str:
    """The text without control characters, except newlines and tabs."""
    return "".join(letter if letter in "\n\t" else printable(letter) for letter in text)


# ---------------------------------------------------------------- arguments


def _split(words: Sequence[str]) -> tuple[str, Sequence[str]]:
    """The target, empty for the built-in example, and the arguments of kubectl."""
    if words[:1] and words[0] in VERBS:
        return "", words
    return (words[0] if words else ""), words[1:]


def _parse(words: Sequence[str]) -> argparse.Namespace:
    """Parse the flags of kubectl, which may stand anywhere. Raises UsageError, and SystemExit after --help."""
    if not words:
        raise UsageError("the kubectl command is missing; write for example clusterproof kubectl trace.json get pods")
    if words[0] not in VERBS and not words[0].startswith("-"):
        raise unknown("kubectl command", words[0], VERBS)
    parser = Parser("clusterproof kubectl [TRACE[@STEP]|TARGET]", allow_abbrev=False)
    parser.add_argument("verb", choices=VERBS)
    parser.add_argument(
        "words", metavar="TYPE [NAME ...] | TYPE/NAME ...", nargs="*", help="e.g. pods, deploy web; status deploy/web"
    )
    parser.add_argument("-n", "--namespace", default="default", metavar="NAMESPACE")
    parser.add_argument("-A", "--all-namespaces", action="store_true")
    parser.add_argument(
        "-o", "--output", default="", metavar="FORMAT", help="wide, yaml, json, name, jsonpath=TEMPLATE"
    )
    parser.add_argument(
        "--to-revision", default="0", metavar="N", help=("for rollout undo: the revision; 0 is the previous one")
    )
    parser.add_argument(
        "--dry-run", default="none", metavar="server", help=("for rollout undo: only say what it would do")
    )
    parser.add_argument("--no-headers", action="store_true", help="tables without their first line")
    parser.add_argument(
        "-v", "--v", dest="verbosity", default="0", metavar="LEVEL", help="6: show requests, 7: in full"
    )
    asked = parser.parse_intermixed_args(list(words))
    level = asked.verbosity
    if not (is_number(level) and int(level) <= MAX_VERBOSE):
        raise UsageError(f"-v {level}: write a level from 0 to {MAX_VERBOSE}")
    asked.verbosity = int(level)
    if not is_number(asked.to_revision):
        raise UsageError(f"--to-revision {asked.to_revision}: write a number, 0 or more")
    asked.to_revision = int(asked.to_revision)
    return asked
