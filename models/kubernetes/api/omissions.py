"""The parts of the user's cluster that are missing from the manifests that were read."""

from __future__ import annotations

from enum import Enum

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import Source


class Reason(Enum):
    """Why something is missing. The values are those of `--json`."""

    REMOTE = "remote"
    """It is in another repository, and the user did not allow fetching."""
    NO_PROGRAM = "program missing"
    NOT_ALLOWED = "no programs"
    """It needs a program, and a check file starts none."""
    FAILED = "rendering failed"
    VALUES = "values missing"
    """It is a chart that does not render with its defaults."""
    PLUGIN = "plugin"
    """A plugin or a post-renderer makes or changes it."""
    TOOL = "other tool"
    """A tool that is not run deploys it, such as helmfile or Terraform."""
    GENERATOR = "generator"
    """An ApplicationSet has a generator that needs more than the repository."""
    FIELD = "field not understood"
    """An object of Flux or Argo CD has a field that may change what it deploys, and that is not applied."""
    VARIABLE = "variable"
    """It has a variable whose value is not in the repository."""
    REFUSED = "refused"
    """Kubernetes would refuse it."""
    OPERATOR = "operator"
    """A controller that is not simulated makes its pods."""
    NOT_GIVEN = "not in the files"
    """A dump has its pods only."""
    FORBIDDEN = "forbidden"
    """The user may not read objects of this kind from the cluster."""
    INTERRUPTED = "interrupted"


@frozen(kw_only=True)
class Omission:
    """One object, chart or file that is missing."""

    kind: str
    """Such as HelmRelease, Keycloak, chart or file."""
    name: str
    """Empty for all objects of the kind."""
    reason: Reason
    detail: str = ""
    """The missing requirement or the error, in one line."""
    source: Source | None = None
    """The place where the user's files name it."""

    @property
    def advice(self) -> str:
        """The detail, with what the user can do about it."""
        return _ADVICE.get(self.reason, "{}").format(self.detail or self.reason.value)


_ADVICE = {
    Reason.REMOTE: "needs {}; add --fetch to download it",
    Reason.NOT_ALLOWED: "needs {}, and a check file starts no program; name the folder with -f on the command line",
    Reason.VALUES: "{}; give its values with --values FILE",
    Reason.PLUGIN: "needs {}, which is not run; render it yourself, and pipe the result into -f -",
    Reason.TOOL: "needs {}, which is not run; pipe what it renders into -f -, or drill the cluster with --live",
    Reason.FIELD: "has {}, which is not applied, so other objects may be deployed; drill the cluster with --live",
    Reason.GENERATOR: "has {}, which is not evaluated; write the Applications with argocd appset generate",
}
