"""Replaces `${VARIABLE}` in objects, as Flux does after a build.

Sources: https://fluxcd.io/flux/components/kustomize/kustomizations/#post-build-variable-substitution and the package
envsubst in fluxcd/pkg
"""

import re
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from fnmatch import fnmatchcase

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.yaml_nodes import Node, ScalarNode
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource, with_lines_of, with_scalars
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

MAX_LENGTH = 2**20
"""Kubernetes stores no longer value, and nested replacements grow exponentially."""

_DISABLED = "kustomize.toolkit.fluxcd.io/substitute"
_DEFAULTS = (":=", ":-", ":?", ":+", "=", "-")
_OPENING = re.compile(r"\${(#?)(\w+)(:[-=?+]|[-=:]|\^\^?|,,?|/[/#%]?|##?|%%?|(?=}))")
_SPECIAL = re.compile(r"\$\$|\${")
_SPECIAL_INSIDE = re.compile(r"\${|}")


@frozen
class Variables:
    """The values of variables."""

    values: Mapping[str, str]
    complete: bool
    """Whether all sources of variables could be read. An encrypted Secret cannot."""
    confidential: Collection[str]
    """The variables that come from Secrets."""
    secrets: SecretValues
    """Learns what functions make of those."""

    def substituted(self, resource: Resource) -> Resource:
        """An object with its variables replaced. An unknown variable without a default stays, unless `complete`."""
        if "disabled" in (resource.text("metadata", each, _DISABLED) for each in ("labels", "annotations")):
            return resource
        return evolve(resource, node=with_scalars(resource.node, self._scalar))

    def _scalar(self, node: ScalarNode) -> Node:
        """A scalar with its variables replaced. Flux replaces text, so a bare variable can become a number."""
        text, _ = self._expanded(node.text, 0, _SPECIAL)
        if text == node.text:
            return node
        found: Node = ScalarNode(text, text, node.line)
        if node.text.startswith("${") and "\n" not in text:
            with suppress(ManifestError):
                found = with_lines_of(next(iter(parse_documents(text, "")), ScalarNode(None, "", 0)), None, node.line)
            if text in self.secrets.values:
                self.secrets.inject(Resource(found, ""))
        return found

    def _expanded(self, text: str, position: int, special: re.Pattern[str]) -> tuple[str, int | None]:
        """The text from a position to its end, or to a closing brace; and the position behind that brace."""
        result = ""
        while found := special.search(text, position):
            result += text[position : found.start()]
            if found[0] == "}":
                return result, found.end()
            value, position = self._variable(text, found.start()) if found[0] == "${" else ("$", found.end())
            result += value
            if len(result) > MAX_LENGTH:
                raise ValueError(f"variables make a value longer than {MAX_LENGTH >> 20} MiB")
        return result + text[position:], None

    def _variable(self, text: str, start: int) -> tuple[str, int]:
        """The value of the variable at a position, and the position behind it. Other uses of `${` stay."""
        opening = _OPENING.match(text, start)
        if opening is None:
            return "${", start + 2
        length, name, operator = opening.groups()
        argument, end = self._expanded(text, opening.end(), _SPECIAL_INSIDE)
        if end is None:
            return text[start:], len(text)
        if name not in self.values and not self.complete and operator not in _DEFAULTS:
            return text[start:end], end
        value = self.values.get(name, "")
        value = str(len(value.encode(errors="replace"))) if length else _applied(operator, value, argument)
        if name in self.confidential:
            self.secrets.inject(Resource(ScalarNode(value, value, 1), ""))
        return value, end


def _applied(operator: str, value: str, argument: str) -> str:
    """The result of a function on strings.

    >>> _applied(":", "eu-west", "0:2"), _applied("//", "a.b.c", "./-"), _applied("%", "a.b.c", ".*")
    ('eu', 'a-b-c', 'a.b')
    """
    if operator in _DEFAULTS:
        return value or argument
    functions: dict[str, Callable[[], str]] = {
        "": lambda: value,
        "^": lambda: value.upper() if operator == "^^" else value[:1].upper() + value[1:],
        ",": lambda: value.lower() if operator == ",," else value[:1].lower() + value[1:],
        ":": lambda: _substring(value, argument),
        "/": lambda: _replaced(operator, value, argument),
        "#": lambda: _without_prefix(value, argument, longest=operator == "##"),
        "%": lambda: _without_prefix(value[::-1], argument[::-1], longest=operator == "%%")[::-1],
    }
    return functions[operator[:1]]()


def _substring(value: str, argument: str) -> str:
    if not re.fullmatch(r"[+-]?\d{1,9}(:\d{1,9})?", argument):
        return value
    start, _, length = argument.partition(":")
    return value[int(start) :][: int(length) if length else None]


def _replaced(operator: str, value: str, argument: str) -> str:
    old, new, *_ = (re.sub(r"\\([/\\])", r"\1", each) for each in (*re.split(r"(?<!\\)/", argument, maxsplit=1), ""))
    if operator == "/#":
        return new + value.removeprefix(old) if value.startswith(old) else value
    if operator == "/%":
        return value.removesuffix(old) + new if value.endswith(old) else value
    return value.replace(old, new, MAX_LENGTH // (len(new) or 1) + 1 if operator == "//" else 1)


def _without_prefix(value: str, pattern: str, *, longest: bool) -> str:
    lengths = range(len(value), 0, -1) if longest else range(1, len(value) + 1)
    return next((value[each:] for each in lengths if fnmatchcase(value[:each], pattern)), value)
