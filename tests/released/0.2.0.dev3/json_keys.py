"""json_keys.py drill|change|check FILE...: the keys that the docs promise since 0.2.0.dev3. More keys are fine.

Lists may be empty in one file, but each must have an entry in some file.
"""

import json
import sys

files = [json.load(open(each, encoding="utf-8")) for each in sys.argv[2:]]
NUMBER, TEXT = (int, float, type(None)), (str, type(None))
wrong = []


def each(where, values, /, **keys):
    values = list(values)
    wrong.extend([f"{where} is empty"] * (not values))
    wrong.extend(f"{where}.{key}" for one in values for key, kind in keys.items() if key not in one or not isinstance(one[key], kind))


def listed(key):
    return [one for data in files for one in data.get(key, ())]


def trials(value):
    for key, inner in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield from [inner] if key == "trial" and inner else trials(inner)


if sys.argv[1] == "check":
    for data in files:
        each("trial", trials(data), effect=str, changes=list, untried=list, properties=list, reason=TEXT)
elif sys.argv[1] == "change":
    lists = dict.fromkeys(("added", "updated", "deleted", "unpruned", "uncompared"), list)
    each("change", (data.get("change", {}) for data in files), **{"from": str}, **lists, untouched=int)
else:
    each("", files, format=int, exit_code=int, events=dict, shortage=object, not_drilled=int, notes=list, warnings=list)
    wrong += ["format"] * any(data.get("format") != 1 for data in files)
    each("findings[]", listed("findings"), name=str, object=TEXT, text=str, event=TEXT, cause=TEXT, change=TEXT, file=TEXT,
         line=NUMBER, seconds=NUMBER, stuck=bool, accepted=TEXT)
    each("warnings[]", listed("warnings"), rule=str, severity=str, origin=str, objects=list, text=str, fix=TEXT, file=TEXT,
         line=NUMBER, accepted=TEXT)
    each("services[]", listed("services"), name=str, workloads=list, pods=NUMBER, addresses=list, broken=TEXT, lacks=TEXT)
    for key in ("services", "entry_points"):
        each(f"{key}[].events", (cell for row in listed(key) for cell in row.get("events", {}).values()), seconds=NUMBER,
             partly_seconds=NUMBER, stuck=TEXT, no_answer=TEXT, action=object, sampled=bool, first=object, accepted=object,
             feared=(dict, type(None)), story=list)
    each("changes[]", listed("changes"), values=(dict, type(None)), patches=list, resources=list)
    each("coverage", (data.get("coverage", {}) for data in files), guessed=bool)
sys.exit(f"missing or changed: {', '.join(dict.fromkeys(wrong))}" if wrong else 0)
