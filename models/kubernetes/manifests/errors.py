"""The error for invalid manifests."""

from clusterproof.models.kubernetes.api import Source

_MAX_PART_LENGTH = 300


class ManifestError(ValueError):
    """A manifest cannot be read. The text contains the file, the line, the field, and what to write instead.

    It is always one line, `FILE:LINE: FIELD: message`, which editors recognise.
    """

    def __init__(self, file: str, line: int, field: str, message: str) -> None:
        super().__init__(file, line, field, message)
        self.file = file
        self.line = line
        self.field = field
        self.message = message

    def __str__(self) -> str:
        return one_line(f"{Source(self.file, self.line)}: {shortened(self.field)}: {shortened(self.message)}")


class NoManifestsError(ManifestError):
    """A folder has no file that could be a manifest."""


def shortened(text: str) -> str:
    """The text, shortened in the middle if it is long, because the advice is at the end."""
    return (
        text if len(text) <= _MAX_PART_LENGTH else f"{text[: _MAX_PART_LENGTH // 2]}...{text[-_MAX_PART_LENGTH // 2 :]}"
    )


def one_line(text: str) -> str:
    """The text with escaped control characters, because names and values come from the user's file."""
    if text.isprintable():
        return text
    return "".join(char if char.isprintable() else char.encode("unicode_escape").decode() for char in text)


def quoted(value: object, limit: int = 60) -> str:
    """A value for an error message, shortened if it is long. A setting or an address may have a password."""
    text = str(value)
    if "=" in text or "@" in text:
        # Flux writes a default as ${NAME:=value}. The example lets callers still recognize such a variable.
        return "the value with a variable such as $NAME" if "${" in text else "the value"
    return f'"{text}"' if len(text) <= limit else f'"{text[:limit]}..."'
