"""Ctrl-C ends a run of pytest, and not only the search that it strikes."""

import pkgutil
import signal
from contextlib import redirect_stdout
from io import StringIO
from pathlib import Path

import pytest
from support.kubernetes.check_files import CHECK_FILE, lay_out
from support.systems.small import all_is_done, shop

from clusterproof import testing

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

SEARCH = "search.shared.memo.Memo.evaluate"
SIMULATION = "k8s.drill.outcomes.player.Player.play"
STEP = "search.simulator.Simulator._attempt"


def press_in(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Send a real Ctrl-C when a function is first called."""
    original = pkgutil.resolve_name(f"clusterproof.checker.{name}")

    def with_signal(*given, **more):
        monkeypatch.setattr(f"clusterproof.checker.{name}", original)
        signal.raise_signal(signal.SIGINT)
        return original(*given, **more)

    monkeypatch.setattr(f"clusterproof.checker.{name}", with_signal)


@pytest.mark.parametrize(
    ("text", "place"),
    [
        (CHECK_FILE + "undetermined: allow\n", SEARCH),
        (CHECK_FILE, SEARCH),
        ("manifests: k8s\ndrill: {}\n", SIMULATION),
        ("manifests: k8s\noverlaps: true\n", STEP),
    ],
    ids=["allowed", "check", "drill", "overlaps"],
)
def test_a_check_file_ends_the_run(monkeypatch: pytest.MonkeyPatch, text: str, place: str) -> None:
    """No test passes, and the next file does not run."""
    monkeypatch.delenv("PYTEST_ADDOPTS", raising=False)
    monkeypatch.setattr("clusterproof.checker.pytest_plugin.check_files.cores", lambda: 1)
    monkeypatch.setattr("clusterproof.checker.pytest_plugin.drills.cores", lambda: 1)
    lay_out(Path())
    Path("web.clusterproof.yaml").write_text(text)
    Path("test_next.py").write_text("def test_next(): pass\n")
    press_in(place, monkeypatch)

    with redirect_stdout(StringIO()) as screen:
        code = pytest.main(["--rootdir=.", "--import-mode=importlib", "web.clusterproof.yaml", "test_next.py"])

    assert code == pytest.ExitCode.INTERRUPTED
    assert "KeyboardInterrupt" in screen.getvalue()
    assert " passed" not in screen.getvalue()


def cluster():
    """Two pods of one Deployment."""
    return testing.system_from(manifests="k8s", events="container-crash")


CALLS = {
    "check": (lambda: testing.check(shop(all_is_done), allow_undetermined=True), SEARCH),
    "explore": (lambda: testing.explore(shop(all_is_done)), SEARCH),
    "check-of-a-cluster": (lambda: testing.check(cluster(), allow_undetermined=True), SEARCH),
    "explore-of-a-cluster": (lambda: testing.explore(cluster()), STEP),
    "drill": (lambda: testing.drill("k8s"), SIMULATION),
    "overlaps": (lambda: testing.explore_overlaps(cluster()), STEP),
    "pinned": (
        lambda: testing.assert_fixed(shop(all_is_done), [], property_name="all-is-done"),
        "search.shared.stopping.Watchdog.stopping_functions",
    ),
    "state-machine": (lambda: testing.to_state_machine(shop(all_is_done)), SEARCH),
}


@pytest.mark.parametrize(("call", "place"), CALLS.values(), ids=CALLS)
def test_a_function_passes_it_on(monkeypatch: pytest.MonkeyPatch, call, place: str) -> None:
    """The test neither passes nor fails, and the handler of the test runner is back."""
    lay_out(Path())
    press_in(place, monkeypatch)

    with pytest.raises(KeyboardInterrupt):
        call()

    assert signal.getsignal(signal.SIGINT) is signal.default_int_handler
