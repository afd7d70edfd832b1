"""The check file: what to check, in YAML. Every key is optional.

    target: hello-server
    faults: {stop-control-plane: {budget: 1, heals: false}, crash-node: 1}
    actions: [{scale: deployment/hello-server, replicas: 2..4}, {drain: multinode-nodeport-worker}]
    properties: [replicas-converge]
    bounds: {seconds: 60}
    scope: {timing: untimed}
    drill: {accept: ["worker-lost<=60s"]}

Paths are relative to the file. Errors read FILE:LINE: FIELD: message.
"""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path
from typing import Any

from attrs import field

from clusterproof.checker.inputs.targets.bound_keys import BOUNDS
from clusterproof.checker.inputs.targets.check_file_keys import DRILL, FAULT, KEYS, SWITCH, UNDETERMINED
from clusterproof.checker.inputs.targets.errors import UsageError, dashed
from clusterproof.checker.inputs.targets.request import (
    ActionChoice,
    DeclaredNeed,
    DrillChoice,
    FaultChoice,
    Request,
    bound_value,
    parse_budget,
)
from clusterproof.data_classes import define


def read_check_file(path: Path) -> Request | None:
    """The request in a check file; None if it contains manifests. Raises ManifestError with file, line, field."""
    from clusterproof.models.kubernetes.manifests.document import Document
    from clusterproof.models.kubernetes.manifests.errors import ManifestError
    from clusterproof.models.kubernetes.manifests.fields import Fields
    from clusterproof.models.kubernetes.manifests.files import read_text
    from clusterproof.models.kubernetes.manifests.yaml_tree import MapNode, parse_documents

    documents = parse_documents(read_text(path), str(path), unique_keys=True)
    if any(isinstance(node, MapNode) and {"apiVersion", "kind"} & set(node.entries) for node in documents):
        return None
    if len(documents) > 1:
        message = "a check file is one document; remove the others"
        raise ManifestError(str(path), documents[1].line, "document", message)
    if not documents:
        raise ManifestError(str(path), 1, "document", "is empty; write for example manifests: k8s/")
    return _Reader(Fields.of(documents[0], "", Document(str(path), "check")), path.parent).request()


