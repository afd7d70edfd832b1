"""`clusterproof comment` after a check and a drill of one change: what is news, and that each flaw appears once."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest
from attrs import evolve
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from support.kubernetes.builder import (
    Object,
    apart,
    app,
    as_text,
    budget,
    disk,
    mounts,
    ports,
    scaled_object,
    service,
    thing,
    workload,
)

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.drill.change.judging import since_version
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.checker.reports.conclusion.acceptance import Accepted
from clusterproof.checker.reports.conclusion.answers import Answer

pytestmark = pytest.mark.slow

Files = dict[str, str]
Commented = Callable[..., tuple[int, str]]

WEB = {"k8s/web.yaml": as_text(app())}
NEEDY = as_text(*(app(name, {"envFrom": [{"configMapRef": {"name": "settings"}}]}) for name in ("web", "cart")))
SETTINGS = as_text(thing("ConfigMap", "settings"))
WRONG_PORT = {"k8s/web.yaml": as_text(app(service={"ports": [{"port": 80, "targetPort": "https"}]}))}
BLOCKING = {"k8s/budget.yaml": as_text(budget(minAvailable="100%"))}
ENVIRONMENTS = {
    "clusterproof.yaml": "{sources: [k8s], environments: {staging: {sources: [a]}, production: {sources: [b]}}}",
    "a/settings.yaml": SETTINGS,
    "b/settings.yaml": SETTINGS,
}


def release(version: str) -> Files:
    """Return the release of a remote chart."""
    source = thing("HelmRepository", "charts", "source.toolkit.fluxcd.io/v1", spec={"url": "http://127.0.0.1:1"})
    chart = {"chart": "db", "version": version, "sourceRef": {"kind": "HelmRepository", "name": "charts"}}
    return {
        "k8s/db.yaml": as_text(
            source, thing("HelmRelease", "db", "helm.toolkit.fluxcd.io/v2", spec={"chart": {"spec": chart}})
        )
    }


@pytest.fixture
def commented(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Commented:
    """A function that runs the commands of the workflow on two versions, and returns the exit code and the comment."""

    def run(old: Files, new: Files, *for_check: str) -> tuple[int, str]:
        for folder, files in (("old", old), ("new", new)):
            for name, text in {"clusterproof.yaml": "sources: [k8s]", **files}.items():
                (tmp_path / folder / name).parent.mkdir(parents=True, exist_ok=True)
                (tmp_path / folder / name).write_text(text)
        monkeypatch.chdir(tmp_path / "new")
        shared = ["-f", ".", "--from", "../old", "--cores=1"]
        run_command("drill", *shared, "--fail-on=breakage", "--news=../drill.json")
        run_command("check", *shared, "--event=all", "--try-fixes=off", "--news=../check.json", *for_check)
        ran = run_command("comment", "--check=../check.json", "--drill=../drill.json")
        return ran.code, ran.out.replace("&#91;", "[")

    return run


@pytest.mark.parametrize(
    ("old", "new", "tag"),
    [
        (WEB, WEB | BLOCKING, "error[eviction-refused]"),
        *only_if_full(
            (WEB, {"k8s/web.yaml": as_text(app(service={"selector": {"app": "wbe"}}))}, "error[wrong-selector]")
        ),
        ({"k8s/web.yaml": NEEDY, "k8s/settings.yaml": SETTINGS}, {"k8s/web.yaml": NEEDY}, "error[lost-name]"),
        *only_if_full(
            (WEB, WRONG_PORT, "error[never-answers]"),
            (WEB, WEB | {"k8s/cart.yaml": as_text(app("cart", replicas=-2))}, "error[refused]"),
        ),
        (WEB, {"k8s/web.yaml": as_text(app(pod=apart(key="kubernetes.io/os")))}, "error[unschedulable]"),
        *only_if_full(
            (
                WEB,
                {"k8s/web.yaml": as_text(app(pod=apart(key="kubernetes.io/os"), replicas=3))},
                "error[missing-replicas]",
            )
        ),
    ],
)
def test_a_flaw_of_both_commands_appears_once(commented: Commented, old: Files, new: Files, tag: str) -> None:
    """What the check and the drill both find is one error, even if one of them only warns."""
    code, text = commented(old, new)

    assert (code, text.count("error["), text.count(tag.removeprefix("error"))) == (1, 1, 1)
    assert text.startswith("**clusterproof: 1 new error")
    assert tag in text


FRONT = service("front", {"app": "web"})


@pytest.mark.parametrize(
    ("objects", "tag"),
    [
        ([workload("web", ports(80)), service("front", {"app": "wbe"})], "error[wrong-selector]"),
        *only_if_full(([FRONT], "error[wrong-selector]")),
        (
            [workload("web", {**ports(81), "readinessProbe": {"tcpSocket": {"port": 81}}}), FRONT],
            "warning[never-answers]",
        ),
        *only_if_full(
            (
                [workload("web", ports(80), replicas=1), FRONT, scaled_object(maxReplicaCount=2)],
                "warning[reset-replicas]",
            )
        ),
    ],
)
def test_a_mistake_is_the_only_news(commented: Commented, objects: list[Object], tag: str) -> None:
    """It stands for all that the drill says about the same flaw, also under other codes."""
    _, text = commented({"k8s/a.yaml": as_text(workload("web", ports(80)), FRONT)}, {"k8s/a.yaml": as_text(*objects)})

    assert re.findall(r"(?:error|warning|question)\[[\w-]+]", text) == [tag]


def test_other_flaws_stay(commented: Commented) -> None:
    """A weakness that only the drill finds stands below the error of the check."""
    _, text = commented(WEB, WEB | BLOCKING | {"k8s/cart.yaml": as_text(app("cart", replicas=1))})

    assert text.index("error[eviction-refused]") < text.index("warning[single-replica]: cart")


@pytest.mark.parametrize(
    ("folder", "says"), [*only_if_full(("k8s", ["(in staging, production)"])), ("b", ["error", "(in production)"])]
)
def test_environments_are_named(commented: Commented, folder: str, says: list[str]) -> None:
    """A flaw appears once with all its environments."""
    old = WEB | ENVIRONMENTS
    _, text = commented(old, old | {f"{folder}/budget.yaml": BLOCKING["k8s/budget.yaml"]})

    assert text.count("[eviction-refused]") == 1
    assert [each for each in says if each not in text] == []


def test_an_environment_without_a_check_is_named(commented: Commented) -> None:
    """The comment names an environment until it has the news of its check."""
    assert "production" not in commented(WEB | ENVIRONMENTS, WEB | ENVIRONMENTS)[1]
    code, text = commented(WEB | ENVIRONMENTS, WEB | ENVIRONMENTS, "--environment=staging")
    assert (code, "production" in text) == (0, True)

    run_command("check", "--environment=production", "--event=all", "--from=../old", "--news=../second.json")
    ran = run_command("comment", "--check=../check.json", "--check=../second.json")
    assert (ran.code, "production" in ran.out, "staging" in ran.out) == (0, False, False)


def test_environments_with_own_namespaces_share_a_flaw(commented: Commented) -> None:
    """One line to edit is one error, although the object has another name in each environment."""
    environments = ", ".join(f"{each}: {{sources: [{{path: k8s, namespace: {each}}}]}}" for each in ("eu", "us"))
    check_file = {"clusterproof.yaml": f"environments: {{{environments}}}"}
    _, text = commented(WEB | check_file, WRONG_PORT | check_file)

    assert (text.count("[never-answers]"), "(in eu, us)" in text) == (1, True)


def test_a_broken_selector_brings_no_old_warning_back(commented: Commented) -> None:
    """The workload loses its Service, and keeps its image."""
    old, new = (app("web", {"image": "web"}, service={"selector": {"app": each}}) for each in ("web", "wbe"))
    _, text = commented({"k8s/web.yaml": as_text(old)}, {"k8s/web.yaml": as_text(new)})

    assert [each in text for each in ("wrong-selector", "moving-tag", "pull-always")] == [True, False, False]


@pytest.mark.parametrize("was_excluded", [True, False])
def test_an_excluded_file_is_no_news(commented: Commented, *, was_excluded: bool) -> None:
    """Neither a change of an excluded file nor the exclusion of an unchanged one is a reason to post."""
    check_file = {"clusterproof.yaml": "{sources: [k8s], exclude: [k8s/debug.yaml]}"}
    debug = {"k8s/debug.yaml": as_text(app("debug"))}
    old = check_file | {"k8s/debug.yaml": SETTINGS} if was_excluded else debug

    assert commented(WEB | old, WEB | check_file | debug) == (0, "**clusterproof: no new finding.**\n")


def test_a_new_image_is_no_news(commented: Commented) -> None:
    """Old findings and an unread part that the change does not touch are no reason to post."""

    def version(image: str) -> Files:
        web = app("web", {"image": image}, replicas=1, pod=mounts("data"), strategy={"type": "Recreate"})
        return {"k8s/web.yaml": as_text(web, disk())} | BLOCKING | release("1.0.0")

    assert commented(version("web:1"), version("web:2")) == (0, "**clusterproof: no new finding.**\n")


@pytest.mark.parametrize(
    ("changed", "says"),
    [(release("1.1.0"), "HelmRelease db"), ({"elsewhere/web.yaml": SETTINGS}, "elsewhere/web.yaml")],
)
def test_a_change_of_an_unread_part_is_news(commented: Commented, changed: Files, says: str) -> None:
    """The comment names a changed release of a remote chart, and a manifest outside all sources."""
    old = WEB | release("1.0.0")
    code, text = commented(old, old | changed)

    assert (code, says in text, "no new finding" in text) == (1, True, False)


@pytest.mark.parametrize(
    ("check_file", "why"),
    [
        ("sources: [k8s/web.yaml]", "nothing that was read deploys it"),
        ("{sources: [k8s], exclude: [./k8s/b*]}", "the check file excludes it"),
    ],
)
def test_a_changed_file_that_is_no_longer_read_is_news(commented: Commented, check_file: str, why: str) -> None:
    """A change does not hide a flaw by taking its file out of the sources."""
    old = WEB | {"k8s/budget.yaml": as_text(budget(maxUnavailable=1))}
    code, text = commented(old, old | BLOCKING | {"clusterproof.yaml": check_file})

    assert (code, f"Changed, but not read: k8s/budget.yaml ({why})" in text) == (1, True)


@pytest.mark.parametrize("check_file", ["sources: [k8s]", "{sources: [k8s], undetermined: allow}"])
def test_an_undecided_cell_is_news(commented: Commented, tmp_path: Path, check_file: str) -> None:
    """No comment denies findings while a cell is UNDETERMINED, even if the run passes."""
    new = {"k8s/web.yaml": as_text(app(replicas=3)), "clusterproof.yaml": check_file}
    code, text = commented(WEB, new, "--bound=states=1", "--comment=../own.md")

    assert (code, "[no-answer]" in text, "Deployment/web" in text) == (1, True, True)
    assert "no-answer]" in (tmp_path / "own.md").read_text()


def test_an_open_cell_of_a_passing_drill_is_news(commented: Commented, monkeypatch: pytest.MonkeyPatch) -> None:
    """A fault without an answer fails no drill with `--fail-on breakage`, but the comment names it."""

    def with_open_cell(new: DrillResult, old: DrillResult, accepted: list[Accepted]) -> list[Answer]:
        answers = since_version(new, old, accepted)
        return [evolve(each, state="no answer") if each.name == "worker-lost" else each for each in answers]

    monkeypatch.setattr("clusterproof.checker.k8s.drill.change.run.since_version", with_open_cell)
    code, text = commented(WEB, {"k8s/web.yaml": as_text(app("web", {"image": "web:2"}))})

    assert (code, "1 answer is missing, such as worker-lost" in text) == (1, True)


def test_a_simulated_cell_is_no_news(commented: Commented, monkeypatch: pytest.MonkeyPatch) -> None:
    """A search that is left to its simulations is no reason to post, but the comment counts its cell."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 10)
    new = {"k8s/web.yaml": as_text(app(replicas=4)), "clusterproof.yaml": "{sources: [k8s], large_searches: simulate}"}
    code, text = commented({"k8s/web.yaml": as_text(app(replicas=3))}, new)

    assert (code, "only simulated, which is no proof" in text) == (0, True)


