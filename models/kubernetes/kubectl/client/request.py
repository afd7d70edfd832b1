"""Parses the arguments of `kubectl get`.

Source: staging/src/k8s.io/cli-runtime/pkg/resource/builder.go (ResourceTypeOrNameArgs), pkg/cmd/get/get_flags.go
"""

from collections.abc import Mapping, Sequence
from itertools import chain

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.rest.kinds import built_in_kinds
from clusterproof.models.kubernetes.kubectl.api_server.resources import ALL, BY_NAME, Resource
from clusterproof.models.kubernetes.kubectl.jsonpath.evaluate import Template, TemplateError
from clusterproof.models.kubernetes.kubectl.jsonpath.parse import parse_template

FORMATS = ("json", "jsonpath", "name", "wide", "yaml")
DEFAULT_NAMESPACE = "default"


class KubectlError(Exception):
    """An error message of kubectl, in one line. code: 1, or 2 for requests that only the real kubectl can answer."""

    def __init__(self, line: str, code: int = 1) -> None:
        super().__init__(line)
        self.code = code


@frozen(kw_only=True)
class Wanted:
    """Objects of one kind: all of them, or those with these names."""

    resource: Resource
    names: tuple[str, ...] = ()


@frozen(kw_only=True)
class Request:
    """The arguments of `kubectl get`."""

    words: tuple[str, ...]
    """The kinds and names, as typed."""
    namespace: str | None
    """None for all namespaces."""
    output: str
    """One of FORMATS; empty for a table."""
    template_text: str
    template: Template
    headers: bool
    verbosity: int
    """The log level. Requests are logged from level 6."""


def request(
    words: Sequence[str],
    *,
    namespace: str | None = DEFAULT_NAMESPACE,
    output: str = "",
    headers: bool = True,
    verbosity: int = 0,
) -> Request:
    """A request, as far as kubectl can check it without a server.

    output: as typed, e.g. `jsonpath={.items[*].metadata.name}`. Raises KubectlError.
    """
    if not words:
        raise KubectlError("error: You must specify the type of resource to get, for example pods.")
    form, _, template = output.partition("=")
    if output and form not in FORMATS:
        allowed = ",".join(FORMATS)
        raise KubectlError(
            f'error: unable to match a printer suitable for the output format "{form}", allowed formats are: {allowed}'
        )
    if form == "jsonpath" and not template:
        raise KubectlError("error: template format specified but no template given")
    if form != "jsonpath" and template:
        raise KubectlError(f'error: the output format "{form}" takes no template')
    try:
        parsed = parse_template(template)
    except TemplateError as error:
        raise KubectlError(f"error: error parsing jsonpath {template}, {error}") from None
    if namespace is None and (len(words) > 1 or "/" in words[0]):
        raise KubectlError("error: a resource cannot be retrieved by name across all namespaces")
    return Request(
        words=tuple(words),
        namespace=namespace,
        output=form,
        template_text=template,
        template=parsed,
        headers=headers,
        verbosity=verbosity,
    )


def wanted(words: Sequence[str], served: Mapping[str, Resource] = BY_NAME) -> list[Wanted]:
    """The kinds and names in the arguments: `pods`, `pods,svc`, `pod web-a web-b`, `pod/web-a svc/web`, `all`.

    served: the resources of the server, by each of their names. Raises KubectlError, e.g. for one it does not have.
    """
    slashed = ["/" in word for word in words]
    if all(slashed):
        return _by_type_and_name(words, served)
    if any(slashed):
        raise KubectlError(
            "error: there is no need to specify a resource type as a separate argument when passing arguments in "
            "resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource "
            "resource/<resource_name>'"
        )
    kinds, names = words[0].split(","), tuple(words[1:])
    resources = [each for kind in kinds for each in (ALL if kind == "all" else (_resource(kind, served),))]
    return [Wanted(resource=each, names=names) for each in dict.fromkeys(resources)]


def _by_type_and_name(words: Sequence[str], served: Mapping[str, Resource]) -> list[Wanted]:
    by_resource: dict[Resource, list[str]] = {}
    for word in words:
        kind, _, name = word.partition("/")
        if "/" in name:
            raise KubectlError("error: arguments in resource/name form may not have more than one slash")
        if not kind or not name or "," in kind:
            raise KubectlError("error: arguments in resource/name form must have a single resource and name")
        by_resource.setdefault(_resource(kind, served), []).append(name)
    return [Wanted(resource=resource, names=tuple(names)) for resource, names in by_resource.items()]


def _resource(word: str, served: Mapping[str, Resource]) -> Resource:
    found = served.get(word.lower())
    if found is None and is_other_kind(word):
        known = ", ".join(dict.fromkeys(each.plural for each in served.values()))
        raise KubectlError(f"clusterproof: {word}: not shown here, where there are {known}", code=2)
    if found is None:
        raise KubectlError(f'error: the server doesn\'t have a resource type "{word}"')
    return found


# ---------------------------------------------------------------- kinds that the model does not show
# Answering that there are no such objects would be wrong.
# Source: https://kubernetes.io/docs/reference/kubectl/#resource-types
def is_other_kind(word: str) -> bool:
    """Whether a word, with or without a group, names a built-in kind that has no resource here."""
    name = word.lower().partition(".")[0]
    names = ((each.plural, each.kind.lower(), *each.discovery[0].get("shortNames", ())) for each in built_in_kinds())
    return name not in BY_NAME and name in chain.from_iterable(names)
