"""Every name of docs/operators.md in 0.2.0.dev2 that needs no client library."""

import json
import urllib.request

from clusterproof.operators import (
    AlreadyExists, Api, ApiError, Conflict, NotFound, apply, delete, edit, operator_system, wait,
)  # fmt: skip

calls = 0


def child(kind, name, **fields):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "labels": {"of": name}}, **fields}


class Buckets:
    def __init__(self):
        self.names = set()

    def ensure(self, name):
        self.names.add(name)

    def remove(self, name):
        self.names.discard(name)


class Dns:
    def __init__(self):
        self.paths = set()

    def put(self, path, body):
        self.paths.add(path)
        return 200, body


def reconcile(api: Api, buckets, name, namespace):
    global calls
    calls += 1
    db = api.find("Database", name)
    if db is None:
        return None
    if "deletionTimestamp" in db["metadata"]:
        buckets.remove(name)
        api.patch("Database", name, {"metadata": {"finalizers": None}})
        return None
    api.patch("Database", name, {"metadata": {"finalizers": ["example.com/bucket"]}})
    buckets.ensure(name)
    return None


async def every_method(api: Api, name):
    try:
        db = api.get("Database", name, live=True)
    except NotFound as error:
        assert isinstance(error, ApiError) and error.status == 404 and error.reason
        return
    size = db["spec"]["size"]
    try:
        api.create(child("Secret", name), owner=db)
    except AlreadyExists:
        pass
    api.apply(child("ConfigMap", name, data={"size": str(size)}), owner=db)
    for old in api.list("ConfigMap", labels={"of": "old"}):
        api.delete("ConfigMap", old["metadata"]["name"], uid=old["metadata"]["uid"])
    try:
        api.update_status({**api.update(db), "status": {"size": size}})
    except Conflict:
        return True
    api.patch_status("Database", name, {"size": size})


def forgets(api: Api, name):
    """A crash between the two writes loses the ConfigMap."""
    db = api.find("Database", name)
    if db is not None and api.find("Secret", name) is None:
        api.create(child("Secret", name), owner=db)
        api.create(child("ConfigMap", name), owner=db)


def announces(api: Api, name):
    if api.find("Database", name):
        body = json.dumps({"name": name}).encode()
        urllib.request.urlopen(urllib.request.Request(f"https://dns.example.com/{name}", body, method="PUT"))


def at_most_one_bucket(objects, outside):
    return len(outside["buckets"]["names"]) <= 1


def no_pod(objects):
    assert "Pod/db-0" not in objects


def right():
    return operator_system(
        reconcile, user=[apply("db.yaml"), wait(60), delete("Database/db", cascade="background")], crds="crd.yaml",
        outside={"buckets": Buckets}, invariants=[at_most_one_bucket], ignore=["calls", "Namespace", "Secret/backup-*"],
        faults={"crash": 1, "lose-request": 1, "lose-reply": 1}, workers=1,
    )  # fmt: skip


def methods():
    return operator_system(
        "sketch.py:every_method", user=[apply(["db.yaml"]), edit("Database/db", spec={"size": 2})], crds=["crd.yaml"],
        existing=child("ConfigMap", "old"), kind="Database", owns=["Secret"], faults={}, ignore=["Database/*.status.size"],
    )  # fmt: skip


def cached():
    user = [apply("apiVersion: example.com/v1\nkind: Database\nmetadata: {name: db}\n")]
    faults = {"stale-restart": 1, "two-leaders": 1}
    return operator_system(announces, user=user, watches=["ConfigMap"], cached=True, faults=faults, outside={"https://dns.example.com": Dns})


def forgetful():
    return operator_system(forgets, user=[apply("db.yaml")], faults={"crash": 1}, invariants=[no_pod])
