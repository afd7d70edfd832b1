"""Counts, samples and draws the numbers of a `range` by their indices, without listing them."""

from collections.abc import Callable
from random import Random

from clusterproof.errors import SpecError

MAX_NARROW, MAX_NARROW_BRANCHES = 32, 1_024
"""A range is wide if it has more numbers than the first limit, or makes more branches with the choices before it."""
MAX_LISTED, MAX_LISTED_BRANCHES = 100_000, 1_000_000
"""The limits up to which a check tries every number; see `is_too_wide`."""
SMALL_BITS = 8
"""A small number is at most so many bits away from the simplest one."""


def size_of(numbers: range) -> int:
    """The length of a range. `len` fails above `sys.maxsize`."""
    return (numbers[-1] - numbers[0]) // numbers.step + 1 if numbers else 0


def is_wide(count: int, branches: int) -> bool:
    """Whether a random search draws from a range. branches: the product of its count and those before it."""
    return count > MAX_NARROW or branches > MAX_NARROW_BRANCHES


def is_too_wide(count: int, branches: int, runs: int) -> bool:
    """Whether a range has too many numbers to try each. runs: the number of branches that were tried already.

    The product overestimates if only some options lead to a further choice. So it counts only after many runs.
    """
    return count > MAX_LISTED or (runs > MAX_LISTED and branches > MAX_LISTED_BRANCHES)


def too_wide(numbers: range, branches: int, where: str = "") -> SpecError:
    """The error for a range that `is_too_wide`."""
    count = size_of(numbers)
    size = f"has {count:,} options" if count > MAX_LISTED else f"makes {branches:,} combinations with earlier choices"
    message = f"choose({numbers}) {size}, which is too many to try each.\n"
    return SpecError(f"{message}  write a smaller range, or let `clusterproof explore` draw from this one{where}")


def simplest_index(numbers: range) -> int:
    """The index of the number that is nearest to zero, in a range that is not empty."""
    last, below = size_of(numbers) - 1, -numbers.start // numbers.step
    around = (min(max(index, 0), last) for index in (below, below + 1))
    return min(around, key=lambda index: (abs(numbers[index]), numbers[index] < 0))


def sampled_indices(numbers: range) -> list[int]:
    """A few indices in order: both ends, the middle, and the simplest number with its neighbours."""
    count, simplest = size_of(numbers), simplest_index(numbers)
    wanted = {0, count // 2, count - 1, simplest - 1, simplest, simplest + 1}
    return sorted(index for index in wanted if 0 <= index < count)


def drawn_index(numbers: range, rng: Random, known: Callable[[], int | None] = lambda: None) -> int:
    """A random index. Bugs hide at the ends, at small numbers and beside known ones, so these are more likely.

    known: returns a number that occurs elsewhere, such as in the state.
    """
    count, kind = size_of(numbers), rng.choice(("end", "small", "known", "any magnitude", "any"))
    index = -1
    if kind == "end":
        index = rng.choice((0, 0, 1, count - 2, count - 1, count - 1))
    elif kind == "known" and (number := known()) is not None:
        index = (number - numbers.start) // numbers.step + rng.choice((-1, 0, 0, 1))
    elif kind != "any":
        bits = count.bit_length() if kind == "any magnitude" else SMALL_BITS
        simplest, distance = simplest_index(numbers), rng.getrandbits(rng.randint(1, bits))
        sides = [each for each in (simplest - distance, simplest + distance) if 0 <= each < count]
        index = rng.choice(sides or [-1])
    return index if 0 <= index < count else rng.randrange(count)
