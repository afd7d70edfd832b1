"""Lists the objects of a cluster with the user's kubectl. `get` is the only command that is used."""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Callable
from typing import Any

from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.data_classes import frozen

TIMEOUT = "--request-timeout=60s"

Object = dict[str, Any]


class ForbiddenError(Exception):
    """The user may not list a kind."""


@frozen(kw_only=True)
class Kubectl:
    """The user's kubectl, for one cluster."""

    context: str
    scope: tuple[str, ...]
    """The options that choose the namespaces; empty for the namespace of the context."""

    def objects(self, resource: str, reduced: Callable[[Object], Object | None]) -> list[Object]:
        """The objects of a kind. Each is reduced as soon as it is decoded, and left out if nothing remains."""

        def decoded(value: Object) -> Object | None:
            metadata = value.get("metadata")
            is_stored = "kind" in value and isinstance(metadata, dict) and "uid" in metadata
            return reduced(value) if is_stored else value

        return list(filter(None, self._json(resource, *self.scope, "-o", "json", hook=decoded).get("items") or ()))

    def lines(self, resource: str, template: str) -> list[str]:
        """The output of a Go template for the objects of a kind."""
        return self._get(resource, *self.scope, "-o", f"go-template={template}").splitlines()

    def versions(self) -> dict[str, str]:
        """The preferred version of each API group that the cluster has."""
        groups = self._json("--raw", "/apis").get("groups") or ()
        return {each["name"]: each["preferredVersion"]["version"] for each in groups}

    def _json(self, *words: str, hook: Callable[[Object], Object | None] | None = None) -> Object:
        try:
            found = json.loads(self._get(*words) or "{}", object_hook=hook)
        except ValueError:
            found = None
        if not isinstance(found, dict):
            raise UsageError(f"--live: kubectl get {' '.join(words)} prints no JSON object; try this command")
        return found

    def _get(self, *words: str) -> str:
        """The output; empty if the cluster has no such kind. Raises ForbiddenError, and UsageError for other errors."""
        if not shutil.which("kubectl"):
            raise UsageError(
                "--live: kubectl is not installed; install it, or write -f FILE with what kubectl get -o yaml prints"
            )
        command = ["kubectl", *(["--context", self.context] if self.context else []), "get", *words, TIMEOUT]
        ran = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=False)
        said = ran.stderr.decode(errors="replace").strip()
        if not ran.returncode:
            return ran.stdout.decode(errors="replace")
        if "(Forbidden)" in said:
            raise ForbiddenError
        if "doesn't have a resource type" in said:
            return ""
        raise UsageError(f"--live: kubectl get: {said.splitlines()[-1] if said else f'exit code {ran.returncode}'}")
