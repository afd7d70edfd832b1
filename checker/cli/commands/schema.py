"""`clusterproof schema`: the JSON Schema of check files, for editors."""

from __future__ import annotations

import argparse
import json

from clusterproof.checker.answering.drill_names import drill_names
from clusterproof.checker.k8s.reading.check_file_keys import check_file_schema


def run(_options: argparse.Namespace) -> int:
    """Print the schema."""
    print(json.dumps(check_file_schema(drill_names().events), indent=1))
    return 0
