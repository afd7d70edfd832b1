"""Libraries that an operator uses, and that the model has to run, replace or do without."""

import sys

import pytest
from support.operators.checking import answers, happened, new, visible_answers

from clusterproof.errors import SpecError, UserCodeError

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("call", "error"),
    [
        ('logger.info("made", name=name)', "TypeError"),
        ('logging.getLogger("a").warning("made", extra={"name": name})', "KeyError"),
    ],
)
def test_log_call_with_wrong_arguments_raises(kopf_system, call, error):
    """It does under `kopf run`, unless its level is DEBUG."""
    source = 'import logging\n@kopf.on.create("things")\ndef create(name, logger, **_):\n    ensure(name)\n    '

    assert error in happened(kopf_system(source + call, [new()], faults={}), "comes-to-rest")
    assert answers(kopf_system(source + call.replace("info", "debug").replace("warning", "debug"), [new()])) == {}


def test_level_of_a_parent_logger_counts(kopf_system):
    """Python drops the call before it looks at the arguments."""
    source = """
        import logging
        logging.getLogger("quiet").setLevel("ERROR")

        @kopf.on.create("things")
        def create(name, **_):
            ensure(name)
            logging.getLogger("quiet.handlers").info("made", name=name)
    """

    assert answers(kopf_system(source, [new()])) == {}


ABSENT = """
    import vendor_sdk.tracing
    from vendor_sdk.errors import BusyError

    class Client(vendor_sdk.Client):
        def __init__(self):
            super().__init__(timeout=1)

    @vendor_sdk.tracing.retry(ConnectionError)
    def work(name):
        if name not in maps():
            ensure(name)
            Client().register(name)

    @kopf.on.create("things")
    @vendor_sdk.tracing.timed
    def create(name, **_):
        try:
            work(name)
        except (BusyError, vendor_sdk.Refused):
            pass
"""


def test_library_that_is_not_installed_may_be_anything(kopf_system):
    """Its decorators keep the operator's functions, and its calls must arrive."""
    with pytest.raises(UserCodeError, match='"vendor_sdk": "anything"'):
        kopf_system(ABSENT, [new()])
    system = kopf_system(ABSENT, [new()], outside={"vendor_sdk": "anything"})

    assert "register at operator.py" in happened(system, "outside-calls-arrive")
    assert not [each for each in sys.modules if each.startswith("vendor_sdk")]


def test_such_a_library_may_be_imported_inside_a_handler(kopf_system):
    """A name that the operator never imports is still refused."""
    source = '@kopf.on.create("things")\ndef create(name, **_):\n    import vendor_sdk\n    ensure(vendor_sdk.name())'

    assert visible_answers(kopf_system(source, [new()], outside={"vendor_sdk": "anything"})) == {}
    with pytest.raises(SpecError, match="no global variable or parameter vendor"):
        kopf_system(source, [new()], outside={"vendor": "anything"})


def test_library_may_start_a_program_while_it_is_imported(kopf_system, tmp_path, monkeypatch):
    """The same program needs a stand-in when a handler makes the library start it."""
    folder = tmp_path / "site-packages"
    folder.mkdir()
    (folder / "probing.py").write_text("import os\ndef probe():\n    os.system('ldconfig -p')\nprobe()")
    monkeypatch.syspath_prepend(folder)
    source = 'import probing\n@kopf.on.create("things")\ndef create(name, **_):\n    ensure(name)\n    '

    assert answers(kopf_system(source, [new()])) == {}
    assert "program:ldconfig" in answers(kopf_system(source + "probing.probe()", [new()]))["same-end"].reason


def test_handler_that_the_startup_registers_is_not_passed_over(kopf_system):
    """The other handlers alone would be proved."""
    source = """
        @kopf.on.create("things")
        def create(name, **_):
            ensure(name)

        @kopf.on.startup()
        def start(**_):
            kopf.on.update("things")(create)
    """
    with pytest.raises(SpecError, match="registers more handlers"):
        kopf_system(source, [new()])


def test_argument_that_only_the_newest_client_refuses_is_no_finding(kopf_system):
    """The operator may pin an older one."""
    source = """
        from kubernetes import client

        @kopf.on.create("things")
        def create(name, **_):
            ensure(name)
            client.CoreV1Api().list_namespace(pretty=True)
    """

    assert "kubernetes<37" in answers(kopf_system(source, [new()]))["comes-to-rest"].reason


@pytest.mark.parametrize(
    "line",
    [
        "import logging; logging.getLogger().handlers[0].setLevel('INFO')",
        "import platform; platform.architecture(executable='')",
        "class Settings(dict):\n    __contains__ = None\nSETTINGS = Settings()",
    ],
)
def test_import_that_works_under_kopf_run_works(kopf_system, line):
    """The stand-ins and the search for global variables must not get in its way."""
    source = f'{line}\n@kopf.on.create("things")\ndef create(name, **_):\n    ensure(name)'

    assert answers(kopf_system(source, [new()])) == {}


def test_sqlite_is_stopped_under_its_other_name(kopf_system, tmp_path):
    """SQLAlchemy uses that one."""
    source = f"""
        @kopf.on.create("things")
        def create(**_):
            import sqlite3.dbapi2
            sqlite3.dbapi2.connect("{tmp_path}/made.db").execute("CREATE TABLE a (b)")
    """

    assert "connects with sqlite3" in answers(kopf_system(source, [new()]))["same-end"].reason
    assert not (tmp_path / "made.db").exists()
