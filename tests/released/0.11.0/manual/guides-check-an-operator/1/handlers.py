"""An operator that makes a Secret and a ConfigMap for each Database. It has a bug."""

import secrets

import kopf
import pykube

api = pykube.HTTPClient(pykube.KubeConfig.from_env())


def child(kind, name, **fields):
    body = {"apiVersion": "v1", "kind": kind.kind, "metadata": {"name": name}, **fields}
    kopf.adopt(body)
    return kind(api, body)


@kopf.on.create("databases")
def create(name, **_):
    secret = child(pykube.Secret, name, stringData={"password": secrets.token_hex()})
    if not secret.exists():
        secret.create()
        child(pykube.ConfigMap, name, data={"port": "5432"}).create()
