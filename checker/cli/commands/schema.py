"""`clusterproof schema`: the JSON Schema of check files, for editors."""

import argparse
import json

from clusterproof.checker.k8s.cluster.scope.settings import BY_KEY
from clusterproof.checker.k8s.events.catalogue import BY_NAME, CHECKED_EVENTS
from clusterproof.checker.request.bound_keys import Schema
from clusterproof.checker.request.check_file_keys import check_file_schema


def whole_schema() -> Schema:
    """The schema with the names of all settings and events."""
    meanings = {key: setting.meaning for key, setting in BY_KEY.items()}
    return check_file_schema(meanings, events=CHECKED_EVENTS, drill_events=BY_NAME)


def run(_options: argparse.Namespace) -> int:
    """Print the schema."""
    print(json.dumps(whole_schema(), indent=1))
    return 0
