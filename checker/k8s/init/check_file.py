"""The text of the check file that `clusterproof init` writes."""

import textwrap
from collections.abc import Iterator, Mapping, Sequence

from attrs import evolve

from clusterproof.checker.k8s.init.proposal_trials import Trial
from clusterproof.checker.render.escape import printable
from clusterproof.checker.repository.guessing.proposal import Entry, Proposal
from clusterproof.checker.repository.guessing.recipes import Recipe
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line

MAX_COMMENTED = 20
MAX_RECIPES = 6
MAX_QUOTE = 600
WIDTH = 116

_HEAD = """\
# This file lists what the repository deploys. Every clusterproof command reads it instead of guessing.
# `clusterproof init` guessed the content, so review it. Paths are relative to this file, and may contain *.
#
# A source has one of these forms:
#   - path: k8s/                        # the manifests in and below it, and what Flux and Argo CD objects deploy
#   - kustomization: overlays/prod
#   - chart: charts/web                 # a remote chart needs its name, `repository`, `version`, and --fetch
#     release: web
#     namespace: shop
#     values: [config/prod.yaml]
#     set: {image.tag: v1}
#   - command: helmfile -e prod template  # a command that prints manifests; it runs only with --run-commands
"""

_ANSWERS = """\
# The following settings can also be given for a single environment.

# Files and objects in the sources that you do not deploy.
# exclude: [k8s/debug.yaml, Job/migrate]

# The events after which `prove`, `explore` and pytest verify that every workload recovers.
events: all

# If a full search is too large, only simulate the event. The value `search` continues the search.
large_searches: simulate

drill:
  # `drill` and pytest fail for each outage. With this line, they only report an outage that needs a fault.
  # fail_on: breakage
  # Workloads that can safely run a second pod, and workloads that must never run two pods at once.
  # twice: [Deployment/web]
  # once: [Deployment/scheduler]
  # The kind of volume of each StorageClass that no source defines: local, zonal, regional, network or shared.
  # storage_classes: {default: zonal}

# The Services on which each workload depends. `clusterproof needs` prints suggestions.
# needs:
#   Deployment/web: {Service/db: requests}

# Outages that you accept. They do not fail the run.
# accept:
#   - "cache: worker-lost<=10m because the shop works without it"
"""


def check_file_text(trials: Sequence[Trial], scope: Mapping[str, int]) -> str:
    """A clusterproof.yaml. trials: one for each environment, the default first. scope: the workers and zones."""
    first = trials[0].proposal
    if first.environment or len(trials) > 1:
        usable = [first, *(each.proposal for each in trials[1:] if not each.is_empty)]
        lines = [*_environments(usable, [each.proposal for each in trials[1:] if each.is_empty])]
    else:
        lines = [*_sources(first.entries), *_exclusions(first)]
    nodes = [
        "# A file with your nodes, from `kubectl get nodes -o yaml`. Without it, a small cluster is assumed.",
        "# nodes: nodes.yaml",
        _yaml("scope", dict(scope)) if scope else "# scope: {workers: 6, zones: 3}",
    ]
    parts = ([_HEAD.rstrip()], [*_recipes(first)], lines, nodes, [_ANSWERS.rstrip()])
    return "\n\n".join("\n".join(each) for each in parts if each) + "\n"


def _environments(proposals: Sequence[Proposal], empty: Sequence[Proposal]) -> Iterator[str]:
    """The sources that all environments share, and then those of each. The empty ones are commented out."""
    first = proposals[0]
    active = [[one.fields for one in each.active] for each in proposals]
    shared = [each for each in active[0] if len(proposals) > 1 and all(each in fields for fields in active)]
    if shared:
        yield from _sources([each for each in first.active if each.fields in shared])
    yield "# These environments were guessed from the names of folders and files. Delete any that is wrong."
    yield "environments:  # All of them are checked, unless you select one with --environment NAME."
    for each in proposals:
        yield from (f"  {line}" for line in _environment(each, shared, is_first=each is first))
    for each in empty:
        yield "  # This environment is commented out, because it has no workload."
        yield from (f"  # {line}" for line in _environment(each, shared, is_first=False))
    written = [each.environment for each in (*proposals, *empty)]
    if others := [name for name in first.environments if name not in written]:
        yield from _comment(f"Further possible environments: {', '.join(others)}.", "  ")
        yield "  # To see their sources, run `clusterproof init --print --environment NAME`."


