"""The option `--from`, which names the earlier version: a git revision, a folder, a file, a dump or the cluster."""

import argparse
import os
import shutil
import tempfile
from collections.abc import Callable, Generator, Iterable
from contextlib import chdir, contextmanager
from pathlib import Path

from attrs import evolve

from clusterproof.checker.answering.resolving import expanded
from clusterproof.checker.cli.invocation import InputOptions, Invocation
from clusterproof.checker.cli.shared_options import about_one_environment
from clusterproof.checker.k8s.drill.change.environments import ReviewPlan, planned_review
from clusterproof.checker.k8s.drill.change.ledger import trees_of
from clusterproof.checker.k8s.drill.change.reading import Versions, with_rendering
from clusterproof.checker.k8s.reading.revisions import Repository
from clusterproof.checker.reports.files.destinations import check_destinations
from clusterproof.checker.repository.isolation.border import repository_of
from clusterproof.checker.repository.memo import Memo
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.programs import KUSTOMIZE, STANDARD_INPUT
from clusterproof.checker.request.request import Request
from clusterproof.checker.stages import stage
from clusterproof.paths import relative_path

CLUSTER = "live"


Requested = Callable[[InputOptions], Request]
"""Gives the request for some inputs, before it is expanded."""


def planned_comparison(
    call: Invocation, requested: Requested, needs_plan: Callable[[Request], bool]
) -> tuple[Request, Request, ReviewPlan | None]:
    """The request for the new version as typed and as expanded, and the plans if needed. Raises UsageError."""
    memo, options = Memo(), call.options

    def sharing(own: InputOptions) -> Request:
        return with_rendering(requested(own), memo=memo)

    with memo.in_use():
        refuse_beside_from(call, ("baseline", "live", "node", "zone", "out"))
        new = sharing(evolve(call.inputs, context="") if options.earlier == CLUSTER else call.inputs)
        request = expanded(new)
        check_destinations(call.outputs, request)
        if not needs_plan(request):
            return new, request, None
        base = Versions(name=options.earlier, new=new, old=None, directory=Path.cwd())
        with with_old_version(base, call.inputs, request, sharing) as versions:
            limit = limit_of_review(options, versions) or ("--run-commands" if options.run_commands else "")
            plan = planned_review(versions, request, limit=limit, is_strict=options.strict)
            plan.refuse_if_empty()
            return new, request, plan


def limit_of_review(options: argparse.Namespace, versions: Versions) -> str:
    """The option because of which only one environment is compared; empty if there is none."""
    has_environments = (versions.may_fail or Path(options.earlier).is_dir()) and options.earlier != CLUSTER
    return about_one_environment(options) or ("" if has_environments else f"--from {options.earlier}")


def refuse_beside_from(call: Invocation, others: Iterable[str]) -> None:
    """Raise UsageError if `--from` names nothing that can be read, or if one of some other options is given."""
    options = call.options
    if not options.earlier:
        raise UsageError("--from is empty; write a git revision such as origin/main, a folder, a file, or live")
    for name in others:
        if getattr(options, name):
            raise UsageError(f"--from and --{name} do not go together; leave one out")
    if options.earlier == STANDARD_INPUT and STANDARD_INPUT in call.inputs.filename:
        raise UsageError("-f and --from cannot both read standard input; write one version to a file")


@contextmanager
def with_old_version(
    base: Versions, inputs: InputOptions, request: Request, requested: Requested
) -> Generator[Versions]:
    """Add the old version, which can be read inside the block. Raises UsageError."""
    name = base.name
    alone = evolve(inputs, target="", filename=[], kustomize=[], nodes="", cluster="", workers=None, zones=None)
    if name == CLUSTER:  # the nodes of the new version count, so none are read
        yield evolve(
            base, name="the cluster", old=requested(evolve(alone, live=True, workers="1", values=[], environment=""))
        )
    elif name == STANDARD_INPUT or os.path.exists(name):  # noqa: PTH110 (never raises)
        if root := repository_of(Path.cwd()):
            Repository(root).refuse_ambiguous(name)
        is_folder = Path(name).is_dir()
        if not is_folder:
            alone = evolve(alone, values=[], environment="")
        tops = {each.path for each in request.rendered.values()}
        trees = trees_of(Path(name).resolve(), tops.pop()) if is_folder and len(tops) == 1 else None
        yield evolve(base, old=requested(evolve(alone, filename=[name])), trees=trees, is_path=True)
    else:
        with _revision(evolve(base, may_fail=True), evolve(inputs, nodes="", cluster=""), request, requested) as found:
            yield found


@contextmanager
def _revision(base: Versions, inputs: InputOptions, request: Request, requested: Requested) -> Generator[Versions]:
    """Copy a revision to a scratch folder that mirrors the whole path, so that relative paths mean the same there."""
    repository = _repository(base.name, request)
    if base.name == "HEAD" and repository.is_unborn():
        yield base
        return
    commit = repository.commit(base.name)
    stage(f"reading {base.name}")
    with tempfile.TemporaryDirectory(prefix="clusterproof-") as scratch:

        def mirrored(name: str | Path) -> Path:
            # On macOS, the temporary folder is behind a link.
            return Path(Path(scratch).resolve(), *Path(name).resolve().parts[1:])

        def existing(names: Iterable[str]) -> list[str]:
            found = (repository.earlier_path(Path(each).resolve(), mirrored(repository.root)) for each in names)
            return [relative_path(each) for each in found if each is not None]

        repository.copy(commit, mirrored(repository.root))
        trees = trees_of(mirrored(repository.root), repository.root, repository.files())
        for each in request.declarations:  # a check file that is new says how to read the old version, too
            if mirrored(each.file).parent.is_dir() and not os.path.lexists(mirrored(each.file)):
                shutil.copyfile(each.file, mirrored(each.file))
        is_new = not existing([each.removeprefix(KUSTOMIZE) for each in request.manifests])
        earlier = evolve(
            inputs,
            target="".join(existing([inputs.target] if inputs.target else [])),
            filename=existing(inputs.filename),
            kustomize=existing(inputs.kustomize),
            values=[next(iter(existing([each])), str(Path(each).resolve())) for each in inputs.values],
        )
        here = mirrored(".")
        here.mkdir(parents=True, exist_ok=True)
        with chdir(here):
            old = None if is_new else requested(earlier)
        yield evolve(base, old=old, directory=here, trees=trees)


def _repository(revision: str, request: Request) -> Repository:
    """The repository that has all inputs. Raises UsageError."""
    instead = "render the earlier version yourself, and name its file"
    if request.target or not request.manifests:
        raise UsageError(f"--from {revision}: which manifests have changed? add -f FOLDER")
    if STANDARD_INPUT in request.manifests:
        raise UsageError(f"--from {revision}: there is no such file, and standard input has no revisions; {instead}")
    paths = {name: Path(name.removeprefix(KUSTOMIZE)).resolve() for name in request.manifests}
    root = repository_of(paths[request.manifests[0]])
    for name, path in paths.items():
        if root is None or not path.is_relative_to(root):
            where = "another git repository than the other inputs" if root else "no git repository"
            raise UsageError(f"--from {revision}: there is no such file or folder, and {name} is in {where}")
        if path != root and Repository(root).ignores(path):
            raise UsageError(f"--from {revision}: git ignores {name}, so no revision has it; {instead}")
    assert root is not None
    return Repository(root)
