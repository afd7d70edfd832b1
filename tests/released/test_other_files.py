"""The stored files of kinds, logs, saved dumps, news and example databases open whole."""

from pathlib import Path

import pytest
from released.answers import pods_of_services, read_json
from released.as_a_user import clusterproof, drill
from released.stored import kinds, stored

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

OBJECTS = "-f kinds/objects.yaml"
PODS = {
    "0.2.0.dev2/kinds/kinds.yaml": (
        f"{OBJECTS} --nodes manifests/nodes.yaml",
        {"sessions": 3, "sessions-east": 2, "login-mine": 1},
    ),
    "0.2.0.dev3/kinds/kinds.yaml": (f"{OBJECTS} -f manifests/quorum.yaml", {"caches/sessions": 3, "votes": 3}),
    "0.2.0.dev3/repositories/declared/kinds.yaml": ("-f repositories/declared/k8s/staging/cache.yaml", {"sessions": 1}),
    "0.2.0/kinds/kinds.yaml": (OBJECTS, {"sessions": 1}),
    "0.3.0/kinds/kinds.yaml": (OBJECTS, {"awake": 1}),
}
"""For each file of kinds, the options for its objects, and the number of pods that each Service then has."""

LOGS = {
    "0.2.0.dev2/logs/every-key.jsonl": ("system", "--hidden expire --order time", 0),
    "0.2.0.dev2/logs/processes.jsonl": ("refuted", "--order process", 1),
    "0.2.0.dev2/logs/service.log": ("system", "--parse programs/logs.py:event --hidden expire", 1),
    "0.2.0.dev2/logs/two-locks.jsonl": ("system", "--split-by lock", 0),
}
"""For each log, its system in programs/lock.py, the options, and the exit code."""

DRAINS = {
    "0.3.0/dumps/saved.json": {"n1": 0, "n2": 1, "n3": 1, "n4": 3},
    "0.3.0/dumps/without-budgets.json": {"n3": 3},
    "0.4.0/dumps/saved.json": {"n1": 0, "n1 --fail-on waits": 3, "n5 --fail-on waits": 0},
    "0.4.0/dumps/without-budgets.json": {"n3": 3},
    "0.11.0/dumps/masked.json": {"n1": 1, "n2": 0},
}
"""For each dump that `--save-dump` wrote, the exit codes of some drains.

In 0.3.0, n1 has one of the two pods of web, n2 the only pod of cart, n3 a pod whose budget allows no eviction, and n4
a pod with a finalizer. In 0.4.0, both pods of web are on n1, their budget lets one go at a time, and n5 is empty.
Both are of a real API server. In 0.11.0, a stub of kubectl has listed one pod on n1, with credentials in its variables.
"""


def test_each_stored_file_has_a_kind():
    """The tests find their files by kind, so they would miss any other file."""
    assert [name for name, kind in kinds().items() if kind is None] == []


@pytest.mark.parametrize("name", stored("file of kinds", PODS))
def test_a_file_of_kinds_makes_the_same_pods(name, enter):
    """Together, the files have every key and every form of expression."""
    objects, pods = PODS[name]

    ran = drill(f"{objects} --kinds {enter(name)} --event container-crash --json a.json")

    assert ran.code in (0, 1)
    assert pods_of_services(ran) == pods


@pytest.mark.parametrize("name", stored("log", LOGS))
def test_a_log_keeps_its_answer(name, enter):
    """Together, the logs have every key of a line."""
    system, options, code = LOGS[name]

    assert clusterproof(f"validate programs/lock.py:{system} {enter(name)} {options}").code == code


@pytest.mark.parametrize("name", stored("saved dump", DRAINS))
def test_a_saved_dump_keeps_its_answers(name, enter):
    """It also knows what could not be listed."""
    file = enter(name)

    assert {words: drill(f"-f {file} --drain {words}").code for words in DRAINS[name]} == DRAINS[name]


@pytest.mark.parametrize("name", stored("news"))
def test_the_comment_has_all_stored_news(name, enter):
    """It names the code of each item, and exits with 1 if there is one."""
    file = enter(name)
    codes = {each["diagnostic"]["code"] for each in read_json(file)["news"]["items"]}

    ran = clusterproof(f"comment {'--drill' if 'drill' in file else '--check'} {file}")

    assert ran.code == (1 if codes else 0)
    assert {each for each in codes if each not in ran.out} == set()


@pytest.mark.parametrize("release", sorted({"0.10.0", *(each.partition("/")[0] for each in stored("example"))}))
def test_explore_tries_a_stored_example_first(release, enter):
    """One random step cannot find this flaw, so the counterexample comes from the database, which keeps it."""
    enter(release)
    entries = {each: each.read_bytes() for each in Path("database").rglob("*") if each.is_file()}
    words = "explore programs/purse.py:system --cores 1 --examples 1 --steps 1 --seed 2 --database"

    assert [clusterproof(f"{words} {each}").code for each in ("none", "database")] == [0, 1]
    assert {each: each.read_bytes() for each in entries} == entries
