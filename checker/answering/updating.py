"""The updates that the trials of one command play, within its time."""

from collections.abc import Sequence

from attrs import Factory

from clusterproof.checker import work_clock
from clusterproof.checker.interrupts import dropped_when, was_interrupted
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.running.errors import message_and_code
from clusterproof.checker.running.trials.fix_trials import NotTried, TriedUpdate
from clusterproof.data_classes import define
from clusterproof.deadlines import Overdue
from clusterproof.suggested_changes import SuggestedChange

WAS_INTERRUPTED = "the check was interrupted"


@define(eq=False)
class Updates:
    """Plays the update for each set of changes once."""

    subject: Subject
    until: float
    """The end of all trials, by `work_clock.now`."""
    earlier: Subject | None = None
    """The version of `--from`, whose pods are the running ones."""
    known: dict[frozenset[str], TriedUpdate] = Factory(dict)

    def of(self, changes: Sequence[SuggestedChange]) -> TriedUpdate:
        """What becomes of the running pods with some changes. Raises NotTried after Ctrl-C."""
        key = frozenset(changes)
        if key not in self.known:
            self.known[key] = self._tried(tuple(changes))
        return self.known[key]

    def _tried(self, changes: tuple[SuggestedChange, ...]) -> TriedUpdate:
        from clusterproof.checker.k8s.cluster.patching import restarted_workloads  # loads the model

        if not (names := restarted_workloads(changes)):
            return TriedUpdate(changes=changes)
        from clusterproof.checker.k8s.drill.update_trials import tried_update  # loads the drill

        if was_interrupted():
            raise NotTried(WAS_INTERRUPTED)
        try:
            with dropped_when(lambda: work_clock.now() > self.until):
                return tried_update(self.subject, self.earlier or self.subject, changes, names)
        except KeyboardInterrupt:
            raise NotTried(WAS_INTERRUPTED) from None
        except Overdue:
            return TriedUpdate(changes=changes, unknown="no time was left")
        except NotTried as why:
            return TriedUpdate(changes=changes, unknown=str(why))
        except Exception as error:  # noqa: BLE001  (no trial may cost the user the verdict)
            return TriedUpdate(changes=changes, unknown=message_and_code(error)[0])
