"""Limits for the amount of text, so that no input fills the memory.

A value that is kept takes about 200 bytes. A dump of 1,000 Deployments with their pods has a tenth of either limit.
"""

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.manifests.errors import ManifestError

NODE_LIMIT = 4_000_000
"""The maximum number of YAML nodes: scalars, lists, mappings and aliases."""
TEXT_LIMIT = 256 * 2**20
"""The maximum number of characters in all files, and of bytes in one file."""

READ_LESS = "give fewer files, or one namespace of a cluster: -n NAME for kubectl get, or for --live"
TOO_MANY_VALUES = f"is one value too many, for {NODE_LIMIT:,} are read at most; {READ_LESS}"


@define
class Allowance:
    """The YAML nodes and characters that may still be read. Files that are read together share one allowance."""

    nodes: int = NODE_LIMIT
    characters: int = TEXT_LIMIT

    def take_text(self, text: str, file: str) -> None:
        """Subtract the length of a text. Raises ManifestError if it exceeds the allowance."""
        if len(text) > self.characters:
            message = f"with it there are more than {TEXT_LIMIT >> 20} MiB to read; {READ_LESS}"
            raise ManifestError(file, 1, "file", message)
        self.characters -= len(text)
