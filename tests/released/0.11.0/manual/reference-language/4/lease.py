from clusterproof import Claims, System, Timer, always, claim, label, process, require, state


@state
class Store:
    lease: Timer = Timer()
    stale_write: bool = False


@process
async def client(s: Store) -> None:
    await label("acquire")
    s.lease = Timer(15)
    trusted: Timer = Timer(15)
    await label("test", urgent=False)
    require(not trusted.due())
    await label("write", within_seconds=2)
    s.stale_write = s.lease.due()


@always
def writes_in_time(s: Store) -> Claims:
    yield claim(not s.stale_write, "no write comes after the lease")


system = System(Store(), components=[client], properties=[writes_in_time])
