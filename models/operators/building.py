"""Turns the arguments of `operator_system` into a model: reads the files, and imports the operator."""

from __future__ import annotations

import sys
from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from types import ModuleType
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.models.kubernetes.api.rest.values import Body
from clusterproof.models.operators.api_server import (
    ApiServer,
    CrdError,
    Fresh,
    Kind,
    NotModelledError,
    Objects,
    Request,
    Response,
)
from clusterproof.models.operators.api_server.etcd import SYSTEM_NAMESPACES
from clusterproof.models.operators.model import UserCommand
from clusterproof.models.operators.running.loading import Program
from clusterproof.models.operators.running.memory import Memory
from clusterproof.models.operators.running.outside import Service, StandIn, service_for
from clusterproof.models.operators.running.plain_api import Api
from clusterproof.models.operators.running.reconcile_function import ReconcileFunction
from clusterproof.models.operators.running.rerun import Runner, constant_reply
from clusterproof.models.operators.running.sandbox import Sandbox, Unwind
from clusterproof.models.operators.scenario import Apply, Delete, Edit, UserStep, Wait, objects_in
from clusterproof.models.operators.transports import NetworkError, intercepted
from clusterproof.models.operators.world import BEGINNING, ServiceCall

_DEFINITION = "CustomResourceDefinition"
_MAX_SLEEPS = 20


def server_for(definitions: Sequence[Body], objects: Sequence[Body]) -> tuple[ApiServer, list[str]]:
    """An API server for some objects, and the names of the definitions that were generated for unknown kinds."""
    crds = {each["metadata"]["name"]: each for each in (*definitions, *objects) if each["kind"] == _DEFINITION}
    try:
        known = {(each.group, each.kind) for each in ApiServer(crds.values()).kinds}
        unknown = {(each["apiVersion"].rpartition("/")[0], each["kind"]): each for each in objects}
        guessed = (
            [] if crds else [_guessed_crd(body) for key, body in unknown.items() if key not in known and "." in key[0]]
        )
        return ApiServer([*crds.values(), *guessed]), [each["metadata"]["name"] for each in guessed]
    except CrdError as error:
        raise SpecError(f"crds: {error}") from None


def _guessed_crd(body: Body) -> Body:
    group, _, version = body["apiVersion"].rpartition("/")
    word = body["kind"].lower()
    ends_in_y = word.endswith("y") and word[-2:-1] not in "aeiou"
    plural = f"{word[:-1]}ies" if ends_in_y else f"{word}es" if word.endswith(("s", "x", "ch", "sh")) else f"{word}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    served = {"name": version, "served": True, "storage": True, "schema": schema, "subresources": {"status": {}}}
    spec = {
        "group": group,
        "scope": "Namespaced",
        "names": {"kind": body["kind"], "plural": plural},
        "versions": [served],
    }
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": _DEFINITION,
        "metadata": {"name": f"{plural}.{group}"},
        "spec": spec,
    }


def kind_named(server: ApiServer, name: str, api_version: str = "") -> Kind:
    """A kind that the user names. Raises SpecError."""
    try:
        return server.kind(name, api_version)
    except LookupError as error:
        raise SpecError(f"{error} in crds=") from None


def script_of(server: ApiServer, user: Sequence[UserStep], here: Path) -> Iterator[UserCommand]:
    """Turn the user's steps into commands, one for each object."""
    applied: dict[tuple[Kind, str, str], Body] = {}
    for step in user:
        if isinstance(step, Wait):
            yield UserCommand("wait", None, "", "", {"seconds": step.seconds})
        elif isinstance(step, Apply):
            for body in (each for each in objects_in(step.manifests, here) if each["kind"] != _DEFINITION):
                kind, name = kind_named(server, body["kind"], body["apiVersion"]), body["metadata"]["name"]
                namespace = (body["metadata"].get("namespace") or "default") if kind.namespaced else ""
                yield UserCommand(
                    "apply", kind, namespace, name, body, _apply_patch(applied.get((kind, namespace, name), {}), body)
                )
                applied[kind, namespace, name] = body
        else:
            parts = step.target.split("/")
            if len(parts) not in (2, 3) or not all(parts):
                raise SpecError(f'"{step.target}" names no object.\n  write "Kind/name" or "Kind/namespace/name"')
            kind, namespace = kind_named(server, parts[0]), "".join(parts[1:-1])
            found = [key[1] for key in applied if (key[0].resource, key[2]) == (kind.resource, parts[-1])]
            if not namespace and len({*found}) > 1:
                message = f'"{step.target}" names objects in several namespaces.\n'
                raise SpecError(message + f'  write "{parts[0]}/{found[0]}/{parts[-1]}" or another of them')
            if isinstance(step, Delete):
                yield UserCommand(
                    "delete", kind, namespace, parts[-1], {"propagationPolicy": step.cascade.capitalize()}
                )
            else:
                yield UserCommand("edit", kind, namespace, parts[-1], step.changes)


