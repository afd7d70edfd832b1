"""The system that a test describes with the keys of a check file."""

from collections.abc import Iterable, Mapping, Sequence
from types import FunctionType
from typing import Any

import attrs

from clusterproof.checker.request.argument_types import Fault, FilePath, ManifestsArgument, UserAction
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import Budget
from clusterproof.checker.testing.building import build_system, request_from
from clusterproof.claims import Property
from clusterproof.components import Component
from clusterproof.system import System


def system_from(
    target: str = "",
    *,
    manifests: ManifestsArgument | None = None,
    environment: str = "",
    values: FilePath | Sequence[FilePath] | None = None,
    kinds: Sequence[FilePath] = (),
    fetch: bool = False,
    run_commands: bool = False,
    group: Iterable[str] = (),
    namespace: str = "",
    nodes: FilePath = "",
    cluster: FilePath = "",
    events: str | Iterable[str] = (),
    faults: Mapping[str, Budget | Fault] | None = None,
    actions: Iterable[UserAction | dict[str, str]] = (),
    settings: Mapping[str, object] | None = None,
    needs: Mapping[str, Mapping[str, str | Sequence[str]]] | None = None,
    properties: Iterable[str | Property[Any]] = (),
    components: Iterable[Component] = (),
    seconds: float = 60.0,
    beside: FilePath = "",
    reductions: bool = True,
    unread: Iterable[str] | None = None,
) -> System[Any]:
    """Return the system that the command line would build from the same options.

        system_from(manifests=["k8s/"], faults={"crash-node": 1}, beside=__file__)

    `check` and `explore` divide a cluster into groups of workloads. Any other use of the system, and any change to it,
    builds the whole cluster, which may be too large for a proof. Likewise, only they cover each environment.

    Args:
        target: a built-in system, a check file, `FILE.py`, `FILE.py:NAME` or `module:NAME`.
        manifests: one or several of: a file, a folder, a text of YAML, an object as a dict, a `Chart`.
            A kustomization.yaml is rendered. A clusterproof.yaml gives its sources, nodes, scope and needs.
        environment, values, kinds, fetch, run_commands: as the options with these names. Without the first two, the
            folder of a chart gets its default values, unless it has values for a stage.
        group: the only objects of the manifests to use, such as `["Deployment/web", "Service/web"]`.
        namespace, nodes, cluster, needs: as in a check file; see docs/reference/configuration.md.
        events: `"all"`, or some such as `["rollout"]`, from which `check` and `explore` demand recovery. Default: all,
            unless you name faults, actions or components. Beside other `properties`, also name "recovery".
        faults: the budget of each fault: `{"crash-node": 1}`, or `{"crash-node": {"budget": 1, "heals": False}}`.
            Without events, own components also meet `crash-container` and `stop-control-plane`, unless these get 0.
        actions: the things that the user may do: `[{"scale": "deployment/web", "replicas": [2, 3]}]`.
        settings: further settings, such as `workers`, `zones` and `timing`: the `scope` of a check file.
        properties: built-in ones by name, and your own. One without `@about` is checked on the whole cluster.
        components: your own controllers and faults, which take a `Cluster`. Then all workloads are checked together.
        seconds: the time limit for finding the initial states.
        beside: the file that paths are relative to, usually `__file__`; default: the current directory.
        reductions: False keeps every initial state. Pass it to `check`, too.
        unread: the parts to go on without if they cannot be read, as `clusterproof pin` names them. With this
            argument, any other such part is an error, even a unit of Flux or Argo CD.

    Raises:
        UsageError: for wrong options or input, with one line.
        SpecError, UserCodeError: for a wrong specification.
    """
    __tracebackhide__ = True
    from clusterproof.checker.k8s.reading.python_arguments import one_or_several  # loads the model

    names, own = _names_and_own(one_or_several(properties))
    keys: dict[str, Any] = {"target": target, "manifests": manifests, "drill": {"kinds": kinds} if kinds else None}
    keys |= {"environment": environment, "values": values, "fetch": fetch, "run_commands": run_commands}
    keys |= {"namespace": namespace, "nodes": nodes, "cluster": cluster, "settings": settings, "needs": needs}
    keys |= {"events": one_or_several(events), "faults": faults, "actions": actions}
    keys |= {"properties": names, "reductions": reductions}
    asked = attrs.evolve(request_from(keys, str(beside)), group=tuple(one_or_several(group or ())), own_properties=own)
    parts = None if unread is None else [*map(str, one_or_several(unread))]
    return build_system(asked, seconds, one_or_several(components), unread=parts, beside=str(beside))


def _names_and_own(properties: Sequence[object]) -> tuple[list[object], tuple[Property[Any], ...]]:
    """The names of all properties, and the test's own ones. The reader of check files refuses what is no name."""
    __tracebackhide__ = True
    for each in properties:
        if isinstance(each, FunctionType):
            raise UsageError(f"properties: {each.__name__} is no property; write @always above it, and yield claims")
    own = tuple(each for each in properties if isinstance(each, Property))
    return [each.name if isinstance(each, Property) else each for each in properties], own
