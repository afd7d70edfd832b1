"""The names, flags, settings, codes and keys that the manual of a release lists are still there.

The lists in `interface/` were generated from that release. After 0.11.0, they have only what a release has added.
"""

import inspect
import json
import re
from functools import reduce

import pytest
from released.answers import paths_in
from released.as_a_user import clusterproof, missing_flags, read_yaml
from released.stored import FOLDER, WITH_PROGRAMS, lines_of
from support.harness.effort import skip_unless_full

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

UPGRADE_STEPS = {"0.11.0-overlaps": "--set kubernetes_version=1.35"}
"""What the changelog adds to a command of the lists of JSON keys."""
ONLY_IF_FULL = {"0.11.0-capacity", "0.11.0-fixes", "0.11.0-overlaps"}
"""The commands of those lists that take the longest."""


def releases_with(name):
    """Return the releases that have added to a list."""
    return [each for each in WITH_PROGRAMS if (FOLDER / each / f"interface/{name}.txt").exists()]


def listed(release, name):
    """Return the further words of each line of a list, by its first word."""
    return {first: rest for first, *rest in map(str.split, lines_of(f"{release}/interface/{name}.txt"))}


def find(name):
    """Import a name such as `clusterproof:Timer.due`."""
    module, path = name.split(":")
    return reduce(getattr, path.split("."), __import__(module, fromlist=path.split(".")[:1]))


def assert_takes(name, words):
    """Assert that a function takes these parameters in their order, and needs only those without a default."""
    signature = inspect.signature(find(name))
    parameters = [each for each in signature.parameters.values() if each.name != "self"]
    signature = signature.replace(parameters=parameters)
    positional, keywords = words[: words.index("*")], words[words.index("*") + 1 :]
    signature.bind(*positional, **{each.rstrip("="): None for each in keywords})
    signature.bind(
        *(each for each in positional if not each.endswith("=")),
        **{each: None for each in keywords if not each.endswith("=")},
    )
    for old, new in zip(positional, parameters, strict=False):
        assert old.startswith("/") or (old.rstrip("="), new.POSITIONAL_OR_KEYWORD) == (new.name, new.kind), old


@pytest.mark.parametrize("release", releases_with("names"))
def test_each_name_takes_its_parameters(release):
    """That holds for functions, classes and their methods."""
    failures = {}
    for name, words in listed(release, "names").items():
        try:
            find(name)
            if words:
                assert_takes(name, words)
        except (AssertionError, AttributeError, ImportError, TypeError) as error:
            failures[name] = error

    assert failures == {}


@pytest.mark.parametrize("release", releases_with("flags"))
def test_each_command_lists_its_flags(release):
    """The help of a command has an entry for each."""
    missing = {command: missing_flags(command, *flags) for command, flags in listed(release, "flags").items()}

    assert {command: flags for command, flags in missing.items() if flags} == {}


@pytest.mark.parametrize("release", releases_with("choices"))
def test_each_flag_takes_its_choices(release):
    """The options before `--help` are parsed, and nothing runs."""
    for line in lines_of(f"{release}/interface/choices.txt"):
        command, flag, *choices = line.split()
        words = f"{command} {flag} {{}} --help"

        assert [each for each in choices if clusterproof(words.format(each)).code] == [], line
        assert clusterproof(words.format("no-such-choice")).code == 2, line


@pytest.mark.parametrize("release", releases_with("listed"))
def test_each_fault_property_action_and_setting_is_listed(release):
    """`clusterproof list` begins a line with each."""
    known = re.findall(r"^  (\S+)", clusterproof("list").out, re.MULTILINE)

    assert {name for names in listed(release, "listed").values() for name in names} - {*known} == set()


@pytest.mark.parametrize("release", releases_with("check-keys"))
def test_the_schema_has_each_key_of_check_files(release):
    """That includes the keys of a drill and of a source."""
    top = json.loads(clusterproof("schema").out)["properties"]
    of_sources = re.findall(r"properties\.(\w+)$", "\n".join(paths_in(top["sources"])), re.MULTILINE)
    known = {"top": top, "drill": top["drill"]["properties"], "source": of_sources}

    for place, keys in listed(release, "check-keys").items():
        assert {*keys} - {*known[place]} == set()


@pytest.mark.parametrize("release", releases_with("codes"))
def test_each_code_can_be_explained(release):
    """They are the codes of diagnostics, caveats and conclusions."""
    assert clusterproof(" --explain ".join(["prove", *listed(release, "codes")])).code == 0


@pytest.mark.parametrize("release", releases_with("action"))
def test_the_action_and_the_hooks_keep_their_names(release, checkout):
    """No input of the action is required, and those that decide what runs keep their defaults."""
    action, names = read_yaml(checkout.root / "action.yml"), listed(release, "action")
    defaults = {f"{name}={each.get('default')}" for name, each in action["inputs"].items()}

    assert {*names["inputs"]} <= {*action["inputs"]}
    assert {*names["defaults"]} <= defaults
    assert not any(each.get("required") for each in action["inputs"].values())
    assert {*names["outputs"]} <= {*action["outputs"]}
    assert {*names["hooks"]} <= {each["id"] for each in read_yaml(checkout.root / ".pre-commit-hooks.yaml")}


def commands_with_keys():
    """Yield each command of the lists of JSON keys, with its exit code and the paths of its keys."""
    for release in releases_with("json-keys"):
        for part in "\n".join(lines_of(f"{release}/interface/json-keys.txt")).split("\n\n"):
            name, command, *paths = part.splitlines()
            code, words = command.split(" ", 1)
            label = f"{release}-{name}"
            words = f"{words} {UPGRADE_STEPS.get(label, '')}"
            marks = [skip_unless_full()] if label in ONLY_IF_FULL else []
            yield pytest.param(release, words, int(code), " ".join(paths).split(), id=label, marks=marks)


@pytest.mark.parametrize(("release", "words", "code", "paths"), [*commands_with_keys()])
def test_the_json_keeps_its_keys(release, words, code, paths, enter):
    """The command also keeps its exit code."""
    enter(release)

    ran = clusterproof(f"{words} --json a.json")

    assert (ran.code, {*paths} - {*paths_in(ran.data)}) == (code, set())
