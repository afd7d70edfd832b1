"""The counts, warnings and assumptions that searches produce besides their answers."""

import attrs

from clusterproof.checker.results.result import Exploration, SearchCounts
from clusterproof.checker.results.variety import most_varied
from clusterproof.checker.search.shared.answers import EngineRun
from clusterproof.checker.search.shared.options import Options
from clusterproof.notices import Notice, Place
from clusterproof.runtime.compiled import Compiled


def explorations_of(compiled: Compiled, run: EngineRun) -> list[Exploration]:
    """The counts of each search of an engine's run."""
    return [
        Exploration(
            properties=tuple(dict.fromkeys(answer.instance.prop.name for answer in one.answers)),
            **{name: getattr(one, name) for name in attrs.fields_dict(SearchCounts)},
            merged=one.postponed,
            varied=most_varied(compiled.schema) if one.is_too_large and not compiled.system.opaque else (),
        )
        for one in (*run.earlier, run)
    ]


def without_actions(part: Compiled) -> list[str]:
    """A warning if the system has components but no action, as when a component is created again below its actions."""
    components = list(part.system.components)
    if not components or any(component.actions for component in components):
        return []
    return ["no component has an action, so the state never changes; create each component once, above its actions"]


def unused_symmetry(part: Compiled, run: EngineRun, options: Options) -> list[Notice]:
    """A warning if the system declares a symmetry and the options allow it, but the search did not use it."""
    used = {hint for one in (*run.earlier, run) for hint in one.merged}
    names = [getattr(hint, "__name__", str(hint)) for hint in part.system.symmetric if hint not in used]
    if not names or not options.symmetry:
        return []
    if functions := [function for function, name in run.told_apart if name in names]:
        why = f"{functions[0]} may depend on the order of the ids; if it loops over them, try count() or total()"
    elif run.engine == "reference":
        why = "only --engine learned merges states"
    elif options.merge_at_once:
        why = "the properties need every state, or the time ran out before"
    else:
        why = "merging states would take longer here; --symmetry on does it anyway"
    return [Notice(f"symmetric=[{', '.join(names)}] was not used: {why}", place=Place.SPEED)]
