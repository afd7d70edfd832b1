"""The status of a container that the runtime has lost."""

import pytest

from clusterproof.models.kubernetes.decisions.pod_status import LostContainer, status_of_lost_container


@pytest.mark.parametrize(
    ("was_running", "deleting", "lost"),
    [
        (True, False, LostContainer(restarts=3, exit_code=137)),
        (True, True, LostContainer(restarts=2, exit_code=137)),
        (False, False, LostContainer(restarts=2, exit_code=None)),
    ],
)
def test_a_container_that_is_gone_counts_as_ended(was_running: bool, deleting: bool, lost: LostContainer) -> None:
    """A container that the runtime has lost counts as ended, with one more restart unless the pod is being deleted."""
    assert status_of_lost_container(was_running=was_running, restarts=2, pod_deleting=deleting) == lost
