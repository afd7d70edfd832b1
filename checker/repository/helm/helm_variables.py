"""Follows the variables and the dot of a Helm template to the keys of the values that they stand for.

A wrong key is harmful advice, so a name counts only if it stands for the same key however the template is run.
Source: https://pkg.go.dev/text/template (Actions, Variables)
"""

import re
from collections.abc import Sequence
from itertools import pairwise

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.setters import FieldPath

_COMMENT = re.compile(r"{{-?\s*/\*.*?(?:\*/|\Z)", re.DOTALL)
_STRING = r'"(?:[^"\\]|\\.)*+"|`[^`]*+`'
ACTION = re.compile(rf"{{{{-?((?>{_STRING}|.)*?)-?}}}}", re.DOTALL)
_WORD = re.compile(rf"{_STRING}|:=|[=|(),]|[^\s=|(),:]+")
_VALUE = re.compile(r"\.Values((?:\.\w+)+)")
_FALLBACK = re.compile(r"\bdefault\s+[.$][\w.]*")
_CHANGES_ITS_ARGUMENT = ("set", "unset", "merge", "mergeOverwrite", "mustMerge", "mustMergeOverwrite")
_KEEPS_KEYS = ("(", ")", "|", "deepCopy", "default", "dict", "omit")
_PRINTS_AS_IT_IS = ("(", ")", "|", "default", "indent", "int", "nindent", "quote", "required", "toYaml", "tpl", "trim")
_DOT, _ROOT = ".", "$"

Meaning = FieldPath | None
"""The fields that lead from the template's context to what a name stands for; None if that is unknown."""


@define
class _Block:
    """The template, or the current branch of an action that has an `end`."""

    names: dict[str, Meaning] = Factory(dict)
    """What it has declared or assigned, and its dot."""
    assigned: set[str] = Factory(set)
    """The variables of outer blocks that it has assigned, in any branch."""
    first_key: FieldPath = ()
    """The first key in the condition of a `with`, such as one that has a default."""


def without_comments(text: str) -> str:
    """A template without the text of its comments. Each line keeps its number."""
    return _COMMENT.sub(lambda comment: "\n" * comment[0].count("\n"), text)


def named_key(text: str) -> FieldPath:
    """The first key that a text names in full; empty if there is none. A fallback counts only beside no other name."""
    rest = _FALLBACK.sub("", text)
    found = _VALUE.search(rest if re.search(r"\$\w|\.Values\b", rest) else text)
    return tuple(found[1].split(".")[1:]) if found else ()


def printed_keys(text: str) -> dict[int, FieldPath]:
    """The key that each line prints, for the lines with one action. text: a template without comments."""
    actions = [(found.start(), _WORD.findall(found[1])) for found in ACTION.finditer(text)]
    scopes, number, position = _Scopes([words for _, words in actions]), 1, 0
    keys: dict[int, FieldPath] = {}
    for start, words in actions:
        number, position = number + text.count("\n", position, start), start
        key = scopes.run(words) if words else ()
        keys[number] = () if number in keys else key
    return {number: key for number, key in keys.items() if key}


class _Scopes:
    """The meanings of names at one place of a template."""

    def __init__(self, actions: Sequence[Sequence[str]]) -> None:
        self._blocks = [_Block({_DOT: (), _ROOT: ()})]
        self._reassigned = {words[0] for words in actions if words[1:2] == ["="]}

    def run(self, words: Sequence[str]) -> FieldPath:
        """Pass an action, and return the key that it prints; empty if it prints none, or that is uncertain."""
        self._forget_changed(words)
        match words:
            case ["if" | "with" | "range" | "define" | "block", *_]:
                self._blocks.append(_Block())
                self._begin_branch(words)
            case ["else", *condition]:
                self._end_branch()
                self._begin_branch(condition)
            case ["end"] if len(self._blocks) > 1:
                self._end_branch()
                self._blocks.pop()
            case [name, ":=" | "=" as operator, *value]:
                self._bind(name, operator, self._meaning_of(value, _KEEPS_KEYS))
            case _:
                return self._printed(words)
        return ()

    def _begin_branch(self, words: Sequence[str]) -> None:
        block = self._blocks[-1]
        operator = next((each for each in words if each in (":=", "=")), "")
        names = words[1 : words.index(operator)] if operator else []
        value = words[len(names) + 2 :] if operator else words[1:]
        keyword = words[0] if words else "else"
        meaning = self._meaning_of(value, _KEEPS_KEYS) if keyword in ("if", "with") else None
        if keyword == "range":  # an earlier round may have assigned them
            for name in self._reassigned:
                self._bind(name, "=", None)
        if keyword in ("define", "block"):  # the caller chooses their context
            block.names[_ROOT] = None
        if keyword not in ("if", "else"):
            block.names[_DOT] = meaning
            block.first_key = named_key(" ".join(value)) if keyword == "with" else ()
        for name in names:
            self._bind(name, operator, meaning)

    def _end_branch(self) -> None:
        """Nothing says whether the branch has run. A variable of the condition lives on, so it still hides others."""
        block = self._blocks[-1]
        block.names = {name: None for name in block.names if name != _DOT}
        block.first_key = ()
        for outer in self._blocks[:-1]:
            outer.names |= dict.fromkeys(block.assigned & outer.names.keys())

    def _bind(self, name: str, operator: str, meaning: Meaning) -> None:
        block = self._blocks[-1]
        if operator == "=":
            block.assigned.add(name)
        block.names[name] = meaning

    def _forget_changed(self, words: Sequence[str]) -> None:
        """A mapping that the template changes is no copy of the values any more, under any of its names."""
        calls = (words[index + 1 :] for index, each in enumerate(words) if each in _CHANGES_ITS_ARGUMENT)
        firsts = (next(filter(_is_name, arguments), _ROOT) for arguments in calls)
        changed = [*filter(None, map(self._meaning, firsts))]
        for block in self._blocks if changed else ():
            for name, meaning in block.names.items():
                if meaning and any(meaning[: len(each)] == each[: len(meaning)] for each in changed):
                    block.names[name] = None

    def _printed(self, words: Sequence[str]) -> FieldPath:
        meaning = self._meaning_of([each for each in words if self._meaning(each) != ()], _PRINTS_AS_IT_IS)
        if meaning and meaning[0] == "Values":
            return meaning[1:]
        is_printed = _DOT in words and ("default", _DOT) not in pairwise(words)
        is_whole_dot = is_printed and all(each in _PRINTS_AS_IT_IS for each in words if each[0].isalpha())
        return next(each.first_key for each in reversed(self._blocks) if _DOT in each.names) if is_whole_dot else ()

    def _meaning_of(self, words: Sequence[str], functions: Sequence[str]) -> Meaning:
        """The meaning of an expression that has one name, and otherwise only constants and some functions."""
        others = [each for each in words if each not in functions and each[0] not in '"`' and not each.isdecimal()]
        is_new_mapping = "dict" in words and ("default" not in words or any(each[0] in '"`' for each in words))
        is_fallback = any(each == "default" and _is_name(after) for each, after in pairwise(words))
        return self._meaning(others[0]) if len(others) == 1 and not (is_new_mapping or is_fallback) else None

    def _meaning(self, word: str) -> Meaning:
        if not _is_name(word):
            return None
        variable, *fields = word.split(".")
        name = variable or _DOT
        base = next((each.names[name] for each in reversed(self._blocks) if name in each.names), None)
        return None if base is None else (*base, *filter(None, fields))


def _is_name(word: str) -> bool:
    return word[0] in (_DOT, _ROOT)
