"""The search for references in schemas reads as much of a packed subchart as Helm does."""

import gzip
import io
import tarfile

import pytest

from clusterproof.checker.repository.isolation.schemas import may_load_more


@pytest.mark.parametrize(("reference", "expected"), [("#/definitions/port", False), ("other.json", True)])
def test_a_schema_in_a_later_gzip_member(tmp_path, reference, expected):
    """A reference to another file is found although the first member of the gzip file has ended before it."""
    schema, packed = f'{{"$ref": "{reference}"}}'.encode(), io.BytesIO()
    entry = tarfile.TarInfo("sub/values.schema.json")
    entry.size = len(schema)
    with tarfile.open(fileobj=packed, mode="w") as archive:
        archive.addfile(tarfile.TarInfo("sub/Chart.yaml"))
        archive.addfile(entry, io.BytesIO(schema))
    first, rest = packed.getvalue()[: tarfile.BLOCKSIZE], packed.getvalue()[tarfile.BLOCKSIZE :]
    (tmp_path / "sub.tgz").write_bytes(gzip.compress(first) + gzip.compress(rest))

    assert may_load_more(tmp_path) is expected
