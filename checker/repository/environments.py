"""Recognises environments and clusters by the names of folders and values files, and chooses one."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path, PurePosixPath

from attrs import Factory, field

from clusterproof.data_classes import define, frozen

PRODUCTION = "production"
_SPELLINGS = {
    PRODUCTION: "prod production prd live",
    "preproduction": "preprod preproduction nonprod",
    "staging": "staging stage stg",
    "development": "dev develop development",
    "test": "test testing",
    "sandbox": "sandbox sbox",
    **{name: name for name in ("demo", "ephemeral", "integration", "local", "minikube", "preview", "qa", "uat")},
}
_STAGES = {spelling: stage for stage, spellings in _SPELLINGS.items() for spelling in spellings.split()}

_ENVIRONMENT_FOLDERS = {"clusters", "env", "environments", "envs", "stages"}
"""Every folder in one of these is an environment. In `overlays` there may also be parts of one."""
_SHARED = {"base", "bases", "common", "components", "shared", "flux-system"}


def stage_of(name: str) -> str:
    """The stage in a name, in its usual spelling; empty if there is none.

    >>> stage_of("eu-prod2"), stage_of("values.pre-prod.yaml"), stage_of("eksprod"), stage_of("products")
    ('production', 'preproduction', 'production', '')
    """
    joined = re.sub(r"\b(pre|non)[-_]", r"\1", name.lower())
    words = re.findall(r"[a-z]+", re.sub(r"(?<=[a-z]{2})((?:pre|non)prod|(?<!pre|non)(?<!no)prod)\b", r" \1", joined))
    stages = [_STAGES[word] for word in words if word in _STAGES]
    return next((each for each in stages if each != PRODUCTION), stages[0] if stages else "")


def rank(name: str) -> int:
    """The sort key of a name: 0 for production, 1 for no stage, 2 for another stage."""
    return {PRODUCTION: 0, "": 1}.get(stage_of(name), 2)


def named(wanted: str, names: list[str]) -> str:
    """The best match: the name itself, then a cluster below or a folder above it, then another spelling."""
    if wanted not in names:
        wanted = wanted.partition("@")[0]  # the destination follows it
    near = (each for each in names if _is_within(each, wanted) or _is_within(wanted, each))
    alike = (each for each in names if stage_of(wanted) and stage_of(each) == stage_of(wanted))
    is_bare = wanted.lower() in _STAGES
    spelt = (each for each in alike if is_bare or each.lower() in _STAGES)
    return wanted if wanted in names else next(near, "") or next(spelt, "")


def _is_within(inner: str, outer: str) -> bool:
    return inner == outer or inner.startswith((f"{outer}/", f"{outer}@"))


@frozen
class Alternative:
    """One of several alternatives, such as `prod` in `overlays`."""

    place: Path
    """The folder or chart that has the alternatives."""
    name: str
    optional: bool = False
    """Whether the place also works without any alternative."""


@define(eq=False)
class Environments:
    """The environments of a folder."""

    folder: Path
    clusters: Mapping[Path, Alternative] = Factory(dict)
    """The folders that are known to be one cluster each."""
    together: Collection[Path] = ()
    """The folders that are known to be deployed with their neighbours."""
    names: list[str] = field(init=False, factory=list)
    chosen: str = field(init=False, default="")
    """The environment that is read; empty if there is no choice."""
    default: str = field(init=False, default="")
    """The environment that is read unless the user asks for another."""
    has_requested_environment: bool = field(init=False, default=False)
    """Whether the environment that the user asked for exists."""
    _chosen_by_place: dict[Path, str] = field(init=False, factory=dict)
    _alternatives: dict[Path, Alternative | None] = field(init=False, factory=dict)
    _excluded: list[Path] = field(init=False, factory=list)

    def choose(self, units: Iterable[Path], values: Iterable[Alternative], wanted: str) -> None:
        """Choose the wanted environment, or production, or the most common one. values: the charts' values files."""
        options = [*filter(None, map(self._alternative_of, units)), *values]
        places: dict[Path, list[str]] = {}
        for each in options:
            places.setdefault(each.place, []).append(each.name)
        real = {place for place, names in places.items() if place.name != "overlays" or any(map(stage_of, names))}
        counts = Counter(each.name for each in options if each.place in real)
        self.names = sorted(counts, key=lambda name: (rank(name), -counts[name], name))
        needed = {each.name for each in options if not each.optional or rank(each.name) == 0}
        clusters = {each.name for each in self.clusters.values()}
        possible = [name for name in self.names if name in (clusters or needed)]
        self.names = [name for name in self.names if name in clusters] or self.names
        asked = named(wanted, [*possible, *self.names]) or named(wanted, [each.name for each in options])
        self.default = next(iter(possible), "")
        self.chosen, self.has_requested_environment = asked or self.default, bool(asked)
        rivals = {name for names in places.values() if self.chosen in names for name in names}
        spellings = {each for each in self.names if each in _STAGES and _STAGES[each] == _STAGES.get(self.chosen)}
        self.names = [each for each in self.names if each in rivals or each not in spellings]
        optional = {each.place for each in options if each.optional}
        for place, names in places.items():
            left = [each for each in names if each not in rivals and not (stage_of(each) and stage_of(self.chosen))]
            if same := named(self.chosen, names):
                self._chosen_by_place[place] = same
            elif place in real or not left:
                self._chosen_by_place[place] = "" if place in optional else min(left, key=rank, default="")

    def name_of(self, path: Path) -> str:
        """The environment of a unit, empty if it belongs to all."""
        option = self._alternative_of(path)
        return option.name if option is not None and option.place in self._chosen_by_place else ""

    def place_of(self, path: Path) -> Path | None:
        """The folder that holds the unit's environment and its alternatives; None if the unit belongs to none."""
        option = self._alternative_of(path)
        return option.place if option else None

    def chosen_in(self, place: Path) -> str:
        """The alternative that is read in a place, empty for none."""
        return self._chosen_by_place.get(place, "")

    def exclude(self, folder: Path) -> None:
        """Treat a folder as another environment, although its name does not say so."""
        self._excluded.append(folder)

    def excludes(self, path: Path) -> bool:
        """Whether a unit belongs to another environment."""
        option = self._alternative_of(path)
        in_another = option is not None and self._chosen_by_place.get(option.place, option.name) != option.name
        return in_another or any(map(path.is_relative_to, self._excluded))

    def includes(self, path: Path) -> bool:
        """Whether a folder or a values file is named after the chosen environment."""
        name = self.name_of(path) or (stage_of(" ".join(path.parts[-2:])) if self.folder in path.parents else "")
        return bool(name and named(self.chosen, [name]))

    def excludes_values(self, file: str) -> bool:
        """Whether a values file is named after another stage."""
        stage = stage_of(" ".join(PurePosixPath(file).parts[-2:]))
        return bool(stage and stage_of(self.chosen)) and stage != stage_of(self.chosen)

    def _alternative_of(self, path: Path) -> Alternative | None:
        """The first folder on a path that is an alternative to its siblings."""
        if path not in self._alternatives:
            above = self._alternative_of(path.parent) if self.folder in path.parent.parents else None
            self._alternatives[path] = self.clusters.get(path) or above or self._own_alternative(path)
        return self._alternatives[path]

    def _own_alternative(self, path: Path) -> Alternative | None:
        if self.folder not in path.parents or path.name in _SHARED or path in self.together:
            return None
        if _holds_environments(path.parent) and path.is_dir():
            return None if _groups_stages(path) else Alternative(path.parent, path.name)
        if _holds_environments(path.parent.parent) and path.is_dir() and _groups_stages(path.parent):
            return Alternative(path.parent.parent, f"{path.parent.name}/{path.name}")
        if not stage_of(path.stem):
            return None
        neighbours = [each for each in path.parent.iterdir() if each.is_dir() == path.is_dir() and each.name[0] != "."]
        return _by_suffix(path, neighbours) or _among_stages(path, neighbours)


