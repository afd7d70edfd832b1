from clusterproof import Claims, Map, System, always, claim, label, process, require, state, weak


@state
class Lock:
    wants: Map[int, bool] = Map({0: False, 1: False})
    turn: int = 0


@process(ids=[0, 1], fair=weak)
async def thread(s: Lock, me: int) -> None:
    while True:
        await label("idle", fair=None)
        s.wants[me] = True
        await label("give_way")
        s.turn = 1 - me
        await label("wait")
        require(not s.wants[1 - me] or s.turn == me)
        await label("critical")
        s.wants[me] = False


@always
def exclusive(s: Lock) -> Claims:
    yield claim(sum(thread.at(s, t) == "critical" for t in (0, 1)) <= 1, "at most one is inside")


system = System(Lock(), components=[thread], properties=[exclusive], deadlock="forbidden")