@pytest.mark.parametrize(("routes", "code"), [(False, 0), (True, 1)])
def test_the_last_workload_may_go(commented: Commented, tmp_path: Path, routes: bool, code: int) -> None:
    """A change that removes the last workload passes the check, unless something still needs its Service."""
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    ingress = thing("Ingress", "shop", "networking.k8s.io/v1", spec={"defaultBackend": backend})
    rest = {"k8s/rest.yaml": as_text(ingress) if routes else SETTINGS}

    assert commented(WEB | rest, rest)[0] == code
    assert main(["check", "-f", ".", "--event=all", "--from=../old"]) == code
    assert main(["check", "-f", ".", "--event=all", f"--from={tmp_path / 'new'}"]) == 2


@pytest.mark.parametrize(
    ("successor", "code"), [(thing("Service", "web", "serving.knative.dev/v1"), 2), (thing("ConfigMap", "web"), 0)]
)
def test_a_workload_that_moves_to_an_operator_is_not_removed(tmp_path: Path, successor: Object, code: int) -> None:
    """Its pods still run and nothing checks them, so the check fails as it does without --from."""
    old, new = tmp_path / "old.yaml", tmp_path / "new.yaml"
    old.write_text(as_text(app()))
    new.write_text(as_text(successor))

    assert main(["check", "-f", str(new), "--event=all", f"--from={old}"]) == code


