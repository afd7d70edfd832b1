"""Runs `check` on the objects of a dump."""

import json

from attrs import frozen
from support.kubernetes.builder import as_text, with_metadata
from support.kubernetes.tight_clusters import command


def stored(item):
    """Return an object as it is read from a cluster."""
    return with_metadata(item, uid=item["metadata"]["name"])


@frozen
class Checked:
    """The exit code, the text and the JSON of a check."""

    code: int
    text: str
    data: dict

    @property
    def verdicts(self):
        """The verdict of each workload under the only event, by its bare name."""
        return {each["workload"].rpartition("/")[2]: each["verdict"] for each in self.data["cells"]}

    @property
    def broken_now(self):
        """The codes of what is broken now."""
        return [each["code"] for each in self.data.get("broken_now", ())]


def checked(folder, objects, *options):
    """Check some objects, without trying fixes."""
    file, result = folder / "dump.yaml", folder / "result.json"
    file.write_text(as_text(*objects))
    code, text = command("check", "-f", str(file), "--cores=1", "--try-fixes=off", f"--json={result}", *options)
    assert code in (0, 1, 3), text
    return Checked(code, text, json.loads(result.read_text()))
