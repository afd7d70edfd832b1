"""How the manifests of a request were rendered. A trace has this in place of their text, which may have passwords."""

from collections.abc import Callable, Collection, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Self

import attrs

from clusterproof.data_classes import frozen

if TYPE_CHECKING:
    from clusterproof.checker.render.itf_reading import Reader
    from clusterproof.checker.repository.deployed import Deployed
    from clusterproof.checker.repository.sources import Declaration
    from clusterproof.checker.repository.workspace import Settings


@frozen(kw_only=True)
class NamedChart:
    """A `Chart` of a test that has all its values in files."""

    name: str
    """Its name among the manifests. That is no file, but the other paths are relative to its folder."""
    path: str
    values: tuple[str, ...]
    release: str
    namespace: str


@frozen(kw_only=True)
class NamedSources:
    """What it takes to render some manifests again. It may come from an untrusted trace."""

    folders: tuple[str, ...] = ()
    """The manifests that -f or -k has rendered."""
    check_files: tuple[str, ...] = ()
    """Those that stand for the `sources` of a check file."""
    charts: tuple[NamedChart, ...] = ()
    environment: str = ""
    values: tuple[str, ...] = ()
    kinds: tuple[str, ...] = ()
    """The files that say what operators make of further kinds."""
    needs_fetch: bool = False
    needs_commands: bool = False
    """These two allow nothing. They say what the user has to allow again."""

    @classmethod
    def of(cls, rendered: Mapping[str, Deployed], settings: Settings, plain: Collection[str]) -> Self:
        """The record for what was rendered with some settings. plain: the folders that were read without programs."""
        from clusterproof.checker.repository.units import COMMAND

        declared = {name: each.declaration for name, each in rendered.items() if each.declaration}
        has_environment = any(e.has_requested_environment or e.environment or e.destination for e in rendered.values())
        has_commands = any(source.kind == COMMAND for each in declared.values() for source in each.sources)
        return cls(
            folders=tuple(name for name in rendered if name not in (*declared, *plain)),
            check_files=tuple(name for name, each in declared.items() if not each.is_argument),
            charts=tuple(
                NamedChart(name=name, path=e.text, values=tuple(e.values), release=e.release, namespace=e.namespace)
                for name, each in declared.items()
                if each.is_argument and not each.has_values_in_memory
                for e in each.sources
            ),
            environment=settings.environment if has_environment else "",
            values=settings.values,
            needs_fetch=settings.fetch and any(each.ran_programs for each in rendered.values()),
            needs_commands=settings.commands and has_commands,
        )

    @classmethod
    def from_json(cls, data: Reader) -> Self:
        """Raises TraceFileError."""
        return data.record(cls, charts=tuple(each.record(NamedChart) for each in data.inners("charts")))

    def with_paths(self, path: Callable[[str], str]) -> Self:
        """The record with its paths replaced."""
        return attrs.evolve(
            self,
            folders=tuple(map(path, self.folders)),
            check_files=tuple(map(path, self.check_files)),
            charts=tuple(attrs.evolve(each, name=path(each.name)) for each in self.charts),
            values=tuple(map(path, self.values)),
            kinds=tuple(map(path, self.kinds)),
        )

    def exists(self, name: str) -> bool:
        """Whether the file, the folder or the chart behind a path of the request is there."""
        charts = (Path(name).parent / each.path for each in self.charts if each.name == name)
        return next(charts, Path(name)).exists()

    def chart_declarations(self) -> Iterator[Declaration]:
        """The charts as the test has declared them."""
        from clusterproof.checker.repository.sources import Declaration, DeclaredSource
        from clusterproof.checker.repository.units import CHART
        from clusterproof.models.kubernetes.api import Source

        for name in dict.fromkeys(each.name for each in self.charts):
            place = Source(name, 1)
            sources = [
                DeclaredSource(
                    kind=CHART, text=e.path, place=place, values=e.values, release=e.release, namespace=e.namespace
                )
                for e in self.charts
                if e.name == name
            ]
            yield Declaration(file=Path(name), sources=sources, excluded={}, is_argument=True)
