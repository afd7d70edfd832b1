"""The files and environment variables of the operator's container, and what to write if the scenario lacks some."""

import atexit
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Mapping
from functools import cache
from importlib.metadata import packages_distributions
from itertools import takewhile
from pathlib import Path, PurePosixPath

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.advice import ENVIRONMENT, either, proposal, stand_in_advice

_ACCOUNT = "/run/secrets/kubernetes.io/serviceaccount"
_ACCOUNT_FOLDER = Path(__file__).with_name("service_account")
AWS_ADVICE = stand_in_advice("boto3.client", "boto3.resource", "boto3.session.Session")
"""Most services of AWS answer with XML, and boto3 looks for a region and credentials first."""

SCRATCH = "<scratch>"
"""In `files`, this stands for an empty place in the scratch folder."""

_REMOVED_FROM_KOPF = re.compile(
    r"No module named 'kopf\.|(module|from) 'kopf[\w.]*' |required positional argument: '(event|cause)'"
)
_SAYS_MISSING = re.compile("no such|not ?found|not exist|missing", re.IGNORECASE)


@cache
def scratch_folder() -> str:
    """The only folder in which operators may change files. It is deleted when Python ends."""
    folder = os.path.realpath(tempfile.mkdtemp(prefix="clusterproof-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    return folder


def is_scratch(path: object) -> bool:
    """Whether a path is written as one in the scratch folder."""
    return Path(str(path)).is_relative_to(scratch_folder())


def new_scratch_path(inside: str) -> Path:
    """A place in the scratch folder for a path of the container. Nothing is there yet."""
    return Path(tempfile.mkdtemp(dir=scratch_folder()), PurePosixPath(inside).name or "folder")


def value_for(variable: str) -> str:
    """A value that most code accepts. "1" is a name, a number and a truth value."""
    if re.search("URL|URI|ENDPOINT|_ADDR$", variable):
        return "https://service.example.com"
    if re.search("(DIR|DIRECTORY|FOLDER)$", variable):
        return "."
    return "default" if "NAMESPACE" in variable else "1"


@define(eq=False)
class Container:
    """The surroundings of an operator's process, with a record of what it has looked for in vain."""

    here: Path = field(factory=Path)
    """The folder of the scenario."""
    files: Mapping[str, str | Path] = field(factory=dict)
    """For paths in the container, the local files or folders."""
    missed: dict[str, bool] = field(factory=dict)
    """The missing files, and whether the operator has asked for them, rather than Python or a client."""
    unset: dict[str, bool] = field(factory=dict)
    """The missing environment variables, and whether the operator's own code has read them without a default."""

    def local(self, path: object) -> object:
        """The local file that the operator gets when it reads a path."""
        if not isinstance(path, str | os.PathLike) or is_scratch(path):
            return path
        inside = PurePosixPath(str(path))
        mounts = {_ACCOUNT: _ACCOUNT_FOLDER, f"/var{_ACCOUNT}": _ACCOUNT_FOLDER, **self.files}
        for mount in sorted(mounts, key=len, reverse=True):
            if inside.is_relative_to(mount):
                return str(self.here / mounts[mount] / inside.relative_to(mount))
        return path

    def writable(self, path: object) -> object:
        """The file in the scratch folder that the operator gets when it changes a path; otherwise that path."""
        local = self.local(path)
        if local is path or not is_scratch(local):
            return path
        for mount in (Path(each) for each in self.files.values()):
            if mount in Path(str(local)).parents:  # only now is it known to be a folder
                mount.mkdir(exist_ok=True)
        return local

    def advice_for(self, error: str, *, is_fatal: bool) -> str:
        """What to write if an error may come from a missing file, variable, kind or library; otherwise empty.

        is_fatal: whether the operator never gets past it. Then a None may come from any variable that is not set.
        """
        words = {*re.findall(r"[\w.-]+", error)}
        own = [name for name, is_own in self.unset.items() if is_own]
        named = [name for name, is_own in self.unset.items() if name in words and (is_own or "_" in name)]
        if names := named or own[-1:] * (is_fatal and bool(words & {"None", "NoneType", "SystemExit"})):
            return proposal(ENVIRONMENT, {each: value_for(each) for each in names})
        if _REMOVED_FROM_KOPF.search(error):
            return "the operator for a supported version of kopf, because it uses a part that this one lacks"
        if re.search(r"validation errors? for (V\d|\w+Api\.)|ApiClient\.call_api\(\) got", error):
            return "pip install 'kubernetes<37' if the operator runs with an older client, or else valid arguments"
        if module := re.search(r"No module named '(\w+)", error):
            is_standard = module[1] in sys.stdlib_module_names
            other = f"another name for the package {module[1]}, because Python has a module of that name"
            return other if is_standard else self._path_for(module[1])
        old = re.search(r"module '(\w+)[\w.]*' has no attribute|cannot import name '\w+' from '(\w+)", error)
        if old and (old[1] or old[2]) in sys.modules.keys() - sys.stdlib_module_names:  # the operator's own are private
            package = packages_distributions().get(old[1] or old[2], [old[1] or old[2]])[0]
            return (
                f"pip install {package}==VERSION, with the version that the operator needs, and libraries that fit it"
            )
        if "PackageNotFoundError" in error:
            return "pip install -e . in the operator's folder, because it reads the metadata of its package"
        if error.startswith(("SyntaxError", "IndentationError", "TabError")):
            return "that line correctly or, if it needs a newer Python, run the check with that version"
        for path in reversed(self.missed) if _SAYS_MISSING.search(error) else ():
            if PurePosixPath(path).name in words:
                return self._mount_for(PurePosixPath(path))
        if "NoRegionError" in error:
            return AWS_ADVICE
        if "No matches found for" in error:  # the dynamic client, about a kind
            asked = dict(re.findall(r"'(group|api_version|kind)': '([^']+)'", error))
            version = "/".join(filter(None, [asked.get("group"), asked.get("api_version")]))
            example = {"apiVersion": version * ("/" in version), "kind": asked.get("kind"), "metadata": {"name": "a"}}
            return either(
                proposal("existing", [example]) if all(example.values()) else "", "the CRD of that kind into crds="
            )
        return ""

    def advice_for_missing_files(self) -> str:
        """What to write for the files that the operator has looked for in vain; empty without any."""
        paths = [path for path, is_asked_for in self.missed.items() if is_asked_for]
        absent = proposal("files", dict.fromkeys(paths, SCRATCH))
        why = f", because it has looked for that file in vain; {absent} says that nothing is missing"
        return self._mount_for(PurePosixPath(paths[-1]), why) if paths else ""

    def _path_for(self, module: str) -> str:
        found = (each for pattern in (f"{module}.py", f"{module}/*.py") for each in self.here.rglob(pattern))
        imports_it = re.compile(rf"^(from|import) {module}\b".encode(), re.MULTILINE)  # so it is named after a library
        usable = (each for each in found if each.stem != module or not imports_it.search(each.read_bytes()))
        folders = {each.parent.parent if each.parent.name == module else each.parent for each in usable}
        for folder in sorted(folders, key=lambda each: (len(each.parts), each)):
            return f'sys.path.append("{folder}") before operator_system'
        install = f"the folder of {module} into sys.path, or install it"
        return f'{install}. If it only calls a service, "{module}": "anything" in `outside` replaces it'

    def _mount_for(self, path: PurePosixPath, remark: str = "") -> str:
        """A guess: the file beside the scenario whose path ends most like the missing one."""

        def shared(local: Path) -> int:
            pairs = zip(reversed(local.parts), reversed(path.parts[1:] or path.parts), strict=False)
            return len([*takewhile(lambda pair: pair[0] == pair[1], pairs)])

        found = sorted(each.relative_to(self.here) for each in self.here.rglob(path.name))
        if not found:
            return f'files={{"{path}": "a local file"}}{remark}'
        best = max(found, key=shared)
        up = min(shared(best), len(path.parts) - 1 - path.is_absolute())
        inside, local = ((each, *each.parents)[up] for each in (path, best))
        return proposal("files", {str(inside): str(local)}, remark)