def checked_steps(user: object) -> list[UserStep]:
    """The argument `user` as a list. Raises SpecError."""
    steps = [*user] if isinstance(user, list | tuple) else [user]
    known = [each for each in steps if isinstance(each, Apply | Edit | Delete | Wait)]
    if not steps or len(known) < len(steps):
        raise SpecError('user is no list of steps.\n  write e.g. user=[apply("db.yaml"), delete("Database/db")]')
    return known


def _apply_patch(last: Body, body: Body) -> Body:
    """The merge patch of `kubectl apply`. It removes the fields that the last manifest had and this one lacks."""
    inner = {
        key: _apply_patch(last[key], body[key])
        for key in last
        if all(isinstance(each.get(key), dict) for each in (last, body))
    }
    return dict.fromkeys(last) | body | inner


@define(eq=False)
class Setup:
    """The cluster before the operator starts. It answers the requests that the operator sends while it is imported."""

    server: ApiServer
    services: tuple[Service, ...]
    objects: Objects = ()
    requests: list[Request | ServiceCall] = field(factory=list)
    _request_count: int = 0

    def create(self, existing: Sequence[Body], script: Sequence[UserCommand]) -> None:
        """Create the objects that are there at the start, and the namespaces that no step creates."""
        made = {each.name for each in script if each.kind and each.kind.resource == "namespaces"}
        made |= {each["metadata"]["name"] for each in existing if each["kind"] == "Namespace"}
        needed = {each["metadata"].get("namespace") for each in existing} | {each.namespace for each in script}
        names = sorted(filter(None, needed - made - {*SYSTEM_NAMESPACES}))
        namespaces: list[Body] = [
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": each}} for each in names
        ]
        for body in sorted([*namespaces, *existing], key=lambda each: each["kind"] != "Namespace"):
            if body["kind"] != _DEFINITION:
                kind = kind_named(self.server, body["kind"], body["apiVersion"])
                response = self._handle(
                    Request.of("POST", kind.path(body["metadata"].get("namespace") or "default"), body)
                )
                if response.code >= 400:
                    raise SpecError(f"existing: the API server refuses an object: {response.body().get('message')}")

    def send(self, request: Request) -> Response:
        """Answer a request of code that is being imported."""
        if "://" in request.path:
            return self.ask(request)
        if constant := constant_reply(self.server, request):
            return constant
        self.requests.append(request)
        return self._handle(request)

    def ask(self, request: Request | ServiceCall) -> Response:
        """Answer a call of a service outside the cluster, without changing the service."""
        self.requests.append(request)
        service = service_for(self.services, request)
        return service.answer(service.fields_at_start(), request, 0)[1]

    def _handle(self, request: Request) -> Response:
        self._request_count += 1
        fresh = Fresh.numbered(self._request_count, "2030-01-01T00:00:00Z")._replace(
            version=f"7770{self._request_count:09}"
        )
        try:
            self.objects, response = self.server.handle(self.objects, request, fresh)
        except NotModelledError as error:
            raise SpecError(str(error)) from None
        return response