def test_a_budget_that_was_missing_before_is_no_news(commented: Commented) -> None:
    """A second replica gets no comment for the budget that is still missing, but the removal of a budget does."""
    two = {"k8s/web.yaml": as_text(app(replicas=2))}

    assert commented(WEB, two)[0] == 0
    assert "[drain-pace]" in commented(two | BLOCKING, two)[1]


def test_a_question_joins_the_finding_that_it_fears(commented: Commented) -> None:
    """The drill's question about a disk is a part of the check's error, which then says how to answer it."""
    _, text = commented(WEB, WEB | {"k8s/db.yaml": as_text(app("db", replicas=1, pod=mounts("data")), disk())})

    assert ("error[multi-attach]" in text, "[disk-kind]" in text, "storage_classes" in text) == (True, False, True)


def test_a_refused_input_is_named_once(commented: Commented) -> None:
    """The error that ends both commands is in the comment, and replaces the news of an earlier run."""
    assert commented(WEB, WEB)[0] == 0
    code, text = commented(WEB, WEB | {"clusterproof.yaml": "sorces: [k8s]"})

    assert (code, text.count("clusterproof.yaml:1: sorces"), "see its log" in text) == (1, 1, False)


@pytest.mark.parametrize(("error", "says"), [(RuntimeError, "has crashed"), (KeyboardInterrupt, "was interrupted")])
def test_earlier_news_do_not_answer_for_a_run_without_a_report(
    commented: Commented, monkeypatch: pytest.MonkeyPatch, error: type[BaseException], says: str
) -> None:
    """A crash and Ctrl-C replace the file of an earlier run, and the comment does not quote the exception."""

    def fail(_: object) -> int:
        raise error("hunter2")

    assert commented(WEB, WEB)[0] == 0
    monkeypatch.setattr("clusterproof.checker.cli.commands.check.run", fail)
    code, text = commented(WEB, WEB)

    assert (code, f"The check {says}" in text, "hunter2" in text) == (1, True, False)


