"""Recognises the files of deployment tools that clusterproof does not run, so that the report can name them."""

import re
from pathlib import Path

from attrs import evolve

from clusterproof.checker.repository.units import NotRenderedError, Rendered, Unit
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.omissions import Reason

TEMPLATE_ENGINE = "a template engine"
_KINDS = r"(Deployment|StatefulSet|DaemonSet)\b"


@frozen
class Tool:
    """A deployment tool."""

    name: str
    unit: str
    """The report's word for a folder of its files."""
    files: str
    """A pattern for the paths of its files."""
    workload: str
    """A pattern for a workload in such a file."""
    is_generator: bool = False
    """Whether its output is usually in the repository, too."""
    command: str = ""
    """The command that `init` proposes, with {file} or {folder}; empty if the tool prints no manifests."""
    is_complete: bool = False
    """Whether that command often works as it is."""
    is_other_name: bool = False
    """Whether these files lack the name that the tool looks for by itself."""


_HELMFILE = Tool(
    "helmfile",
    "helmfile project",
    r"(.*/)?helmfile(\.d/)?[^/]*\.(ya?ml|gotmpl)",
    r"^(releases|helmfiles|bases):",
    command="helmfile --file {file} template",
    is_complete=True,
)
_TOOLS = (
    _HELMFILE,
    evolve(
        _HELMFILE, files=r".*\.(ya?ml|gotmpl)", workload=r"^releases:\s(.*\n){0,20}[ -]+chart: ", is_other_name=True
    ),
    Tool(
        "Terraform",
        "Terraform module",
        r".*\.(tf|tofu)",
        r'^resource +"(helm_release|kube(ctl|rnetes)_(manifest|deployment|stateful_set|daemon_?set))',
    ),
    Tool("Fleet", "Fleet bundle", r".*/fleet\.ya?ml", r"^helm:"),
    Tool("Pulumi", "Pulumi program", r".*/(index\.ts|__main__\.py|main\.go)", r"pulumi[-_/]kubernetes"),
    Tool(
        "Tanka",
        "Tanka environment",
        r".*/spec\.json",
        r"tanka\.dev/",
        command="tk show --dangerous-allow-redirect {folder}",
        is_complete=True,
    ),
    Tool(
        "cdk8s",
        "cdk8s program",
        r".*/cdk8s\.yaml",
        r"^app:",
        is_generator=True,
        command="cd {folder} && cdk8s synth --stdout",
    ),
    Tool(
        "Jsonnet",
        "Jsonnet program",
        r".*\.(jsonnet|libsonnet)",
        rf"{_KINDS}|\bdeployment\.new",
        is_generator=True,
        command="jsonnet --yaml-stream {file}",
    ),
    Tool("CUE", "CUE package", r".*\.cue", _KINDS, is_generator=True, command="cue export --out yaml ./{folder}"),
    Tool(
        "Dhall",
        "Dhall program",
        r".*\.dhall",
        _KINDS,
        is_generator=True,
        command="dhall-to-yaml --documents --file {file}",
    ),
    Tool(
        TEMPLATE_ENGINE,
        "template folder",
        r".*[.-](j2|jinja2?|erb|tm?pl|tftpl|template|envsubst|in)",
        rf"^kind: *{_KINDS}",
        command="envsubst < {file}",
    ),
)


def tool_of(workspace: Workspace, file: Path) -> Tool | None:
    """The tool that deploys workloads with a file, if there is one."""
    for tool in _TOOLS:
        is_named = re.fullmatch(tool.files, f"{file.parent.name}/{file.name}") and file.is_file()
        if is_named and re.search(tool.workload, workspace.text_or_nothing(file.absolute()), re.MULTILINE):
            return tool
    return None


def unit_of(workspace: Workspace, file: Path, tool: Tool) -> Rendered:
    """The folder of a file as a unit that says which tool it needs."""
    unit = Unit(tool.unit, workspace.shown(file.parent), file.parent)
    omission = NotRenderedError(Reason.TOOL, tool.name).omission(unit, Source(workspace.shown(file), 1))
    return Rendered(unit, omitted=[omission])
