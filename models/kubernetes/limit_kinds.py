"""The kinds of limits that come from the model, whichever search runs it."""

from clusterproof.limits import BaseLimitKind, Effect


class ModelLimitKind(BaseLimitKind):
    """What the model of a cluster may leave out."""

    UNMODELLED_INPUT = (
        Effect.VOIDS,
        "a part of the manifests that the model does not cover.",
        "for {about}, this check does not cover {detail}",
    )
    UNMODELLED_PROGRAM = (
        Effect.IS_NAMED,
        "something that the report names, such as another scheduler, a check at start-up or a guessed quorum.",
        "{about} is assumed to {detail}",
    )
    IMPOSSIBLE_ACTION = (
        Effect.VOIDS,
        "an action of a `controller_system` that never happens in the search.",
        "the action {detail} can never happen, so nothing is proved about it",
    )
