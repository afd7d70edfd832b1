"""Says in an error that it rests on the guess of what a repository deploys, or of the values of a chart."""

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from clusterproof.checker.request.omissions import init_command, unit_name
from clusterproof.wording import some_of

if TYPE_CHECKING:
    from clusterproof.checker.repository.deployed import Deployed
    from clusterproof.checker.request.subject import Subject


def guesses_about_sources(subject: Subject, objects: Collection[str]) -> Iterator[str]:
    """A sentence for each guessed folder on whose guess an error rests. objects: those that together cause it."""
    for folder in subject.inputs.folders if subject.inputs else ():
        if folder.guessed_in is not None and (guesses := [*_guesses(folder, objects)]):
            yield " ".join((*guesses, f"To state what you deploy, run `{init_command(folder.guessed_in)}`."))


def _guesses(folder: Deployed, objects: Collection[str]) -> Iterator[str]:
    units = folder.units_with(objects)
    roots = dict.fromkeys(folder.root_of[each] for each in units)  # what Flux or Argo CD deploy from one is no guess
    if len(roots) > 1:
        names = some_of(unit_name(each.unit) for each in roots)
        yield f"This error joins objects of {names}, which are assumed to be deployed together."
    for unit in (each for each in units if each.guessed_values and not folder.has_requested_environment):
        yield f"The values of {unit_name(unit.unit)} are assumed to be those in {some_of(unit.guessed_values)}."
