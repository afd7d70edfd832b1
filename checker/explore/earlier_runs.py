"""Tries the counterexamples of earlier runs again, before the random search."""

from clusterproof.checker.explore.database import StoredCounterexample
from clusterproof.checker.explore.exploration import Exploration
from clusterproof.checker.explore.findings import Finding
from clusterproof.checker.search.replay.replay import ReplayError, steps_named
from clusterproof.checker.search.shared.answers import Counterexample, located
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.walks.candidates import path_until_error, try_steps
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.instances import PropertyInstance

MAX_STARTS = 64
"""The number of initial states from which a stored counterexample is tried."""


def replay_stored(exploration: Exploration) -> int:
    """Try the stored counterexamples, and delete those that violate nothing now. Returns the number tried."""
    tried = 0
    scopes = exploration.scopes
    for instance in exploration.context(0).property_instances:
        for data, stored in exploration.store.recall(*instance.key):
            tried += 1
            own = [n for n, each in enumerate(scopes) if dict(each.settings) == dict(stored.settings)]
            outcomes = [_still_violates(exploration, stored, scope, instance) for scope in own or range(len(scopes))]
            kept = any(finding.kept == data for finding in exploration.findings.all())
            if own and None not in outcomes and not kept:  # fixed, or a better one is known now
                exploration.store.forget(*instance.key, data)
    return tried


def _still_violates(
    exploration: Exploration, stored: StoredCounterexample, scope: int, instance: PropertyInstance
) -> bool | None:
    """Whether a stored counterexample still violates its claim in this scope.

    None if its steps do not exist here, for example a fault that is not in scope; another scope may have them.
    """
    context = exploration.context(scope)
    try:
        steps = steps_named(context.compiled, stored.steps)
    except ReplayError:
        return None
    named = [each for each in context.property_instances if each.key == instance.key]
    loop_from = stored.stem if stored.stem < len(steps) else None
    own_start = context.starts[stored.start : stored.start + 1]
    for start in [*own_start, *context.starts[:MAX_STARTS]]:  # the stored number may be out of date
        path = Path(steps=tuple(steps), rows=(start,))  # its other rows are not known yet
        for there in named:
            example = Counterexample(instance=there, says=stored.says, path=path, loop_from=loop_from)
            try:
                found = try_steps(context, example, steps[: stored.stem])
            except (UserCodeError, ImpureError) as error:
                exploration.fail(located(error, path_until_error(context, example).steps))
            if found is not None:
                exploration.keep(Finding(context, scope, found))
                return True
    return False
