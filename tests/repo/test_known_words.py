"""No guess can be masked away: each word in the patterns of a guess stays readable in a stored file."""

import ast
import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from re import _constants as operations
from re import _parser as parser

import pytest

from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK
from clusterproof.models.kubernetes.manifests.masking.known_words import OPTIONS_WITH_VALUES
from clusterproof.models.kubernetes.manifests.masking.texts import WORD, TextMask

ROOT = Path(__file__).parents[2]
READS_FREE_TEXTS = re.compile(r"\.command_line\b|\.environment\.|settings_of\(|\bConfigurations?\b|\"args\"|\.called\(")
GET_THEM_AS_ARGUMENTS = (
    "checker/k8s/cluster/facts/dependencies/destinations.py",
    "checker/k8s/cluster/facts/dependencies/hosts.py",
    "checker/k8s/cluster/facts/dependencies/modelled.py",
    "models/kubernetes/manifests/endless_commands.py",
    "models/kubernetes/manifests/probes.py",
)
ABOUT_NAMES = {
    "containers.py": {"_DATA_STORE"},
    "lost_names.py": {"_NO_REFERENCE"},
    "operators.py": {"_KINDS_OF_RULES", "_KINDS_WITHOUT_PODS"},
    "node_groups.py": {"_WORKLOAD", "_CANNOT_GROW", "members_of", "_reported_groups"},
    "other_programs.py": {"other_programs"},
    "programs.py": {"_LOAD_GENERATORS", "_WEB_SERVERS", "_HELPERS"},
    "quorums.py": {"_ALWAYS", "_USUALLY", "_NO_VOTE"},
}
"""The patterns, and the functions with patterns, that read only names, images and other texts that stay whole."""
INSIDE_KEPT_WORDS = {"SERVICE_HOST", "cli", "cockroach", "etcd", "maria", "pg", "sql"}
"""Patterns look for these in the variable of a Service, in the name of a client, or in an image."""


def guessing_files() -> list[str]:
    """Return the files that read variables, commands or mounted files."""
    files = (each for folder in ("checker/k8s", "models/kubernetes") for each in (ROOT / folder).rglob("*.py"))
    reading = (each for each in files if READS_FREE_TEXTS.search(each.read_text(encoding="utf-8")))
    found = {each.relative_to(ROOT).as_posix() for each in reading if each.parent.name != "masking"}
    return sorted(found.union(GET_THEM_AS_ARGUMENTS))


def patterns_in(file: str) -> Iterator[re.Pattern[str]]:
    """Yield the patterns that a file has as constants, and those that its functions write out."""
    skipped = ABOUT_NAMES.get(Path(file).name, ())
    module = import_module(f"clusterproof.{file.removesuffix('.py').replace('/', '.')}")
    yield from (each for name, each in vars(module).items() if isinstance(each, re.Pattern) and name not in skipped)
    for function in ast.walk(ast.parse((ROOT / file).read_text(encoding="utf-8"))):
        if isinstance(function, ast.FunctionDef) and function.name not in skipped:
            calls = (e for e in ast.walk(function) if isinstance(e, ast.Call) and ast.unparse(e.func).startswith("re."))
            texts = (first for each in calls for first in each.args[:1])
            yield from (re.compile(each.value) for each in texts if isinstance(each, ast.Constant))


def spellings(parsed) -> set[str]:
    """Return the texts that a parsed pattern spells out, with a space for each part that is open."""
    finished, growing = set(), {""}
    for operation, argument in parsed:
        texts = {each + ending for each in growing for ending in endings_of(operation, argument)}
        finished |= {each.rpartition(" ")[0] for each in texts}
        growing = {f" {each.rpartition(' ')[2]}" if " " in each else each for each in texts}  # so that they stay few
    return growing | {f"{each} " for each in finished if each.strip()}


def endings_of(operation, argument) -> set[str]:
    """Return the spellings of one part of a pattern."""
    match operation, argument:
        case operations.LITERAL, code:
            return {chr(code)}
        case operations.ANY, _:
            return {"-"}
        case operations.IN, [(operations.LITERAL, code), *_] if len(argument) < 3:
            return {chr(code)}
        case operations.BRANCH, (_, branches):
            return {each for branch in branches for each in spellings(branch)}
        case operations.SUBPATTERN, (*_, inner):
            return spellings(inner)
        case operations.MAX_REPEAT, (0, 1, inner):
            return {"", *spellings(inner)}
        case (operations.MAX_REPEAT | operations.MIN_REPEAT | operations.ASSERT | operations.ASSERT_NOT, (*_, inner)):
            return {f" {each} " for each in spellings(inner)}
    return {" "}


def lost_words(pattern: re.Pattern[str]) -> set[str]:
    """Return the words of a pattern that a mask would replace, apart from short options."""
    mask = TextMask(lambda _: "masked1", ())
    texts = spellings(parser.parse(pattern.pattern, pattern.flags))
    words = {word.strip("-_") for text in texts for word in WORD.findall(re.sub(r"(?<!\w)-\w{1,2}\b", " ", text))}
    return {each for each in words if len(each) > 1 and NUMBERED_MASK.search(mask.of_setting("", each))}


@pytest.mark.slow
def test_the_mask_keeps_the_words_of_all_guesses() -> None:
    """If this fails for a new guess, add its words to known_words.py."""
    patterns = [(file, each) for file in guessing_files() for each in patterns_in(file)]
    lost = {(file, word) for file, each in patterns if each not in OPTIONS_WITH_VALUES for word in lost_words(each)}

    assert not {(file, word) for file, word in lost if word not in INSIDE_KEPT_WORDS}


def test_a_new_word_is_noticed() -> None:
    """That also holds in a branch, and in an ending that may be missing."""
    assert lost_words(re.compile(r"\b(?:curl|hazel(?:cast)?)\s+-h (\S+) until")) == {"hazel", "hazelcast"}
