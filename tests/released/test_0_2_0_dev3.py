"""What was written for 0.2.0.dev3 still works, as far as it was new in that release."""

from __future__ import annotations

import shutil
from contextlib import chdir
from pathlib import Path

import pytest
from released.answers import pods_of_services, read_json, rows, services, values
from released.as_a_user import (
    SCRIPTS,
    check,
    clusterproof,
    commit,
    drill,
    in_a_new_process,
    missing_among_the_stored_flags,
    needs,
    piped,
    python,
    read_yaml,
)
from released.pytest_runs import ALL_PLUGINS, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.2.0.dev3"
DECLARED = "repositories/declared"
CRASH = "--event container-crash"
CHANGE = f"{CRASH} --event change"
ANY = "--accept 'any<=for good'"
AWAY = "--event control-plane-away"
SMALL = "--workers 1 --fault stop-control-plane=0"


def rules(ran):
    return values(ran.data["warnings"], "rule")


def test_every_flag_is_still_there():
    """The help of each command lists the flags that it had."""
    assert missing_among_the_stored_flags() == {}


def test_the_plugin_of_kubectl_is_installed():
    """kubectl finds it by its name."""
    assert shutil.which("kubectl-clusterproof", path=SCRIPTS)


def test_a_drill_keeps_its_json():
    """One test runs all these drills, because each list needs an entry in only one of their files."""
    with chdir(DECLARED):
        production = drill("--json ../../1.json")
    node = drill("-f dumps/healthy.yaml --node n1 --json 2.json")
    later = f"{AWAY} --now 2026-08-01 --set deployment/cart.memory=2Gi"
    expired = drill(f"-f dumps/healthy.yaml -f dumps/certificate.yaml {later} --json 3.json")
    blocked = drill(f"-f manifests/blocked.yaml {CRASH} --twice all --explain web --json 4.json")
    moved = piped(
        "changes/old/cart.yaml", f"drill --cores 1 -f changes/moved/cart.yaml --from - {CHANGE} --json 5.json"
    )
    tiny = drill(
        f"-f manifests/tiny.yaml -f manifests/mistake.yaml {CRASH} {ANY} --accept 'cart: tiny-limit' --json 6.json"
    )

    assert [each.code for each in (production, node, expired, blocked, moved, tiny)] == [0, 1, 1, 1, 1, 0]
    assert {*services(production)} == {"cart", "apps/app-a", "apps/app-b", "jobs/queue"}
    assert rows([production.data["coverage"]], "environment guessed") == {("production", False)}
    assert "certificate-expired" in rules(expired)
    assert "blocked-dependency" in rules(blocked)
    assert services(blocked)["web"]["broken"]
    assert ("change", "Service/cart") in rows(read_json("5.json")["findings"], "name object")
    accepted = {(each["rule"], bool(each["accepted"])) for each in tiny.data["warnings"]}
    assert accepted >= {("tiny-limit", True), ("missing-backend", False)}
    assert python("json_keys.py drill 1.json 2.json 3.json 4.json 5.json 6.json") == 0


def test_an_environment_adds_to_the_shared_keys():
    """It may also have the keys of a check."""
    ran = drill(f"-f {DECLARED} --environment staging --json a.json")

    assert ran.code == 0
    assert {*services(ran)} >= {"cart", "beta", "sessions", "preview-1"}
    assert "debug" not in services(ran)
    assert any(each["certain"] for each in ran.data["dependencies"])
    assert check(f"{DECLARED} --environment checked").code == 0


@needs("helm")
def test_a_chart_keeps_its_keys():
    """They are `values`, `set`, `release` and `namespace`."""
    ran = drill(f"{DECLARED} --environment charts --json a.json")

    assert (ran.code, pods_of_services(ran)["web"], pods_of_services(ran)["shop/second"]) == (0, 3, 2)


def test_a_command_runs_only_with_consent():
    """What it prints is then read."""
    assert drill(f"-f {DECLARED} --environment commands").code == 3
    assert not Path(DECLARED, "ran").exists()

    ran = drill(f"-f {DECLARED} --environment commands --run-commands --json a.json")

    assert ran.code == 0
    assert "tools/printed" in services(ran)


def test_no_source_from_elsewhere_is_read():
    """A remote chart needs `--fetch`, and no path may leave the repository."""
    Path("outside/.git").mkdir(parents=True)
    Path("outside/clusterproof.yaml").write_bytes(b"sources: [../manifests/single.yaml]")

    assert drill(f"-f {DECLARED} --environment remote").code == 3
    assert drill(f"-f outside {CRASH} {ANY}").code in (2, 3)


def test_pytest_collects_the_settings_of_a_repository():
    """The plugin keeps its options."""
    options = "--clusterproof-environment commands --clusterproof-run-commands --clusterproof-fetch"

    assert {*outcomes_of(f"{DECLARED}/clusterproof.yaml {options}", ALL_PLUGINS).values()} == {"passed"}


def test_init_writes_its_files():
    """With `--print`, it writes none."""
    settings = Path("repositories/guessed/clusterproof.yaml")

    printed = clusterproof("init repositories/guessed --print --environment staging")

    assert (printed.code, "envs/staging" in printed.out, settings.exists()) == (0, True, False)
    assert clusterproof("init repositories/guessed --workflow").code == 0
    assert b"envs/prod" in settings.read_bytes()
    assert Path("repositories/guessed/.github/workflows/clusterproof.yml").read_bytes()


