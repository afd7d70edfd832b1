"""Writes YAML that kubectl, kustomize, Helm and PyYAML all read back as the same values.

They disagree about text without quotes: `8765e43` is a number in Go, and `12:30` is one in Python.
"""

import re
from collections.abc import Iterator
from typing import Any, Literal

import yaml

from clusterproof.models.kubernetes.manifests.yaml_scalars import resolve_plain

Style = Literal["block", "compact", "line"]
"""block: a line for each value. compact: a line for each innermost list or mapping. line: see `yaml_line`."""

INDENT = "  "
MAX_FLOW_WIDTH = 60
"""In `short_lines`, a list or mapping of at most this length takes one line."""

_FLOW: dict[Style, bool | None] = {"block": False, "compact": None, "line": True}
_TEXT = "tag:yaml.org,2002:str"
_NO_TEXT_IN_GO = re.compile(
    r"\d{4}-\d\d?-\d\d?([Tt ] *\d\d?:\d\d?:\d\d?([.,]\d+)?(Z|[-+]\d\d:\d\d)?)?"
    r"|[-+]?0_*[bo][-+_0-7]+|\.[\d_]+([eE][-+]?[\d_]+)?|[-+]?\d[\d_]*(:[0-5]?\d)+(\.[\d_]*)?"
)
"""Dates, and rare spellings of numbers. Source: go.yaml.in/yaml/v3, resolve.go and encode.go"""


def yaml_text(value: Any, style: Style = "block", *, sort_keys: bool = False) -> str:
    """Plain values as a YAML document, without anchors and without wrapped lines.

    >>> print(yaml_text({"labels": {"app": "web", "commit": "8765e43", "canary": "n"}}, "compact"), end="")
    labels: {app: web, commit: "8765e43", canary: "n"}
    """
    flow = _FLOW[style]
    return yaml.dump(
        value, Dumper=_Dumper, default_flow_style=flow, sort_keys=sort_keys, allow_unicode=True, width=2**31
    )


def yaml_line(value: dict[str, Any]) -> str:
    """A mapping in braces, for a sentence.

    >>> yaml_line({"canary": "true"})
    '{canary: "true"}'
    """
    return yaml_text(value, "line").strip()


def flow_text(value: Any) -> str:
    """Any value in one line, as it would stand in a list in brackets."""
    return yaml_text([value], "line").strip()[1:-1]


def short_lines(value: dict[str, Any] | list[Any]) -> Iterator[str]:
    """A mapping or list as YAML, in which each short value takes one line."""
    if isinstance(value, dict):
        for key, each in value.items():
            if _is_long(each):
                yield f"{flow_text(key)}:"
                yield from (INDENT + line for line in short_lines(each))
            else:
                yield f"{flow_text(key)}: {flow_text(each)}"
        return
    for each in value:
        first, *others = short_lines(each) if _is_long(each) else [flow_text(each)]
        yield f"- {first}"
        yield from (INDENT + line for line in others)


def _is_long(value: Any) -> bool:
    return isinstance(value, dict | list) and len(flow_text(value)) > MAX_FLOW_WIDTH


class _Dumper(yaml.SafeDumper):
    """Writes no anchors, and quotes text that is not printable or that any reader would take for another type."""

    def ignore_aliases(self, data: Any) -> bool:  # noqa: ARG002  (PyYAML's signature)
        return True

    def choose_scalar_style(self) -> str:
        event: Any = self.event
        if event.tag == _TEXT:
            text, is_text_in_python = event.value, event.implicit[0]
            is_text = is_text_in_python and isinstance(resolve_plain(text), str) and not _NO_TEXT_IN_GO.fullmatch(text)
            is_quoted = not is_text or not text.replace("\n", "").isprintable()
            event.style = '"' if is_quoted else "|" if "\n" in text else None
        return str(super().choose_scalar_style())


_Dumper.add_multi_representer(str, yaml.SafeDumper.represent_str)
_Dumper.add_multi_representer(dict, yaml.SafeDumper.represent_dict)
_Dumper.add_multi_representer(list, yaml.SafeDumper.represent_list)
_Dumper.add_multi_representer(tuple, yaml.SafeDumper.represent_list)
