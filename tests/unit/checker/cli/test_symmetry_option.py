"""`--symmetry on|off`, and what the report and the JSON show of it."""

import json

import pytest


@pytest.mark.slow
def test_the_report_names_the_ids_and_the_whole(command):
    """The report names the interchangeable ids, and the number of states without merging."""
    shown = command("check", "two-phase-commit", "--engine", "learned", "--symmetry", "on", "-v")

    assert shown.code == 0
    assert "80 states" in shown.out
    assert "the names of 3 ResourceManagers were merged" in shown.out
    assert "without merging: up to 288 states" in " ".join(shown.out.split())


@pytest.mark.slow
@pytest.mark.parametrize("words", [(), ("--symmetry", "off"), ("--symmetry", "on", "--engine", "reference")])
def test_nothing_is_merged(command, words):
    """If symmetry is off or the engine does not support it, all states are counted."""
    engine = () if "--engine" in words else ("--engine", "learned")
    shown = command("check", "two-phase-commit", *engine, *words, "--json", "-")

    (told,) = json.loads(shown.out)["explorations"]
    assert (told["symmetry"], told["states"], "full_states" in told) == ("none", 288, False)
    assert "by symmetry" not in command("check", "two-phase-commit", *engine, *words).out


@pytest.mark.slow
def test_the_first_screen_says_if_declared_symmetry_is_not_used(command):
    """Who asks for symmetry and gets none reads why; who turns it off or gets it reads nothing."""
    unused, used, off = (
        " ".join(command("check", "two-phase-commit", "--symmetry", switch, "--engine", engine).out.split())
        for switch, engine in (("on", "auto"), ("on", "learned"), ("off", "auto"))
    )

    assert "symmetric=[ResourceManager] was not used: only --engine learned merges states" in unused
    assert "was not used" not in used + off


def test_what_is_no_switch(command):
    """Any other value than on or off is refused."""
    shown = command("check", "two-phase-commit", "--symmetry", "maybe")

    assert shown.code == 2
    assert "--symmetry" in shown.err


@pytest.mark.slow
def test_auto_gives_up_merging_that_costs_more_than_it_saves(checkout, command):
    """If the tests for symmetry take many calls, a small system is searched in full, and `--strict` still passes."""
    target = f"{checkout.root / 'benchmarks' / 'systems' / 'caches.py'}:system"
    shown = command("check", target, "--set", "size=2", "--strict")

    assert shown.code == 0
    assert "merging states would take longer here" in " ".join(shown.out.split())
