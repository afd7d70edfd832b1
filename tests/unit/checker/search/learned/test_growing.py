"""Arrays with room to grow."""

import numpy as np

from clusterproof.checker.search.engines.learned.trees.growing import Growing


def test_the_room_does_not_depend_on_when_the_array_was_read() -> None:
    """A resumed search repeats the calls without reading in between, and must get the same bytes."""
    read_often, read_once = Growing(np.int32), Growing(np.int32)
    for number in range(300):
        read_often.append(number)
        read_once.append(number)
        assert read_often.array[number] == number

    assert read_often.array.tobytes() == read_once.array.tobytes()
