"""What docs/language.md promises of processes in 0.2.0."""

from typing import NewType

from clusterproof import (
    Claims, HeldSerial, Map, Serial, System, Timer, Whenever, always, choose, claim, fresh, label, leads_to, process,
    reachable, require, state, strong, weak,
)

Name = NewType("Name", str)
NAMES = [Name("a"), Name("b")]


@state
class Account:
    total: int = 0


@process(ids=NAMES, fair=weak)
async def adder(s: Account, me: Name) -> None:
    for _round in range(2):
        await label("read")
        seen: int = s.total
        await label("write")
        s.total = seen + 1


@always
def nothing_is_lost(s: Account) -> Claims:
    yield claim(s.total == 4 or any(adder.at(s, each) != "done" for each in NAMES), "every addition counts")


race = System(Account(), components=[adder], properties=[nothing_is_lost])


@state
class Versioned:
    total: int = 0
    version: Serial = 0


@process(ids=NAMES, fair=strong)
async def swapper(s: Versioned, me: Name) -> None:
    while True:
        await label("read")
        seen: int = s.total
        held: HeldSerial = s.version
        await label("swap")
        if held != s.version:
            continue
        s.total, s.version = seen + 1, fresh
        return


@leads_to
def both_count(s: Versioned) -> Whenever:
    return Whenever(given=s.total == 0, then=s.total == 2)


swap = System(Versioned(), components=[swapper], properties=[both_count], deadlock="forbidden")


@state
class Bill:
    paid: int = 0


@process(fair=weak)
async def payer(s: Bill) -> None:
    await label("pay")
    s.paid += 1
    await label("note")
    await label("recover")


@payer.fault
def crash(s: Bill) -> None:
    require(payer.at(s) == "note")
    payer.restart(s)


@payer.fault
def resume(s: Bill) -> None:
    require(payer.at(s) == "note")
    if choose([True, False]):
        payer.restart(s, at="recover")
    else:
        payer.restart(s, at="done")


@always
def paid_once(s: Bill) -> Claims:
    yield claim(s.paid <= 1, "the bill is paid at most once")


def paying(budgets):
    return System(Bill(), components=[payer], properties=[paid_once], budgets=budgets)


restarts = paying({crash: 1, resume: 0})
resumes = paying({crash: 0, resume: 1})
budgeted = paying({crash: 1, resume: 0, payer.steps["pay"]: 1})


@state
class Post:
    sent: Map[Name, int] = Map(dict.fromkeys(NAMES, 0))


@process(ids=[0], fair=weak)
async def sender(s: Post, me: int) -> None:
    to: Name
    for to in NAMES:
        await label("pick")
        match choose([1, 2]):
            case 1:
                await label("letter")
                s.sent[to] = 1
            case _:
                await label("parcel", fair=None)
                s.sent[to] = 2
                break


@sender.fault
def forget(s: Post, me: int) -> None:
    sender.restart(s, me)


@reachable
def mixed(s: Post) -> Claims:
    yield claim([s.sent[each] for each in NAMES] == [1, 2], "a letter and then a parcel")


@leads_to
def ends(s: Post) -> Whenever:
    return Whenever(given=sender.at(s, 0) == "pick", then=sender.at(s, 0) == "done")


branches = System(Post(), components=[sender], properties=[mixed], budgets={forget: 1})
lingers = System(Post(), components=[sender], properties=[ends], budgets={forget: 0})


@state
class Oven:
    alarm: Timer = Timer(10)
    hot: bool = True


@process(within_seconds=2)
async def cook(s: Oven) -> None:
    await label("start")
    baking: Timer = Timer(3)
    await label("stop", within_seconds=1)
    require(baking.due())
    s.hot = False


@process(urgent=False)
async def dreamer(s: Oven) -> None:
    await label("start")
    baking: Timer = Timer(3)
    await label("stop", urgent=True)
    require(baking.due())
    s.hot = False


@always
def off_in_time(s: Oven) -> Claims:
    yield claim(not (s.hot and s.alarm.due()), "the oven is off before the alarm")


punctual = System(Oven(), components=[cook], properties=[off_in_time])
late = System(Oven(), components=[dreamer], properties=[off_in_time])

if __name__ == "__main__":
    (after,) = payer.steps["pay"].outcomes(next(iter(restarts.initial_states))).values()
    assert (after.paid, payer.at(after)) == (1, "note")
    weak(payer.steps["pay"], payer.steps["note"])
