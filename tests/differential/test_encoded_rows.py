"""A row that is made from the changes to the last one is like one built from nothing."""

from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import app, as_text, budget, disk

from clusterproof.runtime.schema import Schema


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
def test_rows_of_a_check_are_encoded_as_from_nothing(monkeypatch):
    """Each row of a whole check equals one that shares nothing with the row before it."""
    rows, encoded = [], Schema._encoded

    def compared_row(schema, values):
        row = encoded(schema, values)
        assert row == "".join(schema.encode(*each) for each in enumerate(values))
        rows.append(row)
        return row

    monkeypatch.setattr(Schema, "_encoded", compared_row)
    database = app("db", kind="StatefulSet", volumeClaimTemplates=[disk()])
    Path("app.yaml").write_text(as_text(app(replicas=2), budget(), database))

    assert run_command("check", "-f", "app.yaml", "--event=all", "--cores=1").code == 0
    assert len(rows) > 1
