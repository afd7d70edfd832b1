"""PyYAML's scanner and parser, extended like kubectl's: tabs within lines, and consecutive JSON objects.

Source: go.yaml.in/yaml/v2/scannerc.go (yaml_parser_scan_to_next_token, yaml_parser_scan_plain_scalar) and
staging/src/k8s.io/apimachinery/pkg/util/yaml/decoder.go (YAMLOrJSONDecoder)
"""

import json
import re
from typing import Any

import yaml

_BREAKS = "\0\r\n\x85\u2028\u2029"
_JSON = re.compile(r'\s*{\s*"')
_NEXT_OBJECT = re.compile(r"\n(?={)")
_ESCAPES = re.compile(r"\\(?:\\|u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2})")
_CONTROLS = re.compile("[\x7f-\x9f\u2028\u2029\ufffe\uffff]")


def for_libyaml(text: str) -> str:
    """A text with the same lines and values, without the parts of JSON that libyaml refuses.

    These are consecutive objects, control characters in strings, and characters that are written as two escapes.
    """
    if _JSON.match(text):
        text = _ESCAPES.sub(lambda found: found[0] if found[0] == "\\\\" else json.loads(f'"{found[0]}"'), text)
        text = _CONTROLS.sub(lambda found: f"\\u{ord(found[0]):04x}", text)
    return _NEXT_OBJECT.sub("\n--- ", text) if text.startswith("{") else text


class KubectlLoader(yaml.SafeLoader):
    """Reads the events of a text as kubectl would."""

    def scan_to_next_token(self) -> None:
        """Skip the space between tokens. This includes tabs in JSON, and after the first token of a line."""
        super().scan_to_next_token()
        while self.peek() == "\t" and (self.flow_level or not self.allow_simple_key):
            self.forward()
            super().scan_to_next_token()

    def scan_plain_spaces(self, indent: int, start_mark: Any) -> list[str] | None:
        """The space between two words of a value, which may contain tabs."""
        length = 0
        while self.peek(length) in " \t":
            length += 1
        if self.peek(length) in _BREAKS:
            self.forward(length)
            found: list[str] | None = super().scan_plain_spaces(indent, start_mark)
            return found
        between = self.prefix(length)
        self.forward(length)
        return [between] if between else []

    def parse_document_start(self) -> Any:
        """Begin the next document. A JSON object needs no line of dashes before it."""
        if self.check_token(yaml.FlowMappingStartToken):
            return self.parse_implicit_document_start()  # type: ignore[no-untyped-call]
        return super().parse_document_start()  # type: ignore[no-untyped-call]
