"""Parses the text of a template."""

import re

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.kubectl.jsonpath import evaluate
from clusterproof.models.kubernetes.kubectl.jsonpath.evaluate import Step, Template, TemplateError

MAX_TEMPLATE_LENGTH = 10_000
MAX_DEPTH = 50

_NAME = re.compile(r"(?:\\.|[^\s.,\[\]$@{}()=!<>'\"\\])+", re.DOTALL)
_SLICE = re.compile(r"\s*(-?\d{0,9})\s*(?:(:)\s*(-?\d{0,9})\s*(?::\s*(-?\d{0,9}))?)?\s*")
_NUMBER = re.compile(r"-?\d{1,15}(?:\.\d{1,15})?(?![\w.])")
_OPERATOR = re.compile(r"==|!=|<=|>=|<|>")
_QUOTED = re.compile(r"""\"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'""", re.DOTALL)
_ESCAPE = re.compile(r"\\(x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|.)", re.DOTALL)
_ESCAPES = {"a": "\a", "b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v", "\\": "\\", "'": "'", '"': '"'}
_SPACE = re.compile(r"\s*")


def parse_template(text: str) -> Template:
    """The template of a text. Reading it and calling it raise TemplateError, e.g. for an index out of bounds."""
    if len(text) > MAX_TEMPLATE_LENGTH:
        raise TemplateError(f"the template has {len(text)} characters, and {MAX_TEMPLATE_LENGTH} at most are read")
    return _Parser(text).template(inside_range=False)


