"""Peterson's lock for any number of threads: each level holds back one of them.

Source: G. L. Peterson, "Myths about the mutual exclusion problem" (1981).
"""

from clusterproof import Claims, Map, System, always, claim, label, process, require, state


@state
class Lock:
    """The level of each thread, and who came last to each level."""

    level: Map[int, int]
    last: Map[int, int]


def system(size: int = 4) -> System[Lock]:
    """Return a lock with this many threads."""

    @process(ids=range(size))
    async def thread(s: Lock, me: int) -> None:
        while True:
            for level in range(1, size):
                await label("rise")
                s.level[me] = level
                await label("give_way")
                s.last[level] = me
                for other in range(size):
                    await label("look")
                    if other != me and s.level[other] >= level:
                        await label("wait")
                        require(s.level[other] < level or s.last[level] != me)
            await label("critical")
            s.level[me] = 0

    @always
    def exclusive(s: Lock) -> Claims:
        yield claim(sum(thread.at(s, t) == "critical" for t in range(size)) <= 1, "at most one is inside")

    lock = Lock(level=Map((t, 0) for t in range(size)), last=Map((level, 0) for level in range(1, size)))
    return System(lock, components=[thread], properties=[exclusive])
