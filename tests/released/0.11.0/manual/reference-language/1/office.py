from typing import NewType

from clusterproof import Claims, Component, Map, SetOf, StepInfo, System, Table, Whenever
from clusterproof import choose, claim, leads_to, require, state, step, weak

Person = NewType("Person", str)
JobId = NewType("JobId", str)
ANN, BOB = PEOPLE = (Person("ann"), Person("bob"))


@state
class Job:
    owner: Person
    color: bool = False


@state
class Office:
    jobs: Table[JobId, Job] = Table((JobId("j1"), JobId("j2")))
    printed: Map[Person, int] = Map(dict.fromkeys(PEOPLE, 0))
    present: SetOf[Person] = SetOf(PEOPLE, [ANN])


people = Component("people", each=Person)
printer = Component("printer", fair=weak)


@people.action
def submit(s: Office, who: Person) -> None:
    require(who in s.present and len(s.jobs) < 2)
    s.jobs.add(Job(owner=who, color=choose([False, True])))


@printer.action
def work(s: Office, j: JobId) -> None:
    job = require(s.jobs.get(j))
    s.printed[job.owner] = min(s.printed[job.owner] + 1, 2)
    del s.jobs[j]


@step
def only_the_printer_prints(before: Office, after: Office, by: StepInfo) -> Claims:
    yield claim(before.printed == after.printed or by.component == "printer", "the printer counts")


@leads_to
def jobs_are_printed(s: Office, j: JobId) -> Whenever:
    return Whenever(given=j in s.jobs, then=j not in s.jobs)


system = System(Office(), components=[people, printer], properties=[only_the_printer_prints, jobs_are_printed])
