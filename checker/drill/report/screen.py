"""The output of `clusterproof drill`: the worst finding, the table, the causes with their fixes, the assumptions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.notes import Severity
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.model.result import DrillResult
from clusterproof.checker.drill.report.causes import cause_lines
from clusterproof.checker.drill.report.headline import headline
from clusterproof.checker.drill.report.needs import dependency_lines
from clusterproof.checker.drill.report.notes import joined, sentences, warns
from clusterproof.checker.drill.report.pauses import pause_lines
from clusterproof.checker.drill.report.remaining_outages import remaining_hints, remaining_outages
from clusterproof.checker.drill.report.story import action_text, diagnosis_of
from clusterproof.checker.drill.report.table import harmful, names_of, some_names, table_lines
from clusterproof.checker.drill.report.words import duration, how_often
from clusterproof.checker.drill.rules.table import RULES
from clusterproof.checker.inputs.clusters.workloads import bare_name
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.acceptance import accepted_lines
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.data_classes import frozen
from clusterproof.system import Diagnosis

_DOWN = {True: "every request fails", False: "no pod runs"}
"""The meaning of DOWN for a Service (True), and for a workload without one (False)."""


@frozen(kw_only=True)
class Screen:
    """The output of a drill for a terminal."""

    result: DrillResult
    terminal: Terminal
    verbose: bool = False
    """Whether each Service gets its own line, and nothing is left out."""

    def text(self) -> str:
        """The whole report."""
        columns = harmful(self._rows, self.result.events)
        table = list(table_lines(self._rows, columns, everything=self.verbose)) if columns else []
        names = names_of(self._all_rows)
        left = remaining_outages(self.result.drilled, columns, names, self.terminal, verbose=self.verbose)
        coverage = self._coverage()
        is_short = not self.result.coverage.omitted and len(coverage) == 1
        groups = [group for group in joined(self.result.notes) if not group[0].accepted]
        notes = [*map(printable, self.result.coverage.notes(verbose=self.verbose)), *(sentences(*g) for g in groups)]
        first = [sentences(*g) for g in groups if RULES[g[0].rule].comes_first or g[0].severity is Severity.MISTAKE]
        sections = [
            [] if is_short else coverage,
            list(self._broken(names)),
            [*self._headline(names), *(coverage if is_short else ())],
            [line for note in first for line in self.terminal.row("", note, 0)],
            table,
            list(self.legend(columns, names)),
            list(cause_lines(self.result, self.terminal)),
            [*left, *remaining_hints(self.result.drilled, self.result.outages, self.terminal)],
            list(pause_lines(self.result.pauses, self.terminal, verbose=self.verbose)),
            list(self._accepted()),
            [line for note in notes if note not in first for line in self.terminal.row("", note, 0)],
        ]
        return "\n\n".join("\n".join(lines) for lines in sections if lines) + "\n"

    def preview(self) -> list[str]:
        """The first sentence and the table, for the time in which fixes are searched."""
        columns = harmful(self._rows, self.result.events)
        names = names_of(self._all_rows)
        table = table_lines(self._rows, columns, everything=False) if columns else ()
        return [*self._headline(names), "", *table, ""]

    @property
    def _all_rows(self) -> list[ServiceResult]:
        return [*self.result.entry_points, *self.result.rows]

    @property
    def _rows(self) -> list[ServiceResult]:
        """The rows that work before any event."""
        return [row for row in self._all_rows if row.broken is None]

    def _headline(self, names: Mapping[str, str]) -> list[str]:
        if not self._rows:
            return []
        text = headline(
            self._all_rows,
            self.result.events,
            names,
            is_partial=self.result.coverage.is_partial or warns(self.result.notes),
        )
        return self.terminal.row("", self._interrupted() + text, 0)

    def _coverage(self) -> list[str]:
        """Say how much of the user's manifests was drilled."""
        is_own = self.result.request is not None and self.result.request.manifests
        texts = self.result.coverage.first_lines(verbose=self.verbose) if is_own else ()
        return [line for text in texts for line in self.terminal.row("", printable(text), 0)]

    def _broken(self, names: Mapping[str, str]) -> Iterator[str]:
        """List the rows that do not work even before an event."""
        never = [(row, diagnosis_of(row.broken)) for row in self._all_rows if row.broken is not None]
        yield from self._alike(never, names, ("never answers", "never answer"))
        lacking = [(row, diagnosis_of(row.lacks)) for row in self._rows if row.lacks is not None]
        fewer = [(row, why) for row, why in lacking if not row.is_address]
        known = {row.name for row, _ in fewer}
        unlucky = [(row, why) for row, why in lacking if row.is_address and known.isdisjoint(row.services)]
        yield from self._alike(unlucky, names, ("may never answer", "may never answer"))
        yield from self._alike(fewer, names, ("has too few pods", "have too few pods"))

    def _alike(
        self, found: Sequence[tuple[ServiceResult, Diagnosis]], names: Mapping[str, str], what: tuple[str, str]
    ) -> Iterator[str]:
        """List Services with their problem, combining those with the same reason. what: the singular and the plural."""
        alike: dict[str, list[tuple[ServiceResult, Diagnosis]]] = {}
        own = "|".join(re.escape(bare_name(name)) for row, _ in found for name in (row.name, *row.workloads))
        for row, why in found:
            alike.setdefault(re.sub(rf"\b({own})\b", "", "; ".join(why.happened)), []).append((row, why))
        for same in alike.values():
            who = some_names([names[row.name] for row, _ in same])
            reasons = "; ".join(same[0][1].happened) or "its pods do not answer"
            yield from self.terminal.row("", f"{who} {what[len(same) > 1]}: {printable(reasons)}", 0)
            for change in same[0][1].change:
                yield from self.terminal.row("   Change", printable(change), 12)

    def _interrupted(self) -> str:
        """Says that answers are missing after an interruption."""
        if not self.result.is_interrupted:
            return ""
        return f"Interrupted: {'answers are' if self.result.not_drilled else 'outages and changes may be'} missing. "

    def _accepted(self) -> Iterator[str]:
        """The outages that the user accepts, or no longer does."""
        for text in accepted_lines(self.result.answers):
            yield from self.terminal.row("", printable(text), 0)

    def legend(self, columns: Sequence[Event], names: Mapping[str, str]) -> Iterator[str]:
        """The meaning of the words that occur in the table, and the events without any harm."""
        shown = [row.outcomes[event.name] for row in self._rows for event in columns]
        grades = {"blip" if each.is_blip else each.grade for each in shown}
        served = {row.takes_requests for row in self._rows}
        means = ", or ".join(_DOWN[with_service] for with_service in sorted(served, reverse=True))
        words = {
            Grade.DOWN: f"DOWN: {means}.",
            Grade.NEVER: "STAYS DOWN: until you act, see below.",
            Grade.SOME: "some: a part of the requests fails.",
            "blip": f"blip: a few requests fail, for at most {duration(_longest_blip(shown))}.",
            Grade.UNFINISHED: "STUCK: requests are answered, but the rollout or upgrade does not end.",
            Grade.NO_ANSWER: f"?: no answer ({self._why_no_answer(columns)}).",
        }
        text = " ".join(words[grade] for grade in words if grade in grades)
        guessed = ["*: may fail with another Service."] * any(o.may_fail_with and not o.is_outage for o in shown)
        text = " ".join([text, *guessed, *self._likelihoods(columns)])
        yield from self.terminal.row("", text, 0) if text else ()
        for line in self._proxy_lines(names):
            yield from self.terminal.row("", printable(line), 0)
        for line in dependency_lines(self._all_rows, self.result.dependencies, names, verbose=self.verbose):
            yield from self.terminal.row("", printable(line), 0)
        for action, found in self._short_of_pods(names).items():
            lacks = "lacks" if len(found) == 1 else "lack"
            text = f"After a worker is lost, {some_names(found)} {lacks} a pod until you {action}."
            yield from self.terminal.row("", printable(text), 0)
        harmless = [event for event in self.result.events if self._is_harmless(event)]
        if harmless:
            nothing = "No request fails" if True in served else "Nothing stops"
            releases = [event.name for event in harmless if event.release != "none"]
            kept = [
                names[r.name] for r in self._rows if any(r.outcomes[e].grade is Grade.NOT_POSSIBLE for e in releases)
            ]
            but = f" Releases of {some_names(kept)} were not drilled." if kept else ""
            yield from self.terminal.row("", f"{nothing} when {_listed([e.says for e in harmless])}.{but}", 0)
        if brief := [event for event in self.result.events if event not in columns and self._has_only_blips(event)]:
            seconds = duration(_longest_blip(row.outcomes[event.name] for row in self._rows for event in brief))
            text = f"A few requests fail, for at most {seconds}, when {_listed([event.says for event in brief])}."
            yield from self.terminal.row("", text, 0)

    def _proxy_lines(self, names: Mapping[str, str]) -> Iterator[str]:
        """Name the proxies that take addresses down."""
        behind: dict[str, list[str]] = {}
        for row in self._rows:
            failing = {name for each in row.outcomes.values() for name in each.fails_with}
            for controller in failing.intersection(row.controllers):
                behind.setdefault(controller, []).append(names[row.name])
        for controller, found in sorted(behind.items()):
            yield f"{some_names(found)} {'fails' if len(found) == 1 else 'fail'} with the proxy {names[controller]}."

    def _has_only_blips(self, event: Event) -> bool:
        found = [row.outcomes[event.name] for row in self._rows]
        return any(each.is_blip for each in found) and not harmful(self._rows, [event])

    def _why_no_answer(self, columns: Sequence[Event]) -> str:
        """The first reason; all of them if the report is verbose."""
        outcomes = (row.outcomes[event.name] for row in self._rows for event in columns)
        reasons = list(
            dict.fromkeys(action_text(each).rstrip(".") for each in outcomes if each.grade is Grade.NO_ANSWER)
        )
        return printable("; ".join(reasons if self.verbose else reasons[:1]))

    def _likelihoods(self, columns: Sequence[Event]) -> Iterator[str]:
        """Explain the marks of outages that do not occur in every placement."""
        found = [each for row in self._rows for event in columns if (each := row.outcomes[event.name].likelihood)]
        if any(each.now for each in found):
            yield "now: with the pods where they are now, but not in every placement."
        found = [each for each in found if not each.now]
        seen = next((each for each in found if each.count), None)
        if seen is not None:
            yield f"{seen.count}/{seen.drawn}: {how_often(seen)} of the pods, drawn at random."
        if any(not each.count for each in found):
            drawn = self.result.drawn
            rare = f"none of {drawn} random ones has it" if drawn else "--placements 20 shows how often"
            yield f"~: only in an unlucky placement of the pods; {rare}."

    def _short_of_pods(self, names: Mapping[str, str]) -> Mapping[str, list[str]]:
        """The Services that answer after a worker is lost but do not get all pods back, by the action that helps."""
        found: dict[str, list[str]] = {}
        for row in self._rows:
            outcome = row.outcomes.get("worker-lost")
            if (
                outcome is not None
                and outcome.grade in (Grade.OK, Grade.SOME)
                and outcome.remedy
                and not row.is_address
            ):
                found.setdefault(action_text(outcome), []).append(names[row.name])
        return found

    def _is_harmless(self, event: Event) -> bool:
        grades = {row.outcomes[event.name].grade for row in self._rows}
        may_fail = any(row.outcomes[event.name].may_fail_with for row in self._rows)
        return not may_fail and Grade.OK in grades and grades <= {Grade.OK, Grade.NOT_POSSIBLE}


def _longest_blip(outcomes: Iterable[Outcome]) -> float:
    return max((each.partly_seconds for each in outcomes if each.is_blip), default=0)


def _listed(texts: Sequence[str]) -> str:
    return texts[0] if len(texts) == 1 else f"{', '.join(texts[:-1])} or {texts[-1]}"
