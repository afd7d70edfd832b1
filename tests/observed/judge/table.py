"""Sets the verdicts and the fixes of `check` against what Kubernetes did."""

from collections import Counter
from collections.abc import Iterator

from attrs import Factory, define
from observed.judge.folders import Folder, prefix_of
from observed.judge.labels import Cell, Label, passes_wrongly
from support.kubernetes.builder import Object


@define
class Table:
    """The results of some applications."""

    cells: Counter[tuple[str, Label]] = Factory(Counter)
    fixes: Counter[Label | None] = Factory(Counter)
    needed_fixes: Counter[Label | None] = Factory(Counter)
    """Those for a cell that was really stuck. The others can only show that they do no harm."""
    failures: list[str] = Factory(list)
    notes: list[str] = Factory(list)

    def add(self, folder: Folder) -> None:
        """Count the cells and the fixes of an application."""
        labels, result = folder.labels(), folder.result()
        if labels is None:
            self.notes.append(f"not played: {folder.path}")
            return
        if result is None:
            self.cells.update(("not checked", label) for label in labels.values())
            return
        cells = {(each["workload"], each["event"]): each for each in result["cells"]}
        for key, label in labels.items():
            self._add_cell(f"{folder.path} {' '.join(key)}", cells[key], label, folder.application.caveat)
        for fix in folder.fixes():
            self._add_fix(folder, fix, labels)

    def _add_cell(self, where: str, cell: Object, label: Label, caveat: str) -> None:
        shown = "simulated, may wait" if cell["shown"] == "simulated" and cell["excuse"] else cell["shown"]
        self.cells[shown, label] += 1
        if passes_wrongly(cell, label, caveat):
            self.failures.append(f"wrong pass: {where}: {shown}; {label}")
        elif shown == "REFUTED" and label in (Label.RECOVERED, Label.WAITS):
            self.notes.append(f"refuted, but {label}: {where}")

    def _add_fix(self, folder: Folder, fix: Object, before: dict[Cell, Label]) -> None:
        cells, after = [(each["workload"], each["event"]) for each in fix["cells"]], folder.labels(fix) or {}
        labels, where = {after[each] for each in cells if each in after}, f"{folder.path / prefix_of(fix)}-*"
        if Label.STUCK in labels:
            label = Label.STUCK
            self.failures.append(f"stuck with its fix: {where}")
        elif labels:
            label = Label.RECOVERED
        else:
            label = None
            self.notes.append(f"fix without a label: {where}")
        self.fixes[label] += 1
        if Label.STUCK in map(before.get, cells):
            self.needed_fixes[label] += 1

    def lines(self) -> Iterator[str]:
        """Yield the table in Markdown, and then each disagreement."""
        columns = (Label.RECOVERED, Label.STUCK, Label.WAITS, Label.NOT_INSTALLED)
        yield f"| `check` says | {' | '.join(columns)} |"
        yield "|---|---|---|---|---|"
        for shown in sorted({shown for shown, _ in self.cells}):
            yield f"| {shown} | {' | '.join(str(self.cells[shown, each]) for each in columns)} |"
        yield ""
        for title, fixes in (("Tried fixes", self.fixes), ("Of these, for a stuck cell", self.needed_fixes)):
            recovered, stuck = fixes[Label.RECOVERED], fixes[Label.STUCK]
            yield f"{title}: {recovered} recovered, {stuck} stuck, {fixes[None]} without a label."
        yield from sorted(self.failures) + sorted(self.notes)
