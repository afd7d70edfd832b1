"""Install programs from their makers, for the GitHub Action and the container image.

    python .ci/install_programs.py FOLDER helm kustomize kubectl

Each download must have the checksum that its maker publishes beside it. This needs only Python's standard library.
"""

import hashlib
import io
import platform
import sys
import tarfile
from pathlib import Path
from typing import NamedTuple
from urllib.request import urlopen

HELM, KUSTOMIZE, KUBECTL = "v4.3.3", "v5.8.3", "v1.38.0"
TIMEOUT_SECONDS = 120
SYSTEMS = ("Linux", "Darwin")


class Download(NamedTuple):
    """folder: the address of the file and of its checksum. member: the program in the archive; empty if it is none."""

    folder: str
    file: str
    checksums: str
    member: str = ""


def downloads(system: str, machine: str) -> dict[str, Download]:
    """The downloads for a platform as Python names it, such as Linux and x86_64."""
    system, machine = system.lower(), {"x86_64": "amd64", "aarch64": "arm64"}.get(machine, machine)
    helm = f"helm-{HELM}-{system}-{machine}.tar.gz"
    return {
        "helm": Download("https://get.helm.sh", helm, f"{helm}.sha256sum", f"{system}-{machine}/helm"),
        "kustomize": Download(
            f"https://github.com/kubernetes-sigs/kustomize/releases/download/kustomize%2F{KUSTOMIZE}",
            f"kustomize_{KUSTOMIZE}_{system}_{machine}.tar.gz",
            "checksums.txt",
            "kustomize",
        ),
        "kubectl": Download(f"https://dl.k8s.io/release/{KUBECTL}/bin/{system}/{machine}", "kubectl", "kubectl.sha256"),
    }


def install(download: Download, path: Path) -> None:
    """Write the program to a path. Raises OSError if it cannot be downloaded, or has another checksum."""
    content = _fetched(f"{download.folder}/{download.file}")
    digest = hashlib.sha256(content).hexdigest()
    published = [line.split() for line in _fetched(f"{download.folder}/{download.checksums}").decode().splitlines()]
    if [digest] not in published and [digest, download.file] not in published:
        raise OSError(f"{download.file} does not have the checksum in {download.checksums}")
    if download.member:
        with tarfile.open(fileobj=io.BytesIO(content)) as archive:
            content = archive.extractfile(download.member).read()
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)
    path.chmod(0o755)


def _fetched(address: str) -> bytes:
    with urlopen(address, timeout=TIMEOUT_SECONDS) as response:
        return response.read()


def main(folder: str, *lists: str) -> None:
    """Install programs into a folder. lists: their names, separated by white space or commas."""
    if platform.system() not in SYSTEMS:
        sys.exit("The action needs a Linux or macOS runner, such as ubuntu-latest; elsewhere install with pip.")
    known = downloads(platform.system(), platform.machine())
    names = " ".join(lists).replace(",", " ").split()
    if unknown := [name for name in names if name not in known]:
        sys.exit(f"programs: {unknown[0]!r} is not known; write any of {', '.join(known)}, and install others yourself")
    for name in names:
        try:
            install(known[name], Path(folder, name))
        except OSError as error:
            sys.exit(f"{name} could not be installed from {known[name].folder}: {error}")


if __name__ == "__main__":
    main(*sys.argv[1:])
