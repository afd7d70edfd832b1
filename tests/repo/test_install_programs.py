"""The script that brings helm, kustomize and kubectl to the action and the image, with a server that plays a maker."""

import hashlib
import os
import runpy
import tarfile
import threading
from collections.abc import Iterator
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from typing import Any

import pytest
from support.harness.checkout import Checkout

PROGRAM = b"#!/bin/sh\n"


@pytest.fixture
def script(checkout: Checkout) -> dict[str, Any]:
    """Return the names that the script defines."""
    return runpy.run_path(str(checkout.root / ".ci" / "install_programs.py"))


@pytest.fixture
def address(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """Serve the temporary folder, and return its address."""
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def publish(download: Any, folder: Path) -> None:
    """Write a program and its checksum as its maker does."""
    file = folder / download.file
    file.write_bytes(PROGRAM)
    if download.member:
        program = file.rename(folder / "program")
        with tarfile.open(file, "w:gz") as archive:
            archive.add(program, download.member)
    digest = hashlib.sha256(file.read_bytes()).hexdigest()
    (folder / download.checksums).write_text(f"{digest}  {download.file}\n" if download.member else digest)


@pytest.mark.parametrize("name", ["helm", "kustomize", "kubectl"])
def test_only_the_published_program_is_installed(script: Any, address: str, tmp_path: Path, name: str) -> None:
    """A download with its published checksum becomes a program, and any other is refused."""
    download = script["downloads"]("Linux", "aarch64")[name]._replace(folder=address)
    publish(download, tmp_path)
    script["install"](download, tmp_path / "bin" / name)
    (tmp_path / download.file).write_bytes(b"another")

    with pytest.raises(OSError, match="does not have the checksum"):
        script["install"](download, tmp_path / "bin" / name)
    assert (tmp_path / "bin" / name).read_bytes() == PROGRAM
    assert os.access(tmp_path / "bin" / name, os.X_OK)


def test_the_list_of_programs(script: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """Lines and commas separate names, and an unknown name or runner gets advice before anything is downloaded."""
    installed: list[str] = []
    monkeypatch.setitem(script["main"].__globals__, "install", lambda _, path: installed.append(path.name))
    monkeypatch.setattr("platform.system", lambda: "Linux")
    script["main"]("bin", "helm,kustomize\nkubectl\n")

    with pytest.raises(SystemExit, match="'tanka' is not known; write any of helm, kustomize, kubectl"):
        script["main"]("bin", "helm tanka")
    monkeypatch.setattr("platform.system", lambda: "Windows")
    with pytest.raises(SystemExit, match="needs a Linux or macOS runner"):
        script["main"]("bin", "")
    assert installed == ["helm", "kustomize", "kubectl"]
