"""Tells the hostPath volumes that hold an application's data from those that every node has.

Source: https://kubernetes.io/docs/concepts/storage/volumes/#hostpath, and the Filesystem Hierarchy Standard
"""

import posixpath
import re

from clusterproof.models.kubernetes.api.written import at

_WITHOUT_DATA = ("Socket", "CharDevice", "BlockDevice")
_OF_THE_SYSTEM = re.compile(
    r"""
    /(home|opt|tmp|usr|var|var/lib|var/tmp)?
    | /(bin|boot|dev|etc|lib|lib64|pipe|proc|run|sbin|sys|opt/cni|tmp/\.X11-unix|var/(cache|lock|log|run))(/.*)?
    | /usr/(local/)?(bin|include|lib|lib64|libexec|sbin|src|share/(ca-certificates|fonts|zoneinfo))(/.*)?
    | /var/lib/(calico|cni|containerd|containers|dbus|docker|k0s|kubelet|rancher)(/.*)?
    | .*\.sock(et)?
    """,
    re.VERBOSE,
)
_DATA_AMONG_THEM = re.compile(r"/(run/(desktop|media|mnt)|var/lib/(docker/volumes|rancher/k3s/storage))/.*")


def data_folder(host_path: object) -> str:
    """The path of a hostPath source; empty for a socket, a device, or a folder of the system or its container runtime.

    >>> [data_folder({"path": each}) for each in ("/srv/wiki/", "/var/log/pods", "/var/logistics")]
    ['/srv/wiki/', '', '/var/logistics']
    """
    path = at(host_path, "path")
    if not isinstance(path, str) or at(host_path, "type") in _WITHOUT_DATA:
        return ""
    as_on_linux = re.sub(r"^[A-Za-z]:", "", path).replace("\\", "/")
    normal = posixpath.normpath(f"/{as_on_linux.lstrip('/')}")
    return path if _DATA_AMONG_THEM.fullmatch(normal) or not _OF_THE_SYSTEM.fullmatch(normal) else ""