def test_the_file_that_init_wrote_opens():
    """Its sources replace the guess."""
    shutil.copytree("repositories/guessed", "repositories/written", dirs_exist_ok=True)

    ran = drill(f"-f repositories/written {CRASH} --json a.json")

    assert (ran.code, [*services(ran)], ran.data["coverage"]["guessed"]) == (1, ["cart"], False)


def test_a_change_keeps_its_json():
    """One change is harmless, and the API server refuses the other one."""
    harmless = drill(f"-f changes/new --from changes/old {CHANGE} --json 1.json --comment a.md")
    refused = drill(f"-f changes/selector --from changes/old {CHANGE} --json 2.json")

    changed = [harmless.data["change"][key] for key in ("added", "updated", "deleted")]
    assert (harmless.code, refused.code) == (0, 2)
    assert changed == [["ConfigMap/added"], ["Deployment/cart"], ["ConfigMap/unused"]]
    assert Path("a.md").read_bytes()
    assert "refused-update" in rules(refused)
    assert python("json_keys.py change 1.json 2.json") == 0


def test_a_change_can_begin_at_a_revision(monkeypatch):
    """Its rule can be accepted."""
    monkeypatch.chdir("changes/old")
    commit()
    Path("settings.yaml").unlink()

    ran = drill(f"-f . --from HEAD {CHANGE} --accept cart:lost-name --json ../a.json")

    assert ran.code == 0
    assert "lost-name" in rules(ran)


@pytest.mark.parametrize(
    "words",
    [
        f"-f manifests/single.yaml --from dumps/healthy.yaml {CHANGE}",
        "-f dumps/healthy.yaml --zone z2",
        f"-f dumps/crashing.yaml -f dumps/certificate.yaml {AWAY} --healthy --now 2026-01-31",
    ],
)
def test_a_harmless_question_about_a_dump_passes(words):
    """The outage is old, the only pod is in another zone, and the certificate is still valid."""
    assert drill(words).code == 0


def test_a_service_that_is_down_now_fails():
    """Its rule keeps its name."""
    ran = drill(f"-f dumps/crashing.yaml {AWAY} --json a.json")

    assert ran.code == 1
    assert "down-now" in rules(ran)


def test_the_new_keys_of_kinds_count():
    """So does the annotation `clusterproof/quorum-group`."""
    ran = drill(
        f"-f manifests/quorum.yaml -f kinds/objects.yaml --kinds kinds/kinds.yaml {CRASH} --strict --json a.json"
    )

    assert (ran.code, pods_of_services(ran)) == (0, {"caches/sessions": 3, "votes": 3})
    assert "idle-annotation" not in rules(ran)


@pytest.mark.parametrize(
    ("name", "words", "code"),
    [
        ("drill", f"-f manifests/single.yaml -f manifests/mistake.yaml {CRASH}", 0),
        ("drill", f"-f manifests/tiny.yaml -f manifests/mistake.yaml {CRASH}", 1),
        ("from", f"-f manifests/single.yaml {CRASH}", 0),
        ("dump", f"-f dumps/crashing.yaml {CRASH}", 0),
        ("node", "-f dumps/healthy.yaml --node n1", 0),
    ],
)
def test_a_stored_baseline_knows_only_its_findings(name, words, code):
    """The file baselines/written has the commands that wrote them."""
    assert drill(f"{words} --baseline baselines/{name}.json").code == code


def test_a_check_tries_its_fixes():
    """The JSON has the trial, and a stored trace with one replays."""
    ran = check(
        f"-f manifests/single.yaml {SMALL} --property service-available --try-fixes on --json a.json --comment a.md"
    )

    assert ran.code == 1
    assert python("json_keys.py check a.json") == 0
    assert Path("a.md").read_bytes()
    assert clusterproof("replay traces/trial.json").code == 0


def test_the_faults_of_memory_keep_their_names():
    """The replicas converge after them."""
    faults = "--fault crash-container=0 --fault exhaust-memory=1 --fault exceed-memory-limit=1"
    question = "--property replicas-converge --try-fixes off --set deployment/cart.memory=2Gi"

    assert check(f"-f manifests/limited.yaml {SMALL} {faults} {question}").code == 0


@pytest.mark.parametrize(
    ("words", "code"),
    [
        ("sketch.py:stays", 0),
        ("sketch.py:programs", 0),
        ("sketch.py:anything --property outside-calls-arrive", 1),
        ("scenario.py:system", 0),
    ],
)
def test_an_operator_keeps_its_verdict(words, code):
    """The last one has a list of files, and a daemon of kopf."""
    assert in_a_new_process(f"check --cores 1 programs/operator/{words}") == code


def test_the_new_names_take_their_arguments():
    """The program calls each of them."""
    assert python("programs/names.py") == 0


def test_the_action_keeps_its_defaults(checkout):
    """It also has the output `comment`."""
    action = read_yaml(checkout.root / "action.yml")

    defaults = [str(action["inputs"][name]["default"]).lower() for name in ("args", "compare", "run-commands")]
    assert defaults == ["auto", "false", "false"]
    assert "comment" in action["outputs"]
