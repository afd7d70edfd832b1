"""Aimed walks let an own fault strike between two writes of an own process, and then leave the damage alone."""

import random

import pytest
from support.systems.strikes import copier
from unit.checker.explore.contexts import context_of

from clusterproof.checker.search.walks import strikes
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.checker.search.walks.walk import Walker


def runs_of(system, **config) -> list[list[str]]:
    """Return the names of the steps of some walks from the start."""
    walker, rng, swarm = Walker(context_of(system)), random.Random(1), SwarmConfig(restart_rate=0.0, **config)
    return [[each.name for each, _ in walker.walk(swarm, rng, 30).steps] for _ in range(100)]


def test_a_strike_follows_a_write_and_is_the_last_event(monkeypatch):
    """A step that changes only the label and the variables of the process is no write."""
    monkeypatch.setattr(strikes, "STRIKE_RATES", (1.0,))

    runs = runs_of(copier(), disturbance_rate=0.0)

    assert {run[run.index("crash") - 1] for run in runs} == {"first"}
    assert all(run.count("crash") == 1 and "refresh" not in run for run in runs)


def test_other_runs_stay_possible():
    """A fault still strikes at each label or never, and other events may follow a crash between two writes."""
    runs = runs_of(copier(), disturbance_rate=0.1)

    assert {run[run.index("crash") - 1] for run in runs if "crash" in run} >= {"read", "first", "second"}
    assert any("crash" not in run for run in runs)
    assert any("refresh" in " ".join(run).partition("first crash")[2] for run in runs)


@pytest.mark.parametrize(("options", "config"), [({"weight": 1e-6}, {}), ({}, {"off": frozenset({"host.crash"})})])
def test_a_strike_respects_weights_and_what_is_off(options, config):
    """Aimed walks take no fault that the configuration excludes, and seldom one that the user has declared rare."""
    assert not any("crash" in run for run in runs_of(copier(**options), disturbance_rate=0.0, **config))


def test_without_own_faults_no_number_is_drawn():
    """So a seed gives such a system the same walks as it would without aimed ones."""
    rng = random.Random(1)

    assert context_of(copier(has_fault=False)).strikes.drawn_rate(rng) == 0
    assert rng.getstate() == random.Random(1).getstate()
