"""A check changes no file of the user."""

import textwrap

import pytest
from support.operators.checking import answers, new, system_of

from clusterproof.errors import SpecError

IMPORTS = "import logging, os, pathlib, shutil, tempfile\n"
CHILD = '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}'


@pytest.fixture
def data(tmp_path, monkeypatch):
    """A folder with one file, which must be the same after the test."""

    def seen():
        return {each: (each.stat().st_mode, each.stat().st_mtime_ns) for each in [folder, *folder.rglob("*")]}

    monkeypatch.chdir(tmp_path)
    folder = tmp_path / "data"
    folder.mkdir()
    (folder / "notes").write_text("mine")
    before = seen()
    yield folder
    assert seen() == before
    assert (folder / "notes").read_text() == "mine"


def system_that(data, code, at_import="", **arguments):
    work = f"{code}\napi.apply({CHILD}, owner=api.get('Thing', name))"
    source = f"{IMPORTS}{at_import}\ndef reconcile(api, name):\n{textwrap.indent(work, '    ')}"
    (data.parent / "writer.py").write_text(source)
    return system_of(data.parent / "writer.py", [new()], faults={}, **arguments)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("code", "said"),
    [
        ("open('data/notes', 'a').close()", "writes data/notes"),
        ("open(file=b'data/notes', mode='r+').close()", "writes data/notes"),
        ("pathlib.Path('data/new').touch()", "changes data/new"),
        ("os.truncate('data/notes', 0)", "writes data/notes"),
        ("os.remove('data/notes')", "deletes data/notes"),
        ("os.remove('notes', dir_fd=os.open('data', os.O_RDONLY))", "deletes notes"),
        ("os.rename('data/notes', tempfile.gettempdir() + '/mine')", "renames data/notes"),
        ("os.link('data/notes', tempfile.gettempdir() + '/mine')", "links data/notes"),
        ("os.makedirs('data/more')", "creates data/more"),
        ("os.chmod('data/notes', 0o600)", "changes data/notes"),
        ("shutil.rmtree('data', ignore_errors=True)", "deletes data"),
        ("try: os.remove('data/notes')\nexcept BaseException: pass", "deletes data/notes"),
        (
            "link = tempfile.mktemp(); os.symlink(os.path.abspath('data'), link); os.remove(link + '/notes')",
            "deletes /",
        ),
    ],
)
def test_change_of_a_file_is_refused(data, code, said):
    """The message has the line, the path and what to write."""
    found = answers(system_that(data, code))["comes-to-rest"]

    assert found.verdict.name == "UNDETERMINED"
    assert f"writer.py:4 {said}" in found.reason
    assert '"<scratch>"}' in found.reason


def test_change_at_the_import_is_refused(data):
    """A log file is the usual case."""
    with pytest.raises(SpecError, match=r'writes \S+data/log on the real disk.*\n  write files=.*log": "<scratch>"'):
        system_that(data, "", at_import="logging.FileHandler('data/log').close()")


def test_mounted_file_is_read_only(data):
    """`files` lends a local folder for reading."""
    found = answers(system_that(data, "os.remove('/app/notes')", files={"/app": data}))

    assert "deletes /app/notes" in found["comes-to-rest"].reason


def test_stand_in_changes_no_file(data):
    """It runs once for each state, in no order."""

    class Cloud:
        def wipe(self):
            (data / "notes").unlink()

    system = system_that(data, "cloud.wipe()", at_import="cloud = None", outside={"cloud": Cloud})

    assert "the stand-in for cloud deletes" in answers(system)["comes-to-rest"].reason


@pytest.mark.slow
def test_scratch_folder_may_be_changed(data):
    """`tempfile` leads there, and so does a path that the scenario names."""
    code = """
        with tempfile.TemporaryDirectory() as folder:
            os.makedirs(folder + "/a/b")
            pathlib.Path(folder, "a/b/c").write_text("1")
        open(os.devnull, "w").close()
        os.makedirs(".", exist_ok=True)
        pathlib.Path("data/new").write_text("theirs")
        os.replace("data/new", "data/notes")
        assert pathlib.Path("data/notes").read_text() == "theirs"
        shutil.rmtree("data")
    """

    assert answers(system_that(data, textwrap.dedent(code), files={"data": "<scratch>"})) == {}
