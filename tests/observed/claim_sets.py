"""Small sets of claims, volumes and classes, and the orders in which they may reach the PersistentVolume controller.

A set is a list of objects as a user would write them. Each object is a short record, from which `manifest` makes it.
"""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from hypothesis import strategies as st
from support.kubernetes.builder import Object, thing

Record = dict[str, Any]
ANSWERS = Path(__file__).with_name("claim_sets.jsonl")
CLAIM, VOLUME, CLASS = "PersistentVolumeClaim", "PersistentVolume", "StorageClass"
PENDING, PROVISIONED = "pending", "provisioned"
DRIVER, NO_PROVISIONER = "ebs.csi.aws.com", "kubernetes.io/no-provisioner"
MODES = {"O": "ReadWriteOnce", "X": "ReadWriteMany"}
MAX_ORDERS = 12


def _mostly(usual: Any, *others: Any, times: int = 3) -> st.SearchStrategy[Any]:
    return st.sampled_from([usual] * times * len(others) + [*others])


@st.composite
def claim_sets(draw: st.DrawFn) -> list[Record]:
    """Up to two classes, three volumes and three claims. No two volumes tie, because Go would choose at random."""
    has_default = draw(st.booleans())
    classes = [
        {"kind": CLASS, "name": name, "provisions": draw(st.booleans()), "waits": draw(st.booleans())}
        for name, exists in (("own", draw(_mostly(True, False))), ("main", has_default))
        if exists
    ]
    usual = draw(st.sampled_from(["", "own", "main"]))
    other_classes = [each for each in ("", "own", "main") if each != usual]
    claims, volumes = "abc"[: draw(st.sampled_from([1, 2, 2, 3]))], "uvw"[: draw(st.sampled_from([1, 2, 2, 3]))]
    sizes, owners = draw(st.permutations([2, 3, 4])), draw(st.permutations([*claims, "y", "z"]))
    found = [
        {
            "kind": VOLUME,
            "name": name,
            "size": size,
            "modes": draw(_mostly("O", "OX", "OX", "X", times=1)),
            "class": draw(_mostly(usual, *other_classes)),
            "block": draw(_mostly(False, True, times=11)),
            "annotated": draw(_mostly(False, True, times=9)),
            "label": draw(st.sampled_from(["red", "blue"])),
            "claimRef": draw(_mostly(None, *[[owner, "plain"]] * 4, [owner, "uid"], [owner, "no namespace"], times=1)),
        }
        for name, size, owner in zip(volumes, sizes, owners, strict=False)
    ]
    found += [
        {
            "kind": CLAIM,
            "name": name,
            "size": draw(st.sampled_from([1, 1, 2, 3, 4])),
            "modes": draw(_mostly("O", "X", "OX", times=4)),
            "class": draw(_mostly(usual, None, None, None, *other_classes, times=1)),
            "block": draw(_mostly(False, True, times=11)),
            "annotated": draw(_mostly(False, True, times=9)),
            "selector": draw(_mostly(None, "red")),
            "volumeName": draw(_mostly(None, *volumes, *volumes, "missing", times=2)),
        }
        for name in claims
    ]
    first, found = classes[: len(classes) - has_default], [*classes[len(classes) - has_default :], *found]
    found = draw(st.permutations(found)) if draw(st.booleans()) else found
    return [{key: value for key, value in each.items() if value not in (None, False)} for each in (*first, *found)]


def orders(records: list[Record]) -> Iterator[list[Record]]:
    """Each order of arrival. Classes and volumes keep the written one, and a claim may be overtaken by anything."""
    if not records:
        yield []
    for number, each in enumerate(records):
        yield from ([each, *rest] for rest in orders([*records[:number], *records[number + 1 :]]))
        if each["kind"] != CLAIM:
            return


def manifest(record: Record, suffix: str = "") -> Object:
    """Return the object of a record. suffix: what tells its names from those of other sets in the same cluster."""

    def own(name: str) -> str:
        return name if name in ("", "main") else name + suffix

    kind, name = record["kind"], own(record["name"])
    if kind == CLASS:
        marks = {"storageclass.kubernetes.io/is-default-class": "true"} if name == "main" else None
        mode = "WaitForFirstConsumer" if record.get("waits") else "Immediate"
        provisioner = DRIVER if record.get("provisions") else NO_PROVISIONER
        return thing(kind, name, "storage.k8s.io/v1", marks, provisioner=provisioner, volumeBindingMode=mode)
    size, marks = {"storage": f"{record['size']}Gi"}, None
    spec: Object = {"accessModes": [MODES[each] for each in record["modes"]]}
    spec |= {"volumeMode": "Block"} if record.get("block") else {}
    if "class" in record and record.get("annotated"):
        marks = {"volume.beta.kubernetes.io/storage-class": own(record["class"])}
    elif "class" in record:
        spec["storageClassName"] = own(record["class"])
    if kind == CLAIM:
        spec |= {"selector": {"matchLabels": {"colour": record["selector"]}}} if "selector" in record else {}
        spec |= {"volumeName": own(record["volumeName"])} if "volumeName" in record else {}
        return thing(kind, name, marks=marks, spec=spec | {"resources": {"requests": size}})
    if "claimRef" in record:
        owner, form = record["claimRef"]
        spec["claimRef"] = {"name": own(owner)} | ({} if form == "no namespace" else {"namespace": "default"})
        spec["claimRef"] |= {"uid": "of-an-earlier-claim"} if form == "uid" else {}
    spec |= {"capacity": size, "csi": {"driver": DRIVER, "volumeHandle": name}}
    made = thing(kind, name, marks=marks, spec=spec)
    return made | {"metadata": made["metadata"] | {"labels": {"colour": record["label"]}}}


def stored_answers() -> list[tuple[list[Record], set[tuple[str, ...]]]]:
    """Return each set with its outcomes. An outcome says what each claim has got, in the order of their names."""
    lines = map(json.loads, ANSWERS.read_text().splitlines())
    return [(each["objects"], {*map(tuple, each["outcomes"])}) for each in lines]