@define
class _Parser:
    """A recursive descent parser for a template."""

    text: str
    at: int = field(init=False, default=0)
    """The current position."""
    depth: int = field(init=False, default=0)
    """The number of open brackets and ranges."""

    # ---------------------------------------------------------------- the template
    def template(self, *, inside_range: bool) -> Template:
        """Text and actions up to the end, or up to `{end}` inside a range."""
        found: list[Template] = []
        while self.at < len(self.text):
            opening = self.text.find("{", self.at)
            if opening != self.at:
                plain = self.text[self.at : opening if opening >= 0 else len(self.text)]
                found.append(evaluate.printed(evaluate.constant(plain)))
                self.at += len(plain)
                continue
            self.at += 1
            if self._take_word("end"):
                self._close()
                if not inside_range:
                    raise TemplateError("{end} without {range}")
                return evaluate.joined(found)
            found += self._action()
        if inside_range:
            raise TemplateError("{range} without {end}")
        return evaluate.joined(found)

    def _action(self) -> list[Template]:
        """The content between braces: a range, or several expressions."""
        if self._take_word("range"):
            self._enter()
            self._skip_space()
            over = self._path()
            self._close()
            body = self.template(inside_range=True)
            self.depth -= 1
            return [evaluate.repeated(over, body)]
        found = []
        while self.at < len(self.text) and not self._peek("}"):
            found.append(evaluate.printed(self._expression()))
        self._close()
        return found

    def _close(self) -> None:
        self._expect("}", "unclosed action")

    # ---------------------------------------------------------------- expressions
    def _expression(self) -> Step:
        self._skip_space()
        if quoted := self._match(_QUOTED):
            return evaluate.constant(_unquoted(quoted))
        if number := self._match(_NUMBER):
            return evaluate.constant(float(number) if "." in number else int(number))
        for word in ("true", "false"):
            if self._take_word(word):
                return evaluate.constant(word == "true")
        return self._path()

    def _path(self) -> Step:
        steps: list[Step] = []
        begun = self.at
        if not self._take("$"):
            self._take("@")
        while True:
            if self._take(".."):
                steps.append(evaluate.descent)
                if self._peek("[") or self._peek("*"):
                    continue
                steps.append(self._field())
            elif self._take(".*") or self._take("*"):
                steps.append(evaluate.wildcard)
            elif self._take(".[") or self._take("["):
                steps.append(self._brackets())
            elif self._take("."):
                if self._is_over():
                    break
                steps.append(self._field())
            else:
                break
        if self.at == begun:
            raise TemplateError(f"unrecognized text {self._rest()}")
        return evaluate.path(steps)

    def _is_over(self) -> bool:
        """Whether a path ends here, so that `.` alone is the object itself."""
        return self.at >= len(self.text) or self.text[self.at] in "} )=!<>"

    def _field(self) -> Step:
        name = self._match(_NAME)
        if not name:
            raise TemplateError(f"a field's name is missing before {self._rest()}")
        return evaluate.named(re.sub(r"\\(.)", r"\1", name, flags=re.DOTALL))

    # ---------------------------------------------------------------- brackets
    def _brackets(self) -> Step:
        """The content of brackets, after the opening one."""
        self._enter()
        members = [self._member()]
        while self._peek(","):
            self._expect(",", "")
            members.append(self._member())
        self._expect("]", "unterminated array")
        self.depth -= 1
        return evaluate.union(members)

    def _member(self) -> Step:
        self._skip_space()
        if quoted := self._match(_QUOTED):
            return _Parser(f".{quoted[1:-1]}").whole_path()
        return self._item()

    def whole_path(self) -> Step:
        """A path and nothing after it, as in quotes within brackets."""
        path = self._path()
        if self.at < len(self.text):
            raise TemplateError(f"unrecognized text {self._rest()}")
        return path

    def _item(self) -> Step:
        if self._take("*"):
            return evaluate.wildcard
        if self._take("?("):
            return self._filter()
        found = _SLICE.match(self.text, self.at)
        if found is None or not found[0].strip() or found[0].strip() == "-":
            ended = self.at == len(self.text)
            raise TemplateError("unterminated array" if ended else f"invalid array index {self._rest()}")
        self.at = found.end()
        start, colon, end, step = (found[number] or "" for number in range(1, 5))
        if not colon:
            return evaluate.subscript(_whole(start))
        return evaluate.subscript(slice(*(_whole(text) if text else None for text in (start, end, step))))

    def _filter(self) -> Step:
        left = self._expression()
        self._skip_space()
        operator = self._match(_OPERATOR)
        right = self._expression() if operator else None
        self._skip_space()
        if any(self._peek(word) for word in ("&&", "||", "=~", "=")):
            raise TemplateError(f"a filter makes one comparison with == != < <= > >=, not {self._rest()}")
        self._expect(")", "unterminated filter")
        return evaluate.filtered(left, operator, right)

    # ---------------------------------------------------------------- characters
    def _enter(self) -> None:
        self.depth += 1
        if self.depth > MAX_DEPTH:
            raise TemplateError(f"more than {MAX_DEPTH} brackets and ranges in each other")

    def _skip_space(self) -> None:
        self._match(_SPACE)

    def _match(self, pattern: re.Pattern[str]) -> str:
        """Read the text that matches a pattern here; empty if there is none."""
        found = pattern.match(self.text, self.at)
        if found is None:
            return ""
        self.at = found.end()
        return found[0]

    def _peek(self, text: str) -> bool:
        self._skip_space()
        return self.text.startswith(text, self.at)

    def _take(self, text: str) -> bool:
        """Read exactly this text, if it is here."""
        if not self.text.startswith(text, self.at):
            return False
        self.at += len(text)
        return True

    def _take_word(self, word: str) -> bool:
        """Read a word after blanks, if it is here and not the beginning of a longer one."""
        return bool(self._match(re.compile(rf"\s*{word}(?![\w.\[])")))

    def _expect(self, text: str, otherwise: str) -> None:
        self._skip_space()
        if not self._take(text):
            raise TemplateError(f"{otherwise}: {text} is missing before {self._rest()}")

    def _rest(self) -> str:
        """The rest of the text, for an error."""
        rest = self.text[self.at :]
        return repr(rest if len(rest) <= 20 else f"{rest[:20]}...") if rest else "the end"


def _unquoted(quoted: str) -> str:
    """Quoted text with Go's escapes. Source: Go's strconv.Unquote"""

    def escaped(found: re.Match[str]) -> str:
        text = found[1]
        if text not in _ESCAPES and len(text) == 1:
            raise TemplateError(f"invalid syntax: unknown escape {found[0]!r}")
        return _ESCAPES[text] if text in _ESCAPES else chr(int(text[1:], 16))

    return _ESCAPE.sub(escaped, quoted[1:-1])


def _whole(text: str) -> int:
    if text in ("", "-"):
        raise TemplateError(f"invalid array index {text!r}")
    return int(text)
