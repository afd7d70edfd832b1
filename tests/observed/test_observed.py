"""The model's cluster goes the way that a real control plane was seen to go."""

import pytest
from observed.comparison import nearest
from observed.recording import Recording, recordings


@pytest.mark.parametrize("recording", [*recordings()], ids=lambda each: each.name)
def test_model_takes_the_recorded_course(recording: Recording) -> None:
    """The model can have as many ready endpoints and pods as were recorded, at nearly the same times."""
    course, until = nearest(recording)

    assert until == recording.seconds, f"the model differs after {until} seconds: {course}"
