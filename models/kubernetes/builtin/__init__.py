"""The built-in examples, as YAML that a user could write.

`hello-server` is a small real cluster with its workload; `config-map-trap` and `anti-affinity` are variants with a bug.
"""

from pathlib import Path

_DIRECTORY = Path(__file__).parent


def names() -> tuple[str, ...]:
    """The names of the examples."""
    return tuple(sorted(entry.name for entry in _DIRECTORY.iterdir() if (entry / "manifests.yaml").is_file()))


def path(name: str) -> Path:
    """The folder of an example: `manifests.yaml`, and for some `cluster.yaml` or `second.yaml`.

    Raises ValueError for an unknown name.
    """
    if name not in names():
        raise ValueError(f"there is no built-in example {name!r}; write one of {', '.join(names())}")
    return _DIRECTORY / name
