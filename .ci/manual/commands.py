"""The tables of docs/reference/commands.md, from the parser and from action.yml."""

import argparse
from pathlib import Path

import yaml

from clusterproof.checker.cli.arguments import COMMANDS, command_parser
from clusterproof.wording import capitalized
from manual import escaped, table

ACTION = Path(__file__).resolve().parents[2] / "action.yml"
SHARED = {"input options": "-f, --filename", "system options": "--fault", "result options": "--accept"}
"""The tables that several commands share. Each has what all commands with the given option have in common."""

Row = tuple[str, str]


def commands() -> None:
    """Print a section for each command, and then the shared options. Each option is described once."""
    [parsers] = (each for each in command_parser()._actions if isinstance(each, argparse._SubParsersAction))
    summaries = {each.dest: capitalized(each.help or "") for each in parsers._choices_actions}
    rows = {name: _rows(parsers.choices[name]) for name in COMMANDS}
    users = {
        title: [name for name in COMMANDS if any(typed.startswith(f"`{option} ") for typed, _ in rows[name])]
        for title, option in SHARED.items()
    }
    shared: dict[str, list[Row]] = {}
    for title, names in users.items():
        earlier = {row for other, common in shared.items() if {*names} <= {*users[other]} for row in common}
        shared[title] = [row for row in rows[names[0]] if row not in earlier and all(row in rows[n] for n in names)]
    print(f"\n{', '.join(map(_link, COMMANDS))}\n")
    first_command: dict[Row, str] = {}
    for name in COMMANDS:
        takes = [title for title in SHARED if name in users[title]]
        by_command: dict[str, list[Row]] = {}
        for row in rows[name]:
            if not any(row in shared[title] for title in takes):
                by_command.setdefault(first_command.setdefault(row, name), []).append(row)
        own, sentences = by_command.pop(name, []), [escaped(summaries[name])]
        sentences += [f"It takes the {', '.join(map(_link, takes))}"] if takes else []
        sentences += (f"As in {_link(other)}: {', '.join(map(_name, same))}" for other, same in by_command.items())
        _section(name, ". ".join(sentences), own)
    for title, common in shared.items():
        _section(capitalized(title), f"For {', '.join(users[title])}", common)


def action() -> None:
    """Print the inputs and the outputs of the GitHub action."""
    described = yaml.safe_load(ACTION.read_text(encoding="utf-8"))
    inputs = described["inputs"].items()
    rows = ((f"`{name}`", each["description"], f'`"{each["default"]}"`') for name, each in inputs)
    table(("input", "meaning", "default"), rows)
    table(("output", "meaning"), ((f"`{name}`", each["description"]) for name, each in described["outputs"].items()))


def _rows(parser: argparse.ArgumentParser) -> list[Row]:
    shown = (each for each in parser._actions if each.help != argparse.SUPPRESS and "help" not in each.dest)
    return [(_spelling(each), (each.help or "") % vars(each)) for each in shown]


def _spelling(option: argparse.Action) -> str:
    value = option.metavar or ("|".join(map(str, option.choices)) if option.choices else option.dest.upper())
    words = ", ".join(option.option_strings), "" if option.nargs == 0 else str(value)
    return f"`{' '.join(filter(None, words))}`"


def _name(row: Row) -> str:
    return f"`{row[0].split()[0].strip('`,')}`"


def _link(title: str) -> str:
    return f"[{title}](#{title.replace(' ', '-')})"


def _section(title: str, text: str, rows: list[Row]) -> None:
    print(f"## {title}\n\n{text}.")
    if rows:
        table(("argument", "meaning"), rows)
    else:
        print()
