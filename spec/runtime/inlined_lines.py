"""Line numbers for code that was inlined from another file. Python knows only one file for each function."""

from types import CodeType

_LINES_PER_FILE = 1_000_000

_files: list[str] = []


def offset_for(file: str) -> int:
    """The number to add to the lines of a file, so that `file_and_line` finds them in the code of any other."""
    if file not in _files:
        _files.append(file)
    return (_files.index(file) + 1) * _LINES_PER_FILE


def file_and_line(code: CodeType, line: int) -> tuple[str, int]:
    """Where a line of some code was written."""
    number, written = divmod(line, _LINES_PER_FILE)
    if 0 < number <= len(_files):
        return _files[number - 1], written
    return code.co_filename, line