def _holds_environments(folder: Path) -> bool:
    return folder.name in (*_ENVIRONMENT_FOLDERS, "overlays") or folder.name.endswith("-clusters")


def _groups_stages(folder: Path) -> bool:
    """Whether the environments are one level deeper, as in clusters/eu/prod beside clusters/eu/staging."""
    stages = {_STAGES.get(each.name) for each in folder.iterdir() if each.is_dir()} - {None}
    return len(stages) > 1 and not stage_of(folder.name) and folder.name not in _SHARED


def _by_suffix(path: Path, neighbours: list[Path]) -> Alternative | None:
    """The alternative in a suffix: web-dev beside web-prod, or beside web."""
    stem, _, last = re.sub(r"[._]", "-", path.stem if path.is_file() else path.name).rpartition("-")
    names = {re.sub(r"[._]", "-", each.stem) for each in neighbours if each != path}
    has_twin = stem in names or any(f"{stem}-{stage}" in names for stage in _STAGES)
    return (
        Alternative(path.parent / f"{stem}-*", last, stem in names) if stem and last in _STAGES and has_twin else None
    )


def _among_stages(path: Path, neighbours: list[Path]) -> Alternative | None:
    """The alternative in a name: dev beside prod, or eu-dev among folders that are mostly named after stages."""
    names = [each.stem for each in neighbours if each.name not in _SHARED]
    staged = [each for each in names if stage_of(each)]
    if {each.lower() for each in staged} <= {"demo", "test", "testing"}:  # as in any source tree
        return None
    if path.stem.lower() in _STAGES and any(each.lower() in _STAGES for each in staged if each != path.stem):
        return Alternative(path.parent, path.stem)
    if path.is_dir() and len(staged) > len(names) / 2 and len({*map(stage_of, staged)}) > 1:
        return Alternative(path.parent, stage_of(path.name))
    return None
