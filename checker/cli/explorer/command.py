"""`clusterproof explorer`: a web server that listens only on this machine, and answers only its own page."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Mapping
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
        title, address = printable(start.subject.title), server.address_of(choices)
        server.serve_until_interrupted(f"{title}: open {address} in a browser; Ctrl-C ends it")
    return 0


# ---------------------------------------------------------------- the web server
class Explorer(LocalServer):
    """Serves one session. command: what the user typed. port: 0 for any free one. Raises UsageError if it is in use."""

    def __init__(self, *, session: Session, command: str, port: int) -> None:
        super().__init__(port, _Handler)
        self.session = session
        self.lock = Lock()
        data = {"token": self.token, "title": session.subject.title, "command": command}
        self.page = html(
            f"clusterproof explorer: {session.subject.title}",
            data,
            ("explorer.css", "explorer_controls.js", "explorer_properties.js", "explorer.js"),
            connect=True,
        )

    def address_of(self, choices: Choices) -> str:
        """The address that opens the page after some choices."""
        return f"{self.address}/" + (f"#{'.'.join(map(str, choices))}" if len(choices) > 1 else "")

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
        with self.lock:
            return answers[path](tuple(choices), asked)

    def _view(self, choices: Choices, asked: Mapping[str, Any]) -> dict[str, Any]:
        at = asked.get("at")
        if type(at) is not int or not 0 <= at < len(choices):
            raise Refused(
                f"this address has no step {at}" if type(at) is int else "the step after @ should be a number"
            )
        return self.session.view(choices, at)

    def _run(self, choices: Choices, asked: Mapping[str, Any]) -> dict[str, Any]:
        until = asked.get("until")
        if until not in ("time", "rest"):
            raise Refused("until should be time or rest")
        runner = Runner(self.session.visits, choices)
        note = runner.run(until)
        return {**self.session.view(runner.choices, len(runner.choices) - 1), "note": note}

    def _wait(self, choices: Choices, asked: Mapping[str, Any]) -> dict[str, Any]:
        seconds = asked.get("seconds")
        if type(seconds) is not int or not 0 < seconds <= MAX_SECONDS:
            raise Refused(f"seconds should be a number from 1 to {MAX_SECONDS}")
        runner = Runner(self.session.visits, choices)
        note = runner.wait(seconds)
        return {**self.session.view(runner.choices, len(runner.choices) - 1), "note": note}

    def _save(self, choices: Choices, _asked: Mapping[str, Any]) -> dict[str, Any]:
        try:
            return {"traces": self.session.save(choices)}
        except OSError as error:
            raise Refused(not_written(error)) from None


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
