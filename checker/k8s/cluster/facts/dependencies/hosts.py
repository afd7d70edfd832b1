"""Finds the Services that a text names as hosts.

Source of the names: https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from types import MappingProxyType

from attrs import evolve

from clusterproof.checker.k8s.cluster.facts.dependencies.destinations import (
    Destination,
    destination_of,
    names_a_pod,
)
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.manifests.masking.known_words import (
    CLIENTS,
    HOST_KEY,
    KUBECTL_REQUESTS,
    LOOKUPS,
    NOT_NEEDED,
)

_NAME = re.compile(r"(?<![\w.$-])[a-z0-9][a-z0-9.-]{0,252}(?![\w.-])", re.ASCII)
_IN_URL = re.compile(r"(?:(?<!file:)//|dns:///|:\S*@|/dev/tcp/|tcp\()\Z")
_PORT = re.compile(r":(\d{1,5}(?![\w.-])|\$)")
_KEY = re.compile(r"""([\w.-]+)["']?[ \t]*[:= \t][ \t\["']*\Z""")
_COMMENT = re.compile(r"^[ \t]*(?:#|//|;).*", re.MULTILINE)
_CONTEXT = 80
_NO_VARIABLES: Mapping[str, str] = MappingProxyType({})

_BEFORE_PROGRAM = re.compile(r"until|while|if|then|do|else|exec|eval|timeout|env|busybox|!|\[\[?|-\S*|\d+s?|\w+=\S*|")
_NO_HOST_FLAG = re.compile(r"(?<!\S)(?:-[UudanD]|--(?:user(?:name)?|dbname|database|pass(?:word)?))[ =]+[\"']?\Z")
_OWN_NAMESPACE = re.compile(r"\$\(cat /[\w./]{0,80}/namespace\)")
_SEPARATOR = re.compile(r"[|`]|&&|(?<=\$)\(")
"""Matches the end of a command. It keeps the `$` of `$(`, which shows that a host or a port may go on."""
_IGNORES_FAILURE = re.compile(rf"\|\|\s*(?:true|:|exit 0|echo|{CLIENTS.pattern})(?!\w)")
"""Matches a command whose failure is ignored, or that falls back to another host."""
_WAITS_FOR_FAILURE = re.compile(rf"\b(?:while|until\s+!)\s+(?:{CLIENTS.pattern})\s[^|&]*\Z")
"""Matches a loop that goes on while the host answers, if `do` follows."""
_STOPS_ON_FAILURE = re.compile(r"(?:set|sh) -[a-z]{0,8}e|errexit|exit [1-9$]|\bbreak\b")
"""Without one of these, a shell goes on after a command has failed."""
_BEGINS_LOOP = re.compile(r"(?:\A\s*|\bdo |\bthen |-[a-z]{0,8}c [\"']?)(?:for|while|until)\b")
_LEAVES_LOOP = re.compile(r"\bbreak\b|\bexit 0")
_ENDLESS_LOOP = re.compile(r"\b(?:while[\s\[(]{1,8}(?:true|:|1|sleep)|until\s+false)(?!\w)|\(\(\s*\Z")
_ENDS_WITH_ERROR = re.compile(r"(?:exit|return) [\"1-9$]")
_LOOP = re.compile(r"\b(?:until|while)\b|wait.?for|wait4x")
_FILE_CONTENT = re.compile(r"\$\(cat [^\s()]{1,200}\)")
"""Matches a token or a password in the middle of a command, which must not end that command."""
_KUBECTL_REQUEST = re.compile(rf"\s(?:{KUBECTL_REQUESTS.pattern})(?!\S)")
_KUBECTL_ELSEWHERE = re.compile(r"\s(?:--(?:client|local|dry-run|help|kubeconfig|context|server)|-s)\b|KUBECONFIG=")
"""With these options, kubectl may ask another cluster, or none."""

_MAY_SKIP_THE_REST = re.compile(r"(?:\A|\b(?:do|then|else)\s|\{)\s*(?:if|case)\s|\(\)\s*\{|\bexit(?: 0|\s*\Z)")
"""Matches a branch, the head of a function, or an exit without an error."""
_HAS_ANOTHER_WAY = re.compile(r"\|\|(?!\s*exit [1-9])|(?<!\|)\|(?!\||\s*grep)|&&\s*[\[!]|\]\s*&&|\btest\s|\s(?:#|--\s)")
"""Matches a statement with a second condition, a pipe that hides its result, a comment, or a further command."""
API_HOST = "kubernetes.default.svc"
_API_SERVICE = api.Service(metadata=api.ObjectMeta(name="kubernetes"), source=api.Source("", 0))


@frozen
class Call:
    """A connection from a script to a Service."""

    service: api.Service
    is_certain: bool
    """Whether a known client program connects, and the script does not ignore its failure."""
    destination: Destination = Destination()


@frozen
class Statement:
    """A part of a script between semicolons or ends of lines."""

    text: str
    is_certain: bool
    """Whether the script does not ignore its failure."""
    is_unconditional: bool
    """Whether the script also has no way around it. Only such a statement can make a mistake certain."""


class Hosts:
    """The Services of a cluster by their names in DNS. That of the API server always exists."""

    def __init__(self, services: Iterable[api.Service]) -> None:
        self._services = {(each.metadata.namespace, each.metadata.name): each for each in (_API_SERVICE, *services)}

    def service(self, host: str, namespace: str) -> api.Service | None:
        """The Service that a host name means in a namespace, also through an ExternalName or the name of a pod."""
        found = self._resolved(host, namespace)
        if found is not None and found.type == "ExternalName":
            found = self._resolved(found.external_name, namespace) if ".svc" in found.external_name else None
        return found

    def _resolved(self, host: str, namespace: str) -> api.Service | None:
        labels = host.rstrip(".").split(".")
        if "svc" in labels[2:]:
            end = labels.index("svc", 2)
            return self._services.get((labels[end - 1], labels[end - 2]))
        of_pod = len(labels) > 1 and labels[0].rpartition("-")[2].isdecimal()
        for name, *rest in (labels, labels[1:]) if of_pod else (labels,):
            found = self._services.get((rest[0] if rest else namespace, name)) if len(rest) < 2 else None
            if found is not None:
                return found
        return None

    def named(self, key: str, text: str, namespace: str) -> Iterator[api.Service]:
        """The Services that appear as hosts in the value of a setting or in a file."""
        if NOT_NEEDED.search(key) or "scrape_configs" in text:
            return
        text = _COMMENT.sub("", text)
        for match, service in self._matches(text, namespace):
            before = text[max(match.start() - _CONTEXT, 0) : match.start()].rpartition("\n")[2]
            inner = _KEY.search(before)
            is_whole = match[0] in (each.strip() for each in text[:_CONTEXT].split(","))
            name = key if is_whole else inner[1] if inner else ""
            is_host = _is_host(match, before, service) or HOST_KEY.search(name)
            if is_host and not NOT_NEEDED.search(before.rpartition(" -")[2]):
                yield service

    def called(self, script: str, namespace: str, variables: Mapping[str, str] = _NO_VARIABLES) -> Iterator[Call]:
        """The Services that a script connects to, or at least names as hosts. variables: its environment."""
        for statement in statements_of(_OWN_NAMESPACE.sub(namespace, script)):
            for command in _SEPARATOR.split(statement.text):
                words = (word.strip("\"'(") for word in command.split())
                program = next((word for word in words if not _BEFORE_PROGRAM.fullmatch(word)), "").rpartition("/")[2]
                for call in self._called(program, command, namespace, variables, is_certain=statement.is_certain):
                    is_certain = call.destination.is_certain and statement.is_unconditional
                    yield evolve(call, destination=evolve(call.destination, is_certain=is_certain))

    def _called(
        self, program: str, command: str, namespace: str, variables: Mapping[str, str], *, is_certain: bool
    ) -> Iterator[Call]:
        if program == "kubectl" and _KUBECTL_REQUEST.search(command) and not _KUBECTL_ELSEWHERE.search(command):
            yield Call(_API_SERVICE, is_certain=is_certain)
        is_lookup = LOOKUPS.fullmatch(program)
        if not (is_lookup or CLIENTS.fullmatch(program) or "/dev/tcp/" in command):
            named = () if program in ("echo", "printf") else self.named("", command, namespace)
            yield from (Call(service, is_certain=False) for service in named)
            return
        start = command.find(program) + len(program) if "/dev/tcp/" not in command else 0
        hosts, words = list[tuple[re.Match[str], api.Service]](), list[tuple[re.Match[str], api.Service]]()
        for match, service in self._matches(command, namespace):
            before = command[max(match.start() - _CONTEXT, 0) : match.start()]
            key = _KEY.search(before)
            if _is_host(match, before, service) or (key and HOST_KEY.search(key[1])):
                hosts.append((match, service))
            elif match.start() > start and before.rstrip("\"'").endswith(" ") and not _NO_HOST_FLAG.search(before):
                words.append((match, service))
        takes_a_word = not re.search(r"sql|pg_|maria|-cli|mongo", program)  # for these a bare word is a database
        for match, service in hosts or (words if takes_a_word else ()):
            if is_lookup:
                lookup = Destination(is_lookup=True, names_a_pod=names_a_pod(match[0], service.metadata.name))
                yield Call(service, is_certain and service.cluster_ip == "None", lookup)
            else:
                yield Call(service, is_certain, destination_of(program, match, service.metadata.name, variables))

    def _matches(self, text: str, namespace: str) -> Iterator[tuple[re.Match[str], api.Service]]:
        for match in _NAME.finditer(text):
            service = self.service(match[0], namespace)
            if service is not None:
                yield match, service


def statements_of(script: str) -> Iterator[Statement]:
    """The statements of a script, without its lines of comments."""
    script = _FILE_CONTENT.sub("$FILE", _COMMENT.sub("", script).replace("\\\n", " "))
    statements, stops_on_failure = re.split(r"[\n;]", script.rstrip("; \n")), _STOPS_ON_FAILURE.search(script)
    given_up = set() if _ENDS_WITH_ERROR.search(script) else {*_in_loops_that_give_up(statements)}
    may_be_skipped = False
    last_way_out = max((n for n, each in enumerate(statements[:-1], 1) if _LEAVES_LOOP.search(each)), default=0)
    for number, statement in enumerate(statements, 1):
        sets_exit_code = stops_on_failure or number == len(statements) or waits(statement)
        ends_condition = "".join(statements[number : number + 1]).split()[:1] == ["do"]
        may_fail = _IGNORES_FAILURE.search(statement) or (ends_condition and _WAITS_FOR_FAILURE.search(statement))
        is_certain = bool(sets_exit_code) and not may_fail and number not in given_up
        may_be_skipped |= bool(_MAY_SKIP_THE_REST.search(statement))
        has_a_way_around = may_be_skipped or number < last_way_out or _HAS_ANOTHER_WAY.search(statement)
        yield Statement(statement, is_certain, is_unconditional=is_certain and not has_a_way_around)


def waits(script: str) -> bool:
    """Whether a script tries again until it succeeds, instead of failing."""
    return bool(_LOOP.search(script))


def _is_host(match: re.Match[str], before: str, service: api.Service) -> bool:
    """Whether a name can only be a host: it has a domain, it is in a URL, or a port of the Service follows."""
    after = match.string[match.end() : match.end() + _CONTEXT]
    if re.match(r"://|(?::[^\s/@,]*)?@", after):  # the scheme or the user of a URL
        return False
    port = _PORT.match(after)
    ports = {"$", *(str(number) for each in service.ports for number in (each.port, each.target_port))}
    has_port = port is not None and (port[1] in ports or not service.ports) and not before.endswith("/")
    return ".svc" in match[0] or has_port or bool(_IN_URL.search(before))


def _in_loops_that_give_up(statements: Sequence[str]) -> Iterator[int]:
    """The numbers of the statements in loops with two ways out, such as a `break` and a limited number of attempts."""
    begin, is_left, is_endless, depth = 0, False, False, 0
    for number, statement in enumerate(statements, 1):
        first_word = statement.split()[:1]
        if _BEGINS_LOOP.search(statement):
            if not depth:
                begin, is_left, is_endless = number, False, False
            is_endless |= bool(_ENDLESS_LOOP.search(statement))
            depth += 1
        is_left |= bool(_LEAVES_LOOP.search(statement))
        if depth and first_word == ["done"]:
            depth -= 1
            if is_left and not (depth or is_endless):
                yield from range(begin, number)