@define(eq=False)
class Loader:
    """Imports an operator, with stand-ins for its services."""

    setup: Setup
    here: Path
    program: Program = field(factory=Program)
    runner: Runner = field(init=False)
    registry: Any = None
    """The registry of kopf handlers; None if the operator has none."""
    stand_ins: dict[str, StandIn] = field(init=False)
    random_variables: list[str] = field(factory=list)
    """The global variables that got random values during the import."""

    def __attrs_post_init__(self) -> None:
        self.runner = Runner(self.setup.server, self.program, Memory(self.program.is_own))
        self.runner.answer_at_import = self.setup.ask
        self.stand_ins = {
            each.name: StandIn(each, self.runner.send) for each in self.setup.services if not each.is_http
        }

    def load(self, source: object) -> None:
        """Import the code. Raises SpecError or UserCodeError."""
        is_file = isinstance(source, str | Path)
        with self._startup_sandbox(str(source)) as sandbox, _own_kopf_registry(is_file) as registry:
            sandbox.on_draw = lambda: self.random_variables.extend(filter(None, [self.program.variable_being_drawn()]))
            self.program.load(source, self.here)
            self.registry = None if self.program.function else registry()
        if self.registry is None and self.program.function is None:
            self.program.function = getattr(self.program.main, "reconcile", None)
            if self.program.function is None:
                message = f"{source} has no kopf handlers and no function reconcile.\n"
                raise SpecError(message + '  name the function that reconciles one object: "FILE.py:FUNCTION"')

    @contextmanager
    def _startup_sandbox(self, who: str) -> Generator[Sandbox]:
        sandbox = Sandbox(seed=0, now=BEGINNING)

        def stop_polling(_seconds: float) -> None:
            if sandbox.sleeps > _MAX_SLEEPS:
                sandbox.refuse("polls in vain (is something missing in crds= or existing=?)")

        sandbox.on_sleep = stop_polling
        try:
            with intercepted(self.setup.send, self.setup.send), sandbox.entered():
                yield sandbox
        except Unwind:
            message = f"{who} {sandbox.refused} at its start, which is not modelled.\n"
            raise SpecError(
                message + "  replace that call, e.g. with unittest.mock.patch around operator_system"
            ) from None
        except NetworkError as error:
            raise SpecError(
                f"{who}: {error}\n  replace that call, e.g. with unittest.mock.patch around operator_system"
            ) from None
        except SpecError:
            raise
        except (Exception, SystemExit) as error:
            raise UserCodeError(who, error.__cause__ or error) from error

    def use_function(self, kind: Kind, owned: Sequence[str], watched: Sequence[str]) -> None:
        """Use the reconcile function as the operator."""
        function, server = self.program.function, self.setup.server
        assert function is not None

        def offered(namespace: str) -> Mapping[str, object]:
            return {"api": Api(server, self.runner.send, namespace or "default"), **self.stand_ins}

        kinds = (tuple(kind_named(server, each) for each in names) for names in (owned, watched))
        operator = self.runner.operator = ReconcileFunction(
            self.program, function, kind, next(kinds), next(kinds), offered
        )
        self._track_variables([function], operator.parameters)

    def use_kopf(self, without: Sequence[str]) -> Any:
        """Use the kopf handlers as the operator, and return it."""
        from clusterproof.models.operators.running import kopf_handlers  # noqa: PLC0415  (kopf is optional)

        runner, setup, memory = self.runner, self.setup, self.runner.memory
        registry = kopf_handlers.leave_out(self.registry, without)
        operator = runner.operator = kopf_handlers.KopfHandlers(
            self.program, memory, setup.server, registry, runner.send
        )
        self._track_variables(operator.roots, ())
        objects, before = setup.objects, len(setup.requests)
        with self.program.importable(), self._startup_sandbox("a startup handler") as sandbox:
            operator.start_up(operator.settings)
            operator.reruns_startup = len(setup.requests) > before or sandbox.used_random
            if operator.reruns_startup:
                setup.objects = objects
                del setup.requests[before:]
                memory.reset()
            memory.adopt_changes()
        return operator

    def _track_variables(self, roots: Sequence[object], parameters: Sequence[str]) -> None:
        """Put the stand-ins into the operator's modules, and track its variables."""
        program, unused = self.program, {*self.stand_ins} - {*parameters}
        finder = Memory(program.is_own)
        finder.track([*roots, *program.modules()])
        for variables in finder.modules():
            program.prepare(variables, self.runner.caches.stand_in)
            for name, stand_in in self.stand_ins.items():
                first, *inside = name.split(".")
                if first in variables and name not in parameters:
                    program.replacements.append((variables, first, _with_attribute(variables[first], inside, stand_in)))
                    unused.discard(name)
        if unused:
            message = f"outside: the operator has no global variable or parameter {min(unused)}.\n"
            raise SpecError(message + "  write the name by which its code calls the service, or the service's URL")
        with program.importable():
            self.runner.memory.track([*roots, *program.modules()])


def _with_attribute(owner: object, path: Sequence[str], value: object) -> object:
    """A proxy for `owner` in which one attribute path is replaced, such as `client` of `boto3`."""
    if not path:
        return value
    proxy = ModuleType("stand-in")
    vars(proxy).update({path[0]: _with_attribute(getattr(owner, path[0], None), path[1:], value)})
    vars(proxy)["__getattr__"] = partial(getattr, owner)
    return proxy


@contextmanager
def _own_kopf_registry(is_private: bool) -> Generator[Callable[[], Any]]:
    """Collect the handlers that are registered inside the block, even if the block is the first to import kopf."""
    outer = sys.modules["kopf"].get_default_registry() if is_private and "kopf" in sys.modules else None
    if outer is not None:
        sys.modules["kopf"].set_default_registry(sys.modules["kopf"].OperatorRegistry())

    def registry() -> Any:
        found = sys.modules["kopf"].get_default_registry() if "kopf" in sys.modules else None
        parts = [getattr(found, name, None) for name in ("_changing", "_watching", "_spawning")]
        return found if any(each and each.get_all_handlers() for each in parts) else None

    try:
        yield registry
    finally:
        if is_private and "kopf" in sys.modules:
            sys.modules["kopf"].set_default_registry(outer or sys.modules["kopf"].OperatorRegistry())
