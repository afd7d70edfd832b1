"""Finds the names of the values for whose lack Helm has refused to render a chart.

Helm names them only for a schema and for a nil pointer. For `required` and `fail` it prints the chart's own message,
which leads to the action in the templates. A name counts only if the release has no value for it.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from clusterproof.checker.repository.helm.helm_origins import Aliases, Templates
from clusterproof.checker.repository.helm.helm_variables import ACTION, named_key, printed_keys, without_comments
from clusterproof.models.kubernetes.api.setters import FieldPath

_PLACE = re.compile(r"([\w.-]+/(?:[\w.-]+/)*templates/[\w./-]+):(\d+):\d+(?:\): (.*))?")
_NIL = re.compile(r"<[^<>]*\.Values\.([\w.]+)[^<>]*>:? (?:error calling \w+: \w+ of (?:untyped )?)?nil\b")
_TESTED = re.compile(r"\b(?:not|empty)[ (]+\$?\.Values\.([\w.]+)")
_SCHEMA_LINE = re.compile(
    r"(?<!\S)(?P<chart>[\w.-]+): (?=- )"
    r"|- at '(?P<at>[^']*)': (?:missing propert\w+ (?P<names>'[^']*'(?:, '[^']*')*)|minLength: got 0|got null)"
    r"|- (?P<field>\S+): (?:(?P<name>\S+) is required|String length must be greater)"  # before Helm 3.18.5
)


def missing_values(error: str, templates: Templates) -> tuple[str, ...]:
    """The keys, as the values of the release would have them; none if the error does not tell."""
    keys = _of_schemas(error, templates) if "specifications of the schema" in error else _of_templates(error, templates)
    lacking = (templates.full_key(aliases, key) for aliases, key in keys if key and templates.lacks(aliases, key))
    return tuple(dict.fromkeys(map(".".join, lacking)))


def _of_schemas(error: str, templates: Templates) -> Iterator[tuple[Aliases, FieldPath]]:
    aliases = Aliases()
    for line in _SCHEMA_LINE.finditer(error):
        if line["chart"]:
            aliases = next((each for each in templates.folders if each[-1:] == (line["chart"],)), ())
            continue
        above = (line["at"] or "").split("/") + (line["field"] or "").removeprefix("(root)").split(".")
        for name in re.findall(r"'([^']*)'", line["names"] or "") or [line["name"]]:
            yield aliases, tuple(filter(None, (*above, name)))


def _of_templates(error: str, templates: Templates) -> Iterator[tuple[Aliases, FieldPath]]:
    place = _PLACE.search(error)
    if place is None:
        return
    aliases, file = templates.find(place[1])
    if message := place[3]:
        # Helm gives the place of the outermost `include`, so the action may be in any file of named templates.
        helpers = (each for folder in templates.folders.values() for each in sorted(folder.glob("templates/**/_*")))
        here = [key for line, key in _stopping(file, message, templates) if line == int(place[2])] if file else []
        files = filter(None, (file, *helpers))
        keys = here or [key for each in files for _, key in _stopping(each, message, templates)]
        yield from ((aliases, key) for key in keys)
    elif found := _NIL.search(error):
        yield aliases, tuple(found[1].split("."))


def _stopping(file: Path, message: str, templates: Templates) -> Iterator[tuple[int, FieldPath]]:
    """The line of each action that stops with a message, and the keys that it asks for."""
    text, previous = without_comments(templates.workspace.text_or_nothing(file)), ""
    for action in ACTION.finditer(text):
        literals = re.findall(r'\b(required|fail) +(?:\(printf +)?["`]([^"`%\\]+)', action[1])
        function = next((name for name, start in literals if message.startswith(" ".join(start.split()))), "")
        line = text.count("\n", 0, action.start()) + 1 if function else 0
        if function == "required":
            yield line, printed_keys(text).get(line) or named_key(action[1])
        elif function == "fail":
            tested = _TESTED.findall(previous)
            names = [each for each in tested if each in message] or tested
            yield from ((line, tuple(each.split("."))) for each in names)
        previous = action[1]