def test_a_failure_replaces_no_other_file(tmp_path: Path) -> None:
    """A command that ends before it knows its inputs writes no news over one of them."""
    file = tmp_path / "clusterproof.yaml"
    file.write_text("sorces: [k8s]")

    assert main(["drill", "-f", str(tmp_path), f"--from={tmp_path}", f"--news={file}"]) == 2
    assert file.read_text() == "sorces: [k8s]"


def test_users_text_stays_text(commented: Commented) -> None:
    """The name of a file brings no link, mention or HTML into the comment."""
    _, text = commented(WEB, WEB | {"x/<img> @all [a](b)\n# c.yaml": SETTINGS})

    assert "c.yaml" in text
    assert [each for each in ("<img", "@all", "\n#") if each in text.replace("`@all`", "")] == []


@pytest.mark.parametrize(
    ("words", "says"),
    [
        (["comment"], "write --check FILE, --drill FILE"),
        (["comment", "--check=other.json"], "other.json: this is no file of --news"),
        (["drill", "-f", "web.yaml", "--news=news.json"], "--news needs an earlier version"),
    ],
)
def test_wrong_input_is_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], words: list[str], says: str
) -> None:
    """Missing options and the file of another option give exit code 2, and say what to write."""
    monkeypatch.chdir(tmp_path)
    Path("web.yaml").write_text(as_text(app()))
    Path("other.json").write_text('{"exit_code": 0}')

    assert main(words) == 2
    assert says in capsys.readouterr().err


@pytest.mark.parametrize(("replicas", "bound", "code"), [(-1, "states=100000", 2), (2, "states=1", 3)])
def test_a_whole_check_without_an_answer_says_so(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], replicas: int, bound: str, code: int
) -> None:
    """Without --from, too, the comment does not deny findings if an object is refused or a search is cut short."""
    (tmp_path / "shop.yaml").write_text(as_text(app(), app("cart", replicas=replicas)))
    words = ["check", "-f", str(tmp_path / "shop.yaml"), "--event=rollout", "--cores=1", f"--bound={bound}"]

    assert main([*words, "--comment=-"]) == code
    assert capsys.readouterr().out.startswith("**clusterproof check: NO ANSWER")
