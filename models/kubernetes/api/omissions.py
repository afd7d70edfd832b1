"""The parts of the user's cluster that are missing from the manifests that were read."""

from enum import Enum

from attrs import field

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import Source
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.wording import listed


class Reason(Enum):
    """Why something is missing. The values are those of `--json`."""

    REMOTE = "remote"
    """It is in another repository, and the user did not allow fetching."""
    NEVER_FETCHED = "never downloaded"
    """It is somewhere else, and fetching would not get it, such as an OCI artifact of Flux."""
    NO_PROGRAM = "program missing"
    NOT_ALLOWED = "no programs"
    """It needs a program, and `manifests` in a check file starts none."""
    NO_CONSENT = "no consent"
    """A command prints it, and the user did not allow commands."""
    UNLISTED = "not listed"
    """It is a chart or kustomization below a declared folder of plain files."""
    FAILED = "rendering failed"
    DOWNLOAD = "download failed"
    VALUES = "values missing"
    """It is a chart that does not render with its defaults, or that gets other values."""
    PLUGIN = "plugin"
    """A plugin makes or changes it."""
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
    DOUBTFUL = "invalid, maybe not deployed"
    """Kubernetes would refuse it, but it is only a guess that it is deployed."""
    OPERATOR = "operator"
    """A controller that is not simulated makes its pods."""
    NOT_GIVEN = "not in the files"
    """A dump has its pods only."""
    FORBIDDEN = "forbidden"
    """The user may not read objects of this kind from the cluster."""
    UNAVAILABLE = "unavailable"
    """The cluster has failed to list the objects of this kind."""
    INTERRUPTED = "interrupted"


@frozen(kw_only=True)
class Omission:
    """One object, chart or file that is missing."""

    kind: str
    """Such as HelmRelease, Keycloak, chart or file."""
    name: str
    """Empty for all objects of the kind."""
    namespace: str = ""
    """That of an object that could not be read, as far as it is known."""
    reason: Reason
    detail: str = ""
    """The missing requirement or the error, in one line."""
    source: Source | None = None
    """The place where the user's files name it."""
    is_placed: bool = False
    """Whether the detail is a whole message that begins with this place."""
    lacks_source: bool = False
    """Whether it is an object of Flux whose source is in no file."""
    missing_values: tuple[str, ...] = ()
    """The keys that a chart requires and does not get, such as `db.host`, as far as Helm's error tells."""
    remedy: str = field(default="", eq=False)
    """How to give a chart the values that it lacks, as the end of a sentence."""
    conflicts_with: str = field(default="", eq=False)
    """The full name of another object without which it would have been read."""
    destinations: frozenset[str] = field(default=frozenset(), eq=False)
    """The namespaces that it deploys into; empty if they are unknown."""

    @property
    def objects(self) -> tuple[str, ...]:
        """The full names of the object that could not be read, and of the one with which it conflicts."""
        return str(Ref(self.kind, self.name, self.namespace or "default")), *filter(None, [self.conflicts_with])

    @property
    def is_remote(self) -> bool:
        """Whether it is missing only because it is not in the user's files. Its detail is then an address."""
        return self.reason in (Reason.REMOTE, Reason.NEVER_FETCHED)

    @property
    def needs_fetch(self) -> bool:
        """Whether --fetch would download it."""
        return self.reason is Reason.REMOTE

    @property
    def lacks_download(self) -> bool:
        """Whether it is remote, or its download has failed."""
        return self.is_remote or self.reason is Reason.DOWNLOAD

    @property
    def is_unread(self) -> bool:
        """Whether its objects are unknown. The others were read, and only some field or pod of theirs is left out."""
        return self.reason not in (Reason.FIELD, Reason.OPERATOR, Reason.INTERRUPTED)

    @property
    def fails_to_render(self) -> bool:
        """Whether it is a source that fails in a way that no option mends. A link that is not followed is no source."""
        return self.reason is Reason.FAILED and self.kind != "link"

    @property
    def needed_values(self) -> str:
        """The missing values in words, such as `the value db.host`; empty if their names are unknown."""
        noun = "values" if self.missing_values[1:] else "value"
        return f"the {noun} {listed(self.missing_values)}" if self.missing_values else ""

    @property
    def advice(self) -> str:
        """The detail, with what the user can do about it."""
        if self.missing_values:
            return f"needs {self.needed_values}; {self.remedy} ({self.detail})"
        if self.remedy:
            return f"{self.detail}; {self.remedy}"
        return _ADVICE.get(self.reason, "{}").format(self.detail or self.reason.value)


_ADVICE = {
    Reason.REMOTE: "needs {}; add --fetch to download it",
    Reason.NEVER_FETCHED: "needs {}, which is never downloaded; render it yourself, and pipe the result into -f -",
    Reason.NOT_ALLOWED: "needs {}, and `manifests` starts no program; write `sources`, or name the folder with -f",
    Reason.NO_CONSENT: "was not run; if you trust this repository, add --run-commands",
    Reason.UNLISTED: "is below a folder of plain files; add it to `sources`, or to `exclude`",
    Reason.DOWNLOAD: "the download failed: {}",
    Reason.PLUGIN: "needs {}, which is not run; render it yourself, and pipe the result into -f -",
    Reason.FIELD: "has {}, which is not applied, so other objects may be deployed; drill the cluster with --live",
    Reason.TOOL: "needs {}, which is not run; name a command that renders it in clusterproof.yaml, or use --live",
    Reason.GENERATOR: "has {}, which is not evaluated; write the Applications with argocd appset generate",
}
