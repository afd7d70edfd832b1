"""README, documentation and changelog: commands that run, links that work, and versions that agree."""

import importlib.metadata
import re
from pathlib import Path

import pytest
from support.harness.checkout import Checkout
from support.harness.commands import run_command

from clusterproof.checker.cli.help_texts import DESCRIPTION

FENCE = re.compile(r"^```sh (?P<mark>\w+)\n(?P<body>.*?)^```$", re.MULTILINE | re.DOTALL)
FENCED = re.compile(r"^```.*?^```$", re.MULTILINE | re.DOTALL)
INLINE_CODE = re.compile(r"`[^`\n]*`")
LINK = re.compile(r"\]\((?P<target>[^)\s]+)\)")
HEADING = re.compile(r"^#+ +(?P<title>.+)$", re.MULTILINE)
OWN_PAGE = re.compile(r"(?<![\w/.-])(?P<file>(?:docs|tests|benchmarks)/[\w/-]+\.(?:md|py))(?:#(?P<anchor>[\w-]+))?")
"""A page or a test of this project. The same words inside an address are somebody else's."""


def pages(checkout: Checkout) -> list[Path]:
    """Return every page of Markdown."""
    return [path for path in checkout.files() if path.suffix == ".md"]


def links(page: Path) -> list[tuple[Path, str]]:
    """Return the (file, anchor) of each relative link on a page."""
    targets = [match["target"] for match in LINK.finditer(INLINE_CODE.sub("", FENCED.sub("", page.read_text())))]
    relative = [target.partition("#") for target in targets if not re.match(r"[a-z]+:", target)]
    return [((page.parent / file).resolve() if file else page, anchor) for file, _, anchor in relative]


def anchors(page: Path) -> set[str]:
    """Return the anchors of a page's headings, as GitHub makes them."""
    prose = FENCED.sub("", page.read_text())
    titles = [match["title"] for match in HEADING.finditer(prose)]
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


def test_readme_has_the_two_commands(checkout: Checkout) -> None:
    """README marks two one-line commands for a fresh machine, to try and to test the project, and CI runs them."""
    commands = {
        match["mark"]: match["body"].splitlines() for match in FENCE.finditer((checkout.root / "README.md").read_text())
    }

    assert {mark: len(lines) for mark, lines in commands.items()} == {"try": 1, "test": 1}
    assert commands["try"][0].startswith("python3 -m venv .venv && ")
    assert " install --quiet . pytest && " in commands["try"][0]
    assert " .venv/bin/python -m pytest" in commands["test"][0]


@pytest.mark.slow
def test_the_first_command_proves_both_invariants(checkout: Checkout) -> None:
    """README's first command ends in a check that exits with 0, and proves the two properties that README names."""
    command = FENCE.search((checkout.root / "README.md").read_text())["body"]

    ran = run_command(*command.partition("/clusterproof ")[2].split(), "--json=-")

    assert ran.code == 0
    proved = {each["name"] for each in ran.data["properties"] if each["verdict"] == "PROVED"}
    assert {"replicas-converge", "running-workloads-survive-control-plane-loss"} <= proved


def test_readme_and_help_say_what_this_is(checkout: Checkout) -> None:
    """README begins with the words that follow the first commands in `--help`."""
    opening = " ".join(DESCRIPTION.partition("\n\n")[2].split())

    assert (checkout.root / "README.md").read_text().startswith(f"# clusterproof\n\n{opening}\n")


@pytest.mark.slow
def test_links_lead_somewhere(checkout: Checkout) -> None:
    """Every relative link leads to a file of the checkout, and to an existing heading if it names one."""
    broken = [
        f"{checkout.show(page)} -> {file}#{anchor}"
        for page in pages(checkout)
        for file, anchor in links(page)
        if not file.exists() or (anchor and file.suffix == ".md" and anchor not in anchors(file))
    ]

    assert broken == []


def missing_pages(checkout: Checkout, text: str) -> list[str]:
    """Return the pages, headings and tests that a text names, and that do not exist."""
    named = ((match, checkout.root / match["file"]) for match in OWN_PAGE.finditer(text))
    return [
        match[0]
        for match, file in named
        if not file.is_file() or (match["anchor"] and match["anchor"] not in anchors(file))
    ]


@pytest.mark.slow
def test_pages_that_the_source_names_exist(checkout: Checkout) -> None:
    """Every page, heading and test that a docstring, a comment or a message names is in the checkout."""
    broken = [
        f"{checkout.show(path)} -> {page}"
        for path in checkout.modules().values()
        for page in missing_pages(checkout, path.read_text(encoding="utf-8"))
    ]

    assert broken == []


@pytest.mark.parametrize(
    ("text", "missing"),
    [
        ("See docs/architecture.md#engines, and tests/README.md.", []),
        ("See docs/adr/gone.md.", ["docs/adr/gone.md"]),
        ("See docs/architecture.md#gone.", ["docs/architecture.md#gone"]),
        ("Source: https://example.org/docs/gone.md", []),
    ],
)
def test_missing_pages_are_found(checkout: Checkout, text: str, missing: list[str]) -> None:
    """A page or a heading that is gone is reported, and a page of another project is not."""
    assert missing_pages(checkout, text) == missing


@pytest.mark.slow
def test_every_page_can_be_found(checkout: Checkout) -> None:
    """Every page of the documentation has a link from another page."""
    linked = {file for page in pages(checkout) for file, _ in links(page) if file != page}
    documentation = [page for page in pages(checkout) if (checkout.root / "docs") in page.parents]

    assert [checkout.show(page) for page in documentation if page not in linked] == []


def test_changelog_knows_the_version(checkout: Checkout) -> None:
    """The newest version in the changelog is the version in pyproject.toml and of the installed package."""
    versions = re.findall(r"^## \[(\d[^\]]*)\]", (checkout.root / "CHANGELOG.md").read_text(), re.MULTILINE)
    declared = checkout.pyproject()["project"]["version"]

    assert versions[0] == declared == importlib.metadata.version("clusterproof")


@pytest.mark.parametrize(
    ("heading", "anchor"),
    [("# The *one* idea", "the-one-idea"), ("## What `check` prints", "what-check-prints"), ("# a_b - c", "a_b---c")],
)
def test_anchors_are_made_as_github_makes_them(tmp_path: Path, heading: str, anchor: str) -> None:
    """The anchor of a heading is its text in lower case, without punctuation, and with a hyphen for each space."""
    page = tmp_path / "page.md"
    page.write_text(heading + "\n")

    assert anchors(page) == {anchor}
