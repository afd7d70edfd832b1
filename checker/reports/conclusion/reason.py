"""Why a run passes or fails."""

from enum import Enum

from clusterproof.wording import dashed


class Reason(Enum):
    """Each reason has its exit code, and its words in the last line. Of two with one exit code, the first counts."""

    ERROR = 4, "something is an ERROR"
    REFUTED = 1, "something is REFUTED"
    MISTAKE = 1, "the manifests have a mistake"
    HARMFUL_CHANGE = 1, "applying the change does harm"
    REFUSED = 2, "Kubernetes would refuse an object"
    NOT_READ = 2, "the results do not cover all of the manifests"
    NO_TIME = 2, "the time ran out before the first random run"
    NOTHING_CHECKED = 2, "nothing was checked"
    UNDETERMINED = 3, "something is UNDETERMINED"
    INCOMPLETE = 3, "the result is incomplete"
    STRICT = 3, "there are warnings, and --strict was given"
    STRICT_CAVEATS = 3, "there are caveats, and --strict was given"
    NOT_WRITTEN = 2, "a file could not be written"
    ALLOWED = 0, "UNDETERMINED is allowed"
    EMPTIED = 0, "the change removes the last workload"
    EXCUSED = 0, "what has no answer is accepted, and stays UNDETERMINED"
    EXPECTED = 0, "every finding is accepted or known"
    NONE_FOUND = 0, "no counterexample was found"
    PROVED = 0, "everything that was checked is PROVED"
    UNCHANGED = 0, "nothing that is checked has changed"
    ALL_MAY_WAIT = 0, "no pod has to recover"
    IDLE_PART = 0, "this part has nothing to check"
    UNTESTED = 0, "no step tests these properties"

    def __init__(self, exit_code: int, words: str) -> None:
        self.exit_code = exit_code
        self.words = words

    @property
    def code(self) -> str:
        """Its name in the JSON, such as `not-read`."""
        return dashed(self.name.lower())


OF_STRICT = (Reason.STRICT, Reason.STRICT_CAVEATS)
