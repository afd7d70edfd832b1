"""`clusterproof explorer`: a web server that listens only on this machine, and answers only its own page."""

import argparse
import sys
from collections.abc import Callable, Iterator, Mapping
from http import HTTPStatus
from pathlib import Path
from threading import Lock
from typing import Any

from clusterproof.checker.cli.explorer.running import Runner
from clusterproof.checker.cli.explorer.session import Session
from clusterproof.checker.cli.explorer.start import start_of
from clusterproof.checker.cli.explorer.visits import Choices, NoSuchStep
from clusterproof.checker.cli.local_server import LocalHandler, LocalServer, Refused, port_of
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.html.page import harmless, html
from clusterproof.checker.reports.terminal.output import not_written
from clusterproof.checker.reports.words import from_here
from clusterproof.checker.request.request import paths_in
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.errors import SpecError, UserCodeError

TOKEN = "X-Clusterproof-Token"  # noqa: S105  (the name of a header)
MAX_CHOICES = 5_000
MAX_SECONDS = 86_400


def run(options: argparse.Namespace) -> int:
    """Serve until Ctrl-C."""
    port = port_of(options.port)
    start = start_of(options)
    session = Session(subject=start.subject, directory=Path(options.out))
    choices = start.choices(session.visits)
    with Explorer(session=session, command=start.command, port=port) as server:
        title, address = printable(start.subject.title), server.address_of(choices, start.step)
        server.serve_until_interrupted(f"{title}: open {address} in a browser; Ctrl-C ends it")
    return 0


# ---------------------------------------------------------------- the web server
class Explorer(LocalServer):
    """Serves one session. command: what the user typed. port: 0 for any free one. Raises UsageError if it is in use."""

    def __init__(self, *, session: Session, command: str, port: int) -> None:
        super().__init__(port, _Handler)
        self.session = session
        self.lock = Lock()
        self.times = {path: _time_of(path) for path in _files_of(session.subject)}
        data = {"token": self.token, "title": session.subject.title, "command": command}
        self.page = html(
            f"clusterproof explorer: {session.subject.title}",
            data,
            ("explorer.css", "explorer_controls.js", "explorer_properties.js", "explorer.js"),
            connect=True,
        )

    def address_of(self, choices: Choices, step: int | None) -> str:
        """The address that opens the page at a step of some choices, by default the last."""
        shown = "" if step is None else f"@{step}"
        return f"{self.address}/" + (f"#{'.'.join(map(str, choices))}{shown}" if choices != (0,) else "")

    def answer(self, path: str, asked: Mapping[str, Any]) -> dict[str, Any]:
        """Answer a request of the page. Raises Refused and NoSuchStep."""
        answers: Mapping[str, Callable[[Choices, Mapping[str, Any]], dict[str, Any]]] = {
            "/view": self._view,
            "/run": self._run,
            "/wait": self._wait,
            "/save": self._save,
        }
        if path not in answers:
            raise Refused("there is no such question")
        choices = asked.get("choices")
        if not isinstance(choices, list) or not all(type(each) is int for each in choices):
            raise Refused("the steps of an address should be whole numbers")
        if not 0 < len(choices) <= MAX_CHOICES:
            raise Refused(f"an address should have from 1 to {MAX_CHOICES} numbers")
        if edited := next((file for file, time in self.times.items() if _time_of(file) != time), None):
            raise Refused(f"{from_here(edited)} has changed: start clusterproof explorer again")
        with self.lock:
            return answers[path](tuple(choices), asked)

    def _view(self, choices: Choices, asked: Mapping[str, Any]) -> dict[str, Any]:
        at = asked.get("at")
        if "at" in asked and type(at) is not int:
            raise Refused("the step after @ should be a number")
        return self.session.view(choices, at)

    def _run(self, choices: Choices, asked: Mapping[str, Any]) -> dict[str, Any]:
        until = asked.get("until")
        if until not in ("time", "rest"):
            raise Refused("until should be time or rest")
        runner = Runner(self.session.visits, choices)
        note = runner.run(until)
        return {**self.session.view(runner.choices), "note": note}

    def _wait(self, choices: Choices, asked: Mapping[str, Any]) -> dict[str, Any]:
        seconds = asked.get("seconds")
        if type(seconds) is not int or not 0 < seconds <= MAX_SECONDS:
            raise Refused(f"seconds should be a number from 1 to {MAX_SECONDS}")
        runner = Runner(self.session.visits, choices)
        note = runner.wait(seconds)
        return {**self.session.view(runner.choices), "note": note}

    def _save(self, choices: Choices, _asked: Mapping[str, Any]) -> dict[str, Any]:
        try:
            return {"traces": self.session.save(choices)}
        except OSError as error:
            raise Refused(not_written(error)) from None


def _files_of(subject: Subject) -> Iterator[Path]:
    """The loaded modules, the named files, the YAML in named folders, and the files that the objects come from."""
    modules = [getattr(each, "__file__", None) for each in [*sys.modules.values()]]
    named = [subject.asked.target, subject.asked.check_file] if subject.asked else []
    written = (each.source.file for manifests in subject.applied for each in manifests.written)
    for path in map(Path, filter(None, {*modules, *named, *written, *paths_in(subject.request)})):
        yield from path.rglob("*.y*ml") if path.is_dir() else [path]


def _time_of(path: Path) -> float | None:
    return path.stat().st_mtime if path.is_file() else None


class _Handler(LocalHandler):
    server: Explorer

    def answer(self) -> None:
        """GET returns the page; other methods call its JSON API."""
        if self.command == "GET":
            self._send_page()
        else:
            self._answer_question()

    def _send_page(self) -> None:
        if not self.is_ours():
            self.send(HTTPStatus.FORBIDDEN, "text/plain", "open the address that clusterproof printed")
        elif self.path != "/":
            self.send(HTTPStatus.NOT_FOUND, "text/plain", "there is only one page, /")
        else:
            self.send(HTTPStatus.OK, "text/html", self.server.page)

    def _answer_question(self) -> None:
        if not self.is_ours() or not self.knows(self.headers.get(TOKEN, "")):
            self.close_connection = True  # the body is not read
            self.send_json(HTTPStatus.FORBIDDEN, {"error": "the server was started again: reload the page"})
            return
        try:
            answer, status = self.server.answer(self.path, self.json_body()), HTTPStatus.OK
        except (Refused, NoSuchStep, ReplayError, SpecError, UserCodeError) as error:
            answer, status = {"error": str(error)}, HTTPStatus.BAD_REQUEST
        self.send_json(status, harmless(answer))
