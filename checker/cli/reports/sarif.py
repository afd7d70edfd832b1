"""The findings as SARIF 2.1.0, with everything that GitHub's code scanning needs.

Source: https://docs.github.com/en/code-security/reference/code-scanning/sarif-files/sarif-support
"""

from __future__ import annotations

import json
from importlib.metadata import PackageNotFoundError, version
from typing import Any
from urllib.parse import quote

from clusterproof.checker.cli.reports.answers import Alert, Answer, alerts
from clusterproof.checker.cli.reports.report_files import Report
from clusterproof.checker.render.escape import printable

SCHEMA = "https://json.schemastore.org/sarif-2.1.0.json"
FINGERPRINT = "clusterproof/v1"
"""The name is not primaryLocationLineHash: GitHub's upload action computes that one, and warns about differences."""


def sarif_text(report: Report) -> str:
    """The whole file."""
    found = alerts(report.answers)
    rules = {alert.first.rule: alert.first for alert in found}
    driver = {"name": "clusterproof", **_version(), "rules": [*map(_rule, rules.values())]}
    run = {
        "tool": {"driver": driver},
        "columnKind": "unicodeCodePoints",
        "results": [_result(alert, [*rules].index(alert.first.rule)) for alert in found],
    }
    return json.dumps({"$schema": SCHEMA, "version": "2.1.0", "runs": [run]}, indent=1) + "\n"


def _version() -> dict[str, str]:
    try:
        return {"semanticVersion": version("clusterproof")}
    except PackageNotFoundError:
        return {}


def _rule(finding: Answer) -> dict[str, Any]:
    cause = printable(finding.cause)
    about = {"text": printable(finding.help) or cause}
    return {
        "id": finding.rule,
        "shortDescription": {"text": cause},
        "fullDescription": about,
        "help": about,
        "defaultConfiguration": {"level": "error"},
    }


def _result(alert: Alert, rule: int) -> dict[str, Any]:
    first = alert.first
    # GitHub refuses a file with a result without a place, so such results are mentioned elsewhere in it.
    file = {"uri": quote(first.file or first.about or first.name)}
    return {
        "ruleId": first.rule,
        "ruleIndex": rule,
        "level": "error",
        "message": {"text": printable(f"{first.cause}: {alert.text}")},
        "locations": [{"physicalLocation": {"artifactLocation": file, "region": {"startLine": first.line or 1}}}],
        "partialFingerprints": {FINGERPRINT: f"{first.rule}:{first.about}"},
    }
