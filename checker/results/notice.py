"""A notice says how the input was read. It is no mistake, so it fails no run, not even with --strict."""

from clusterproof.assumption_kinds import ShortForm
from clusterproof.data_classes import frozen


@frozen
class Notice:
    """One choice, such as the environment, or the values of a chart."""

    text: str
    """Whole sentences, for -v and for the JSON."""
    short: ShortForm | None = None
    """Its words on the first screen; None if nobody can act on it, so that only -v has it."""
    is_unchecked: bool = False
    """Whether the short form follows "Not checked:", and not "Assumed:"."""
    names_other_environments: bool = False
