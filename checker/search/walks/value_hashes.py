"""Hashes the values of slots by their content, for fingerprints of states that forked processes can compare.

Processes give different codes and tokens to the same value, so neither may enter a hash.
"""

from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.runtime.plain_values import Token, token_of
from clusterproof.runtime.records import SIMPLE, identity_of, parts_of
from clusterproof.runtime.schema import Schema


@define(eq=False)
class ValueHashes:
    """The hashes of the values of one schema."""

    schema: Schema
    _of_parts: dict[Token, int] = field(init=False, factory=dict)
    """A new set or tuple mostly has the members of an old one."""

    def of(self, slot: int, code: int) -> int:
        """The hash of the value with this code in a slot."""
        return hash((slot, self._of_value(self.schema.decode[slot][code])))

    def _of_value(self, value: Any) -> int:
        if type(value) in SIMPLE:
            return hash((type(value), repr(value)))  # as text, because hash(-1) == hash(-2)
        if isinstance(value, frozenset):
            return hash(frozenset(map(self._of_part, frozenset.__iter__(value))))
        parts = parts_of(value)
        return hash(identity_of(value) if parts is None else (type(value), *map(self._of_part, parts)))

    def _of_part(self, part: Any) -> int:
        token = token_of(part)
        if token is None:
            return self._of_value(part)
        if token not in self._of_parts:
            self._of_parts[token] = self._of_value(part)
        return self._of_parts[token]
