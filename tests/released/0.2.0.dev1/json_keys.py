"""json_keys.py FILE: the keys and kinds of values that docs/drill.md promised in 0.2.0.dev1. More keys are fine."""

import json
import sys

data = json.load(open(sys.argv[1], encoding="utf-8"))
NUMBER, TEXT = (int, float, type(None)), (str, type(None))
OUTCOMES = {"ok", "some", "down", "never", "unfinished", "no answer", "not possible"}
wrong = []


def has(where, value, **keys):
    wrong.extend(f"{where}{key}" for key, kind in keys.items() if key not in value or not isinstance(value[key], kind))


has("", data, format=int, exit_code=int, events=dict, findings=list, services=list, changes=list, shortage=object,
    not_drilled=int, notes=list)
wrong += [f"{key} is empty" for key in ("findings", "services", "changes") if not data.get(key)]
wrong += ["format is not 1"] * (data.get("format") != 1)
for one in data.get("findings", ()):
    has("findings[].", one, name=str, object=str, text=str, event=str, cause=TEXT, change=TEXT, file=TEXT, line=NUMBER,
        seconds=NUMBER, accepted=TEXT)
for one in data.get("services", ()):
    has("services[].", one, name=str, workloads=list, pods=NUMBER, addresses=list, broken=TEXT, lacks=TEXT, events=dict)
    for event in one.get("events", {}).values():
        has("services[].events.NAME.", event, outcome=str, seconds=NUMBER, partly_seconds=NUMBER, action=TEXT,
            sampled=bool, first=str, accepted=object, story=list)
        wrong += [f"outcome {event.get('outcome')}"] * (event.get("outcome") not in OUTCOMES)
for one in data.get("changes", ()):
    has("changes[].", one, kind=str, cause=str, what_to_do=str, workload=str, file=TEXT, line=NUMBER, patches=list,
        resources=list, effects=object)
EVENTS = """bad-release rollout container-crash upgrade worker-reboot worker-lost zone-lost worker-lost-after-upgrade
control-plane-away"""
wrong += [f"events.{name}" for name in EVENTS.split() if name not in data.get("events", ())]
sys.exit(f"missing or changed: {', '.join(dict.fromkeys(wrong))}" if wrong else 0)
