"""The arguments and stand-ins of docs/operators.md that are new in 0.2.0.dev3."""

import subprocess
import urllib.request
from pathlib import Path

from clusterproof.operators import Api, apply, delete, operator_system


def child(name, **data):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}


def reads_a_file(api: Api, name):
    """Its ConfigMap has no owner, so it outlasts the Database."""
    if api.find("Database", name):
        api.apply(child(name, port=Path("/app/templates/port.txt").read_text()))


def lookup(name):
    raise AssertionError("the stand-in was not called")


class Releases:
    def __init__(self):
        self.names = set()

    def run(self, args):
        self.names.add(args[-1])
        return 0, ""


def calls_programs(api: Api, name):
    if db := api.find("Database", name):
        subprocess.run(["helm", "install", name], check=True)
        version = subprocess.run(["psql", "--version"], check=True, capture_output=True, text=True).stdout
        api.apply(child(name, version=version, host=lookup(name)), owner=db)


def announces_once(api: Api, name):
    """A crash after the write skips the call."""
    db = api.find("Database", name)
    if db and api.find("ConfigMap", name) is None:
        api.create(child(name), owner=db)
        urllib.request.urlopen(urllib.request.Request("https://chat.example.com/news", b"{}", method="POST"))


def stays():
    user = [apply("db.yaml"), delete("Database/db")]
    return operator_system(reads_a_file, user=user, files={"/app/templates": "templates"}, may_stay=["ConfigMap/db"], faults={})


def programs():
    outside = {"program:helm": Releases, "program:psql": lambda args: (0, "17"), "lookup": lambda name: "db.example.com"}
    return operator_system(calls_programs, user=[apply("db.yaml")], outside=outside, cached=2, faults={"crash": 1})


def anything():
    return operator_system(announces_once, user=[apply("db.yaml")], outside={"https://chat.example.com": "anything"}, faults={"crash": 1})
