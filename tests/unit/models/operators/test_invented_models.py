"""Invented answers that the operator or its client turns into objects."""

import pytest
from support.operators.checking import answers, new

pytestmark = pytest.mark.slow

SOURCE = """
    import dataclasses, pydantic, requests

    class Owner(pydantic.BaseModel):
        model_config = {{"extra": "forbid"}}
        id: int = 0

    class User(pydantic.BaseModel):
        id: int
        owner: Owner
        role: str = "reader"

    @dataclasses.dataclass
    class Plain:
        id: int
        name: str

    def all_of(entries):
        found = []
        while True:
            try:
                found.append(entries[len(found)])
            except IndexError:
                return found[0]

    @kopf.on.create("things")
    def create(name, spec, **_):
        reply = requests.get("https://db.example.com/users/a")
        reply.raise_for_status()
        ensure(name, user=({model}).id)
"""


def reasons(kopf_system, model):
    system = kopf_system(SOURCE.format(model=model), [new()], outside={"https://db.example.com": "anything"})
    return [each.reason for each in answers(system).values()]


@pytest.mark.parametrize(
    "model",
    [
        "User(**reply.json())",
        "User.model_validate(reply.json()).owner",
        "User.model_validate_json(reply.text)",
        'User(id=reply.json()["id"], owner=reply.json()["owner"])',
        "Plain(1, **reply.json())",
        "Plain(name=name, **reply.json())",
    ],
)
def test_invented_answer_has_the_fields_of_a_model(kopf_system, model):
    """The operator's work after the call is checked."""
    assert reasons(kopf_system, model) == []


@pytest.mark.parametrize(
    "model",
    [
        'User(id=reply.json()["id"])',
        'User(id=name, owner=reply.json()["owner"])',
        "User(**spec)",
        'Owner(misspelt=reply.json()["id"])',
        'User(id="1", owner=reply.json()["owner"])',
    ],
)
def test_model_with_other_fields_is_still_validated(kopf_system, model):
    """An invented value must neither hide an error nor turn off the conversion of the others."""
    assert "ValidationError" in reasons(kopf_system, model)[0]


def test_answer_that_is_read_as_a_list_has_an_end(kopf_system):
    """Some clients page through it until IndexError."""
    assert "IndexError" in reasons(kopf_system, "all_of(reply.json())")[0]
