"""Every test has an empty repository as its current folder, and may serve files on 127.0.0.1."""

import hashlib
import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from attrs import define
from support.harness.commands import run_command


@pytest.fixture(autouse=True)
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Change to an empty repository, and keep Helm away from the user's own settings."""
    (tmp_path / "shop" / ".git").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "shop")
    for name in ("CACHE", "CONFIG", "DATA"):
        monkeypatch.setenv(f"HELM_{name}_HOME", str(tmp_path / "helm"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return tmp_path / "shop"


@define
class Server:
    """Serves a folder. requests: the paths that were asked for."""

    folder: Path
    url: str
    requests: list[str]
    authorization: str = ""
    """The header that every request must have."""


@pytest.fixture
def server(tmp_path: Path) -> Iterator[Server]:
    """Serve an empty folder, with the headers that make its v2/ an OCI registry."""
    requests: list[str] = []

    class Handler(SimpleHTTPRequestHandler):
        digest = ""

        def log_message(self, *_: object) -> None:
            requests.append(self.path)

        def send_head(self):
            if self.headers.get("Authorization", "") != served.authorization:
                return self.send_error(401)
            return super().send_head()

        def guess_type(self, path):
            if "/manifests/" not in self.path or not Path(path).is_file():
                return super().guess_type(path)
            self.digest = hashlib.sha256(Path(path).read_bytes()).hexdigest()
            return "application/vnd.oci.image.manifest.v1+json"

        def end_headers(self) -> None:
            if self.digest:
                self.send_header("Docker-Content-Digest", f"sha256:{self.digest}")
            super().end_headers()

    (tmp_path / "served").mkdir()
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Handler, directory=tmp_path / "served")) as http:
        threading.Thread(target=http.serve_forever, args=(0.01,), daemon=True).start()
        served = Server(tmp_path / "served", f"http://127.0.0.1:{http.server_port}", requests)
        yield served
        http.shutdown()


@pytest.fixture
def drill():
    """Return a function that drills one event."""
    return lambda *words, event="rollout": run_command("drill", *words, "--event", event, "--cores", "1")
