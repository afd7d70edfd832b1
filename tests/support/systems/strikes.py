"""A process that may crash between its two writes."""

from clusterproof import Component, System, label, process, state, weak


@state
class Copies:
    """Two copies of a number."""

    one: int = 0
    other: int = 0


def copier(*, weight: float = 1, has_fault: bool = True) -> System[Copies]:
    """Return two workers that keep raising both copies, and a user whose event makes the copies equal again."""
    host, user = Component("host"), Component("user")

    @process(ids=["a", "b"], fair=weak)
    async def worker(s: Copies, _me: str) -> None:
        while True:
            await label("read")
            seen: int = s.one
            await label("first")
            s.one += 1
            await label("second")
            s.other += seen + 1

    @host.fault(weight=weight)
    def crash(s: Copies) -> None:
        worker.restart(s, "a")
        worker.restart(s, "b")

    @user.action(urgent=False)
    def refresh(s: Copies) -> None:
        s.other = s.one

    if not has_fault:
        return System(Copies(), components=[worker, user], budgets={refresh: 9})
    return System(Copies(), components=[worker, host, user], budgets={crash: 2, refresh: 9})
