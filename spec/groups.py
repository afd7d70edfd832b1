"""Groups values by a key, in the order in which they come, and follows such groups as a graph."""

from collections.abc import Iterable, Mapping


def grouped[Key, Value](pairs: Iterable[tuple[Key, Value]]) -> dict[Key, list[Value]]:
    """The values of each key.

    >>> grouped((len(word), word) for word in ("a", "bc", "d"))
    {1: ['a', 'd'], 2: ['bc']}
    """
    found: dict[Key, list[Value]] = {}
    for key, value in pairs:
        found.setdefault(key, []).append(value)
    return found


def reachable[Key](successors: Mapping[Key, Iterable[Key]], *starts: Key) -> set[Key]:
    """Some keys, their values, the values of those, and so on.

    >>> reachable(grouped([(1, 2), (2, 3), (4, 1)]), 1)
    {1, 2, 3}
    """
    found, todo = {*starts}, [*starts]
    while todo:
        new = set(successors.get(todo.pop(), ())) - found
        found |= new
        todo += new
    return found
