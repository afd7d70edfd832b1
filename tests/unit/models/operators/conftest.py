"""The fixture that makes a system of some kopf handlers."""

import textwrap

import pytest
from support.operators.checking import system_of

START = """
import datetime
import kopf
import pykube

api = pykube.HTTPClient(pykube.KubeConfig.from_env())

def ensure(name, **data):
    data = {key: str(value) for key, value in data.items()}
    body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}
    kopf.append_owner_reference(body)
    child = pykube.ConfigMap(api, body)
    child.patch({"data": body["data"]}) if child.exists() else child.create()

def maps():
    return [each.name for each in pykube.ConfigMap.objects(api)]
"""


@pytest.fixture
def kopf_system(tmp_path):
    def made(source, user, **arguments):
        (tmp_path / "operator.py").write_text(START + textwrap.dedent(source))
        return system_of(tmp_path / "operator.py", user, **{"faults": {"crash": 1}, **arguments})

    return made
