"""Runs `check` on the objects of a dump."""

from support.harness.commands import run_command
from support.kubernetes.builder import as_text, with_metadata


def stored(item):
    """Return an object as it is read from a cluster."""
    return with_metadata(item, uid=item["metadata"]["name"])


def verdicts_of(ran):
    """Return the verdict of each workload under the only event, by its bare name."""
    return {each["workload"].rpartition("/")[2]: each["verdict"] for each in ran.data["cells"]}


def broken_now(ran):
    """Return the codes of what is broken now."""
    return [each["code"] for each in ran.data.get("broken_now", ())]


def checked(folder, objects, *options):
    """Check some objects, without trying fixes."""
    file, result = folder / "dump.yaml", folder / "result.json"
    file.write_text(as_text(*objects))
    ran = run_command("check", "-f", str(file), "--cores=1", "--try-fixes=off", f"--json={result}", *options)
    assert ran.code in (0, 1, 3)
    return ran
