"""json_keys.py drill|validate FILE: the keys that the docs promise since 0.2.0.dev2. More keys are fine."""

import json
import sys

data = json.load(open(sys.argv[2], encoding="utf-8"))
NUMBER, TEXT = (int, float, type(None)), (str, type(None))
wrong = []


def has(where, value, **keys):
    wrong.extend(f"{where}{key}" for key, kind in keys.items() if key not in value or not isinstance(value[key], kind))


def each(where, values, **keys):
    wrong.extend([f"{where} is empty"] * (not values))
    for value in values or ():
        has(f"{where}[].", value, **keys)


if sys.argv[1] == "validate":
    has("", data, answer=str, events=int, guessed=object, failures=list)
    each("failures", data.get("failures"), line=int, broken=list, nearest=list)
    wrong += ["answer"] * (data.get("answer") != "UNEXPLAINED")
else:
    has("", data, incomplete=list, interrupted=bool, shown_events=list, placements=int, coverage=dict)
    each("dependencies", data.get("dependencies"), workload=str, service=str, purpose=str, certain=bool, origin=str,
         evidence=TEXT, file=TEXT, line=NUMBER)
    each("entry_points", data.get("entry_points"), name=str, services=list, controllers=list, workloads=list,
         pods=NUMBER, broken=TEXT, events=dict)
    each("missing_pauses", data.get("missing_pauses"), workload=str, file=TEXT, line=NUMBER, sender=str,
         failing_seconds=NUMBER, pause_seconds=NUMBER, what_to_do=str, patches=list)
    change = dict(kind=str, cause=str, what_to_do=str, evidence=TEXT, workload=str, file=TEXT, line=NUMBER,
                  values_key=TEXT, template=(dict, type(None)), effects=object)
    each("changes", data.get("changes"), **change)
    each("questions", data.get("questions"), question=str, **change)
    for key, more in (("services", {}), ("entry_points", {"same_as": TEXT})):
        cells = [cell for row in data.get(key, ()) for cell in row.get("events", {}).values()]
        each(f"{key}[].events", cells, outcome=str, likelihood=(dict, type(None)), excuse=TEXT, fails_with=list,
             may_fail_with=list, **more)
        for cell in cells:
            if cell.get("likelihood"):
                has("likelihood.", cell["likelihood"], placements=int, of=int, now=object)
    coverage = data.get("coverage", {})
    has("coverage.", coverage, text=str, drilled=int, workloads=int, complete=bool, unknown_kinds=object,
        environment=TEXT, environments=list)
    each("coverage.not_drilled", coverage.get("not_drilled"), kind=str, name=str, reason=str, text=str, file=TEXT, line=NUMBER)
    each("coverage.units", coverage.get("units"), kind=str, name=str, status=str)
sys.exit(f"missing or changed: {', '.join(dict.fromkeys(wrong))}" if wrong else 0)
