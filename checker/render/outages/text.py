"""The headline and the steps of an outage, for the terminal."""

from collections.abc import Iterator
from textwrap import wrap

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.short_names import FULL_NAMES, ShortNames
from clusterproof.checker.results.outage import Moment, Outage
from clusterproof.wording import duration


def how_long(outage: Outage) -> str:
    """The words after "down", with their space; none if the length is not known."""
    if outage.stays_down:
        return " until it is repaired"
    return f" for {duration(outage.seconds)}" if outage.seconds else ""


def outage_title(outage: Outage, property_name: str = "") -> str:
    """Such as `Service/web is down for 10s: rollout, then drain`. property_name: the property that it refutes."""
    events = ", then ".join(outage.events)
    if not outage.claim:
        return printable(f"{outage.subject} is down{how_long(outage)}: {events or 'without any fault'}")
    when = f"after {events}" if events else "without any fault"
    if outage.stays_down and property_name in ("", "replicas-converge"):
        return printable(f"{outage.subject} never converges {when if events else ''}".rstrip())
    return printable(f"{property_name or 'A property'} fails for {outage.subject} {when}")


def time_of(moment: Moment) -> str:
    """The time since the first event; empty if there is none."""
    return "" if moment.seconds is None else duration(moment.seconds)


def outage_lines(outage: Outage, width: int, heading: str = "steps", names: ShortNames = FULL_NAMES) -> Iterator[str]:
    """Each step with its time, the number of ready pods, and whether requests fail."""
    time_width = max(len(time_of(each)) for each in outage.moments)
    count_width = max(len(str(each.ready)) for each in outage.moments)
    for number, moment in enumerate(outage.moments[1:]):
        start = "" if number else heading
        time = f"{time_of(moment):>{time_width}}  " if time_width else ""
        head = f"  {start:10}{time}{moment.ready:>{count_width}} ready  {'DOWN' if moment.is_down else '':4}  "
        text = f"{moment.text} ({moment.why})" if moment.why else moment.text
        if moment.event is not None and moment.event >= len(outage.events):
            text = f"{outage.lanes[moment.event]}: {text}"
        text = printable(names.sentence(text))
        room = max(width, 2 * len(head))
        yield from wrap(text, room, initial_indent=head, subsequent_indent=" " * len(head), break_on_hyphens=False)