def _environment(proposal: Proposal, shared: Sequence[Mapping[str, object]], *, is_first: bool) -> Iterator[str]:
    """An environment without the shared sources. Only the first one has the doubts and the advice."""
    own = [each for each in proposal.entries if each.fields not in shared]
    if not is_first:
        own = [evolve(each, recipe=None, to_do="") for each in own if not each.doubt]
    yield _yaml(proposal.environment or "default", None).removesuffix(" null")
    yield from (f"  {line}" for line in (*_sources(own), *_exclusions(proposal)))


def _recipes(proposal: Proposal) -> Iterator[str]:
    """The repository's own commands that stand beside no source."""
    beside = {each.recipe.text for each in proposal.entries if each.recipe and not each.doubt}
    rest = [*{each.text: each for each in reversed(proposal.recipes) if each.text not in beside}.values()]
    rest.sort(key=proposal.recipes.index)
    if rest:
        yield "# These lines in the repository deploy something. Make sure that the sources below match them:"
        yield from (line for each in rest[:MAX_RECIPES] for line in _quote(each, ""))
    if len(rest) > MAX_RECIPES:
        yield f"#   and {len(rest) - MAX_RECIPES} more"


def _sources(entries: Sequence[Entry]) -> Iterator[str]:
    """The active entries, all that a check file cannot have, and the first doubtful ones."""
    yield "sources:"
    for entry in (each for each in entries if each.is_active):
        yield from _problem("TODO: Correct or remove this source, which cannot be read", entry)
        yield from _advice(entry)
        yield from (f"  {line}" for line in _item(entry))
    for entry in (each for each in entries if each.is_refused):
        yield from _problem("Left out, because it cannot be a source", entry)
        yield from _advice(entry)
        yield from (f"  # {line}" for line in _item(entry))
    doubtful, last = [each for each in entries if each.doubt], ""
    for entry in doubtful[:MAX_COMMENTED]:
        yield from _comment(f"Left out, because {entry.doubt}.", "  ") if entry.doubt != last else ()
        yield from (f"  # {line}" for line in _item(entry))
        last = entry.doubt
    if len(doubtful) > MAX_COMMENTED:
        yield f"  # and {len(doubtful) - MAX_COMMENTED} more"


def _exclusions(proposal: Proposal) -> Iterator[str]:
    if proposal.excluded:
        yield "exclude:"
        yield "  # These paths seem to belong to other environments, or to duplicate other sources."
    yield from map(_pattern, proposal.excluded)


def _pattern(text: str) -> str:
    return f"  - {_yaml('a', text).removeprefix('a: ')}"


def _problem(heading: str, entry: Entry) -> list[str]:
    text = textwrap.shorten(f"{heading}: {entry.problem}", MAX_QUOTE, placeholder=" ...")
    return _comment(text, "  ") if entry.problem else []


def _advice(entry: Entry) -> Iterator[str]:
    yield from _comment(f"TODO: {entry.to_do}", "  ") if entry.to_do else ()
    yield from _quote(entry.recipe, "  ") if entry.recipe else ()


def _item(entry: Entry) -> list[str]:
    lines = [f"{' ' if number else '-'} {_yaml(*each)}" for number, each in enumerate(entry.fields.items())]
    return [*lines, *(f"  # {_yaml(*each)}" for each in entry.unfinished.items())]


def _yaml(key: str, value: object) -> str:
    """A key with its value, always on one line, so that a file's name cannot add keys or leave a comment."""
    return yaml_line({key: value})[1:-1]


def _quote(recipe: Recipe, indent: str) -> list[str]:
    text = textwrap.shorten(f"{recipe.place}: {recipe.quoted}", MAX_QUOTE, placeholder=" ...")
    return _comment(text, indent, inner="  ")


def _comment(text: str, indent: str, inner: str = "") -> list[str]:
    first = f"{indent}# {inner}"
    return textwrap.wrap(
        printable(text),
        WIDTH,
        initial_indent=first,
        subsequent_indent=f"{first}    ",
        break_long_words=False,
        break_on_hyphens=False,
    )
