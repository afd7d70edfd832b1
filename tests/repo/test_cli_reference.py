"""docs/reference/commands.md is made from the parser. Run this file with `--rewrite-snapshots` to write it again."""

from __future__ import annotations

import argparse
import re

import pytest

from clusterproof.checker.cli import main
from clusterproof.checker.cli.arguments import COMMANDS, command_parser

HEAD = """\
# Commands

`clusterproof COMMAND --help` prints the same. For `prove`, `check`, `explore` and `drill` it has only the common
options, and `--help-all` has the rest. [Verdicts](verdicts.md) has the exit codes.
`tests/repo/test_cli_reference.py` makes the tables from the parser.
"""
LAST_HEADING = "## Editors and shells\n"
"""From here on, the page is edited directly."""
SHARED = {"input options": "-f, --filename", "system options": "--fault", "result options": "--accept"}
"""The tables that several commands share. Each has what all commands with the given option have in common."""


def cell(text: str) -> str:
    return re.sub(r"([|<*])", r"\\\1", " ".join(text.split()))


def spelling(action: argparse.Action) -> str:
    value = action.metavar or ("|".join(map(str, action.choices)) if action.choices else action.dest.upper())
    words = ", ".join(action.option_strings), "" if action.nargs == 0 else value
    return "`{}`".format(" ".join(filter(None, words)).replace("|", r"\|"))


def rows_of(parser: argparse.ArgumentParser) -> list[str]:
    shown = [each for each in parser._actions if each.help != argparse.SUPPRESS and "help" not in each.dest]
    return [f"| {spelling(each)} | {cell((each.help or '') % vars(each))} |" for each in shown]


def section(title: str, text: str, rows: list[str]) -> list[str]:
    table = ["| argument | meaning |", "|---|---|", *rows, ""] if rows else []
    return [f"## {title}", "", text, "", *table]


def link(title: str) -> str:
    return f"[{title}](#{title.replace(' ', '-')})"


def test_the_reference_has_every_option(checkout, request) -> None:
    """The reference of the commands says what the parser says."""
    [commands] = command_parser()._subparsers._group_actions
    summaries = {each.dest: cell(each.help[0].upper() + each.help[1:]) for each in commands._choices_actions}
    own = {name: rows_of(commands.choices[name]) for name in COMMANDS}
    takes: dict[str, list[str]] = {name: [] for name in COMMANDS}
    shared = []
    for title, option in SHARED.items():
        users = [name for name in COMMANDS if any(row.startswith(f"| `{option} ") for row in own[name])]
        common = [row for row in own[users[0]] if all(row in own[name] for name in users)]
        shared += section(title.capitalize(), f"For {', '.join(users)}.", common)
        for name in users:
            own[name] = [row for row in own[name] if row not in common]
            takes[name].append(link(title))
    lines = [HEAD, ", ".join(map(link, COMMANDS)), ""]
    first: dict[str, str] = {}
    for name in COMMANDS:
        by_command: dict[str, list[str]] = {}
        for row in own[name]:
            by_command.setdefault(first.setdefault(row, name), []).append(row)
        rows = by_command.pop(name, [])
        also = f" Takes the {', '.join(takes[name])}." if takes[name] else ""
        for other, same in by_command.items():
            names = (re.split("[` ,]", row)[2] for row in same)
            also += f" As in {link(other)}: `{'`, `'.join(names)}`."
        lines += section(name, f"{summaries[name]}.{also}", rows)
    path = checkout.root / "docs" / "cli.md"
    text = "\n".join([*lines, *shared, LAST_HEADING + path.read_text().partition(LAST_HEADING)[2]])

    if request.config.getoption("--rewrite-snapshots"):
        path.write_text(text)
    assert path.read_text() == text


@pytest.mark.parametrize(("option", "word", "means"), [("orders", "merged", "auto"), ("fingerprint_bits", "128", "96")])
def test_aliases_are_accepted_but_hidden(option: str, word: str, means: str, capsys) -> None:
    """A released value that only repeats another one still works, and --help-all does not offer it."""
    parser = command_parser()
    main(["check", "--help-all"])

    assert getattr(parser.parse_args(["check", f"--{option.replace('_', '-')}", word]), option) == means
    assert word not in capsys.readouterr().out


@pytest.mark.parametrize("name", ["prove", "check", "explore", "drill"])
def test_the_help_is_short_and_help_all_is_complete(name: str, capsys, monkeypatch) -> None:
    """--help has one line of usage and fits a screen of 100 columns in any terminal, and --help-all has each option."""
    monkeypatch.setenv("COLUMNS", "60")
    [commands] = command_parser()._subparsers._group_actions
    actions = [each for each in commands.choices[name]._actions if each.help != argparse.SUPPRESS]

    assert main([name, "--help"]) == 0
    short = capsys.readouterr().out.splitlines()
    assert main([name, "--help-all"]) == 0
    whole = set(re.findall(r"-[\w-]+", capsys.readouterr().out))

    arguments, lines = ("[PATH...]", 40) if name == "prove" else ("[TARGET]", 60)
    assert short[:3] == [f"usage: clusterproof {name} {arguments} [options]", "", "examples:"]
    assert len(short) <= lines
    assert max(map(len, short)) <= 100
    assert {option for each in actions for option in each.option_strings} <= whole
