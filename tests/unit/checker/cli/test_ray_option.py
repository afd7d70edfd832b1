"""What `--ray` refuses before it connects, and how searches are divided among other machines."""

import pickle
import time
from pathlib import Path

import pytest
from support.kubernetes.builder import app

from clusterproof.checker.cli import main, ray_option
from clusterproof.checker.search.shared.parallel import _threads
from clusterproof.checker.search.shared.time_left import TimeLeft


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["--ray=local"], "'local' is not an address; write ray://HOST:10001"),
        (["--ray=127.0.0.1:99999"], "is not an address"),
        (["--ray="], "'' is not an address"),
        (["--ray=http://127.0.0.1:8265"], "is not an address"),
        (["--ray=auto", "two-phase-commit"], "no systems in Python"),
        (["--ray=auto", "--checkpoint=kept"], "leave out --checkpoint"),
        (["--ray=auto"], "pip install '.[ray]'"),
    ],
)
@pytest.mark.usefixtures("in_empty_folder")
def test_refused(words, said, capsys, monkeypatch):
    """What cannot work is refused in one line that says what to do."""
    Path("web.yaml").write_text(app())
    monkeypatch.setattr(ray_option, "find_spec", lambda _: None)

    assert main(["check", *words]) == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert said in line


@pytest.mark.parametrize(
    ("searches", "cores", "threads"), [(10, (1, 1), 1), (2, (8, 8), 8), (3, (8, 8), 4), (1, (2, 64), 2)]
)
def test_threads(searches, cores, threads):
    """Few searches get several cores each, and still fit on every machine, because any other one may be lost."""
    assert _threads(searches, cores) == threads


def test_the_time_limit_travels(monkeypatch):
    """A machine with another uptime has the time that is left after the wait for it."""
    limit = TimeLeft(seconds=1000, more_seconds=500)
    limit.note(refuted=True, resumed=False)
    sent, later = pickle.dumps(limit), time.time() + 100
    monkeypatch.setattr(time, "monotonic", lambda: -12345.0)
    monkeypatch.setattr(time, "time", lambda: later)

    assert pickle.loads(sent).left() == pytest.approx(400, abs=10)
