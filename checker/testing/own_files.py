"""The folder and the pages that belong to a test."""

import itertools
import tempfile
import zlib
from contextlib import suppress
from functools import cache
from pathlib import Path

from clusterproof.checker.render.escape import file_stem
from clusterproof.checker.request.argument_types import FilePath
from clusterproof.checker.testing.current_test import CurrentTest, current_test

COUNTEREXAMPLES_PAGE, DRILL_PAGE = "counterexamples.html", "drill.html"
OWNER = ".clusterproof-test"
"""The file that names the test whose files are in a folder of `out`."""

_FAILURES = itertools.count(1)


def folder_of_test(out: FilePath = "") -> Path:
    """The folder for the files of a failure: the given one, that of the test in pytest, or a temporary one.

    A given folder belongs to the first test that fails. Any other test gets a folder inside it.
    """
    test = current_test()
    if out:
        given = Path(out).absolute()
        return given if not test.name or _takes(given, test) else given / _short_name(test)
    if not test.name:
        return _temporary_folder() / str(next(_FAILURES))
    return (test.out() or _temporary_folder()) / _short_name(test)


def _takes(folder: Path, test: CurrentTest) -> bool:
    """Make a test the owner of a folder, unless another one is. Several processes may try that at once."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
        with suppress(FileExistsError), (folder / OWNER).open("xb") as file:
            file.write(_short_name(test).encode())
        return (folder / OWNER).read_bytes() == _short_name(test).encode()
    except OSError:  # writing the files reports it
        return True


def _short_name(test: CurrentTest) -> str:
    """Different ids may have the same stem."""
    return f"{file_stem(test.name.partition('::')[2])}-{zlib.crc32(ascii(test.name).encode()):08x}"


@cache
def _temporary_folder() -> Path:
    return Path(tempfile.mkdtemp(prefix="clusterproof-"))


def signature() -> str:
    """The last line of a page, which says whose it is."""
    return f"<!-- {_short_name(current_test())} -->\n"


def remove_old_pages(out: FilePath) -> None:
    """Remove the pages that an earlier run of the current test has written, and no other file."""
    test = current_test()
    if test.name and (folder := Path(out).absolute() if out else test.out()):
        _remove_once(test, folder)


@cache  # each run of a test is another key, and keeps the pages that its earlier calls have written
def _remove_once(test: CurrentTest, folder: Path) -> None:
    for place, name in itertools.product((folder, folder / _short_name(test)), (COUNTEREXAMPLES_PAGE, DRILL_PAGE)):
        with suppress(OSError):
            page = place / name
            if page.is_file(follow_symlinks=False) and page.read_bytes().endswith(signature().encode()):
                page.unlink()