@define
class _Reader:
    """Reads the keys of one check file."""

    top: Any
    directory: Path
    places: dict[str, str] = field(init=False, factory=dict)

    def request(self) -> Request:
        top = self.top
        _refuse_unknown(top, KEYS, "a check file")
        self._record_place("target", top, "target")
        self._refuse_empty_paths()
        allowed = top.choice("undetermined", UNDETERMINED, "forbid")
        return Request(
            target=self._target(top.text("target", "") or ""),
            namespace=top.text("namespace", ""),
            nodes=self._path(top.text("nodes", "")),
            cluster=self._path(top.text("cluster", "")),
            manifests=tuple(map(self._path, self._texts("manifests"))),
            actions=self._actions(),
            faults=self._faults(),
            properties=self._properties(),
            bounds=self._bounds(),
            settings=self._settings(),
            reductions=self._is_on("reductions"),
            allow_undetermined=allowed == "allow",
            accept=self._accept(),
            drill=self._drill(),
            needs=self._needs(),
            places=self.places,
        )

    def _refuse_empty_paths(self) -> None:
        """Refuse a key whose paths are missing or commented out. Otherwise the built-in example would be checked."""
        for name in ("target", "manifests", "nodes", "cluster"):
            is_empty = name in self.top.node.entries and not all(self._texts(name) or [""])
            if is_empty and not self.top.has("target"):
                self.top.fail(name, "is empty; write what to check, or remove the line")

    def _is_on(self, name: str) -> bool:
        """`on` or `off`, which YAML reads as booleans unless they are quoted. Default: on."""
        from clusterproof.models.kubernetes.manifests.yaml_tree import ScalarNode

        entry = self.top.node.entries.get(name)
        if entry is not None and isinstance(entry.node, ScalarNode) and isinstance(entry.node.value, bool):
            return entry.node.value
        return bool(self.top.choice(name, SWITCH, "on") == "on")

    def _accept(self) -> tuple[str, ...]:
        self._record_place("accept", self.top, "accept")
        return self._texts("accept")

    def _drill(self) -> DrillChoice | None:
        fields = self.top.fields("drill")
        if fields is None:
            return DrillChoice() if self.top.has("drill") else None
        _refuse_unknown(fields, DRILL, "a drill")
        for name in DRILL:
            self._record_place(f"drill.{name}", fields, name)
        lists: dict[str, Any] = {name: self._texts(name, fields) for name in DRILL}
        return DrillChoice(**lists)

    def _needs(self) -> tuple[DeclaredNeed, ...]:
        workloads = self.top.fields_or_empty("needs")
        return tuple(
            DeclaredNeed(
                workload=workload,
                service=service,
                purposes=", ".join(self._texts(service, services)),
                file=services.document.file,
                line=services.line_of(service),
            )
            for workload in workloads.names()
            for services in [workloads.fields_or_empty(workload)]
            for service in services.node.entries
        )

    def _record_place(self, key: str, fields: Any, name: str) -> None:
        if fields.has(name):
            self.places[key] = f"{fields.document.file}:{fields.line_of(name)}: {fields.place(name)}"

    def _path(self, text: str) -> str:
        return str(self.directory / text) if text else ""

    def _target(self, text: str) -> str:
        """The target: a path or `FILE.py:system` is relative to the file, other names stay unchanged."""
        file, colon, attribute = text.rpartition(":")
        if colon and file.endswith(".py"):
            return f"{self._path(file)}:{attribute}"
        beside = self.directory / text
        return str(beside) if text and not colon and ("/" in text or "." in text) and beside.exists() else text

    def _texts(self, name: str, within: Any = None) -> tuple[str, ...]:
        """A list of strings, or one string. within: the mapping that has the key; default: the whole file."""
        from clusterproof.models.kubernetes.manifests.yaml_tree import ScalarNode

        fields = self.top if within is None else within
        entry = fields.node.entries.get(name)
        if entry is not None and isinstance(entry.node, ScalarNode) and entry.node.value is not None:
            return (fields.text(name, ""),)
        texts: tuple[str, ...] = fields.texts(name)
        return texts

    def _properties(self) -> tuple[str, ...]:
        names = self._texts("properties")
        for name in names:
            self._record_place(f"properties.{dashed(name)}", self.top, "properties")
        return names

    def _scalars(self, name: str) -> dict[str, str]:
        """The values of a mapping, as they would be typed after an option."""
        from clusterproof.models.kubernetes.manifests.yaml_tree import ScalarNode

        fields = self.top.fields(name)
        texts: dict[str, str] = {}
        for key in () if fields is None else fields.names():
            node = fields.node.entries[key].node
            if not isinstance(node, ScalarNode):
                fields.fail(key, "must be one value, such as 3, 30s or false")
            if node.value is not None:
                texts[key] = str(node.value).lower() if isinstance(node.value, bool) else node.number
        return texts

    def _settings(self) -> dict[str, str]:
        texts = self._scalars("scope")
        fields = self.top.fields("scope")
        for key in texts:
            if key in ("true", "false"):
                fields.fail(key, 'was written as y, n, yes, no, on or off, a boolean; quote it, for example "n"')
            self._record_place(f"scope.{key}", fields, key)
        return texts

    def _bounds(self) -> dict[str, float | None]:
        texts = self._scalars("bounds")
        fields = self.top.fields("bounds")
        if fields is None:
            return {}
        _refuse_unknown(fields, BOUNDS, "bounds")
        found: dict[str, float | None] = {}
        for name, text in texts.items():
            try:
                found[name] = bound_value(name, text, name)
            except UsageError as error:
                fields.fail(name, str(error).partition(": ")[2])
        return found

    def _faults(self) -> dict[str, FaultChoice]:
        fields = self.top.fields("faults")
        if fields is None:
            return {}
        found: dict[str, FaultChoice] = {}
        for name in fields.names():
            self._record_place(f"faults.{dashed(name)}", fields, name)
            found[dashed(name)] = self._fault(fields, name)
        return found

    def _fault(self, fields: Any, name: str) -> FaultChoice:
        from clusterproof.models.kubernetes.manifests.yaml_tree import MapNode

        if not isinstance(fields.node.entries[name].node, MapNode):
            return FaultChoice(budget=self._budget(fields, name))
        nested = fields.fields(name)
        _refuse_unknown(nested, FAULT, "a fault")
        budget = self._budget(nested, "budget") if nested.has("budget") else 1
        return FaultChoice(budget=budget, heals=nested.boolean("heals", default=True))

    def _budget(self, fields: Any, name: str) -> Any:
        given = fields.integer_or_text(name)
        try:
            return parse_budget(str(given), name)
        except UsageError as error:
            fields.fail(name, str(error).partition(": ")[2])

    def _actions(self) -> tuple[ActionChoice, ...]:
        return tuple(self._action(fields) for fields in self.top.items("actions"))

    def _action(self, fields: Any) -> ActionChoice:
        from clusterproof.models.kubernetes.components.user_commands import COMMANDS, PARAMETERS

        _refuse_unknown(fields, (*COMMANDS, *PARAMETERS, "budget"), "an action")
        named = [name for name in fields.node.entries if name in COMMANDS]
        if len(named) != 1:
            raise fields.error(f"says {' and '.join(named) or 'nothing'} to do; write one of {', '.join(COMMANDS)}")
        command = COMMANDS[named[0]]
        name = command.name
        what = (
            fields.text(name, "")
            if command.any_object
            else fields.required_text(name, ("write a name, such as a node or deployment/NAME"))
        )
        taken = {each.name: each for each in command.parameters}
        for parameter, takers in PARAMETERS.items():
            is_missing = parameter in taken and taken[parameter].is_needed and not fields.has(parameter)
            if is_missing or (fields.has(parameter) and parameter not in taken):
                whose = " and ".join(each.name for each in takers)
                fields.fail(parameter, f"belongs to {whose}; write {takers[0].example}")
        given = {each.field: each.read(fields) for each in taken.values() if fields.has(each.name)}
        return ActionChoice(
            action=name,
            object_name=self._path(what) if name == "apply" else what,
            budget=fields.integer("budget", 1, minimum=1),
            place=f"{fields.document.file}:{fields.line_of(name)}: {fields.place(name)}",
            **given,
        )


def _refuse_unknown(fields: Any, known: Collection[str], whose: str) -> None:
    from clusterproof.models.kubernetes.manifests.fields import did_you_mean

    for name in fields.node.entries:
        if name not in known:
            hint = did_you_mean(name, known) or f"; write one of {', '.join(known)}"
            fields.fail(name, f"{whose} has no such key{hint}")
