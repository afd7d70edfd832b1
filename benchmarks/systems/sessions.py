"""Clients append to a log exactly once. A primary copies each entry to a backup before it answers.

Any message may be lost, or stay in the network and arrive again. Source for sessions: D. Ongaro, "Consensus: Bridging
Theory and Practice" (2014), section 6.3.
"""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state

ClientId = NewType("ClientId", int)
Entry = tuple[ClientId, int]


@state
class Request:
    """A client wants its entry with this number in the log."""

    client: ClientId
    number: int


@state
class Copy:
    """The primary sends the entry at an index to the backup."""

    index: int
    entry: Entry


@state
class Copied:
    """The backup has this many entries."""

    length: int


@state
class Reply:
    """The entry of a client is in both logs."""

    client: ClientId
    number: int


@state
class Service:
    """The answered requests of each client, both logs, how much of them the primary knows to be equal, and messages."""

    answered: Map[ClientId, int]
    primary: tuple[Entry, ...] = ()
    backup: tuple[Entry, ...] = ()
    safe: int = 0
    sent: frozenset[Request | Copy | Copied | Reply] = frozenset()


@always
def answers_are_safe(service: Service, client: ClientId) -> Claims:
    """The backup has each answered entry once, and in order."""
    own = [number for author, number in service.backup if author == client]
    yield claim(own == list(range(len(own))), "the entries of a client count up from 0", client)
    yield claim(len(own) >= service.answered[client], "the backup has every answered entry", client)


def system(clients: int = 2, requests: int = 2, in_flight: int = 4) -> System[Service]:
    """Return clients that each append this many entries. They and the primary wait if many messages are in flight."""
    client, primary, network = Component("client", each=ClientId), Component("primary"), Component("network")

    @client.action
    def ask(service: Service, me: ClientId) -> None:
        require(service.answered[me] < requests and len(service.sent) < in_flight)
        service.sent |= {Request(client=me, number=service.answered[me])}

    @primary.action
    def copy_next(service: Service) -> None:
        require(service.safe < len(service.primary) and len(service.sent) < in_flight)
        service.sent |= {Copy(index=service.safe, entry=service.primary[service.safe])}

    @network.action
    def lose(service: Service) -> None:
        service.sent -= {choose(service.sent)}

    @network.action
    def deliver(service: Service) -> None:
        message = choose(service.sent)
        if len(service.sent) >= in_flight or not choose((False, True), label="stays"):
            service.sent -= {message}
        match message:
            case Request(client=author, number=number) if (author, number) not in service.primary:
                service.primary += ((author, number),)
            case Request(client=author, number=number) if (author, number) in service.primary[: service.safe]:
                service.sent |= {Reply(client=author, number=number)}
            case Copy():
                if message.index == len(service.backup):
                    service.backup += (message.entry,)
                service.sent |= {Copied(length=len(service.backup))}
            case Copied():
                service.safe = max(service.safe, message.length)
            case Reply() if message.number == service.answered[message.client]:
                service.answered[message.client] += 1

    start = Service(answered=Map((ClientId(number), 0) for number in range(clients)))
    return System(start, components=[client, primary, network], properties=[answers_are_safe])
