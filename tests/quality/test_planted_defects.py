"""Every property can fail: a defect in the model breaks it, and without the defect it is proved.

The defects are in tests/planted, one file per area.
"""

import pytest
from planted import DEFECTS
from planted.defect import Defect, checked, healthy_verdicts, refuted, verdicts, worst
from support.harness.effort import only_if_full

from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.components import faults
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.properties.restarts_in_outages import RESTARTS_IN_OUTAGES


@pytest.mark.parametrize("defect", only_if_full(*DEFECTS) or DEFECTS[1::2], ids=lambda defect: defect.name)
def test_a_planted_defect_turns_its_properties_red(defect: Defect) -> None:
    """A defect refutes exactly the properties that it names, which are proved without it, and their blame names it."""
    healthy = healthy_verdicts(defect.system)

    results = checked(defect.planted())
    turned = refuted(worst(results)) - refuted(healthy)

    # Only a system with own actions has these parts: see test_restarts_in_outages.py and test_own_excuses.py.
    assert turned - {RESTARTS_IN_OUTAGES.function.__name__, "containers_outlast_the_outage"} == defect.red
    assert {name: healthy[name] for name in defect.red} == dict.fromkeys(defect.red, Verdict.PROVED)
    traces = [trace for name, result in results if name in defect.red for trace in result.traces]
    unnamed = [each.why.blame for each in traces if not any(name in " ".join(each.why.blame) for name in defect.names)]
    assert not unnamed or faults.lose_disk in defect.instead  # no fault is blamed for a run that never recovers


def test_every_property_can_fail() -> None:
    """Each function of each property in the catalogue is refuted by some defect."""
    able = {name for defect in DEFECTS for name in defect.red}

    assert {part.function.__name__ for parts in CATALOGUE.values() for part in parts} == able


@pytest.mark.parametrize("defect", DEFECTS[1::8], ids=lambda defect: defect.name)
def test_reductions_hide_no_defect(defect: Defect) -> None:
    """The reference engine without reductions gives the same verdicts, for a sample of all areas."""
    system = defect.planted()

    assert verdicts(system) == verdicts(system, engine="reference", reductions=False)
