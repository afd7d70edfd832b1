"""Fills the holes of the step cache for the compiled walk, one at a time."""

from array import array
from codecs import utf_32_le_decode
from collections.abc import Callable
from contextlib import suppress
from operator import is_

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import WHOLE, PieceTrees, add_paths
from clusterproof.checker.search.engines.learned.machine_code.machine_code import for_many_calls
from clusterproof.checker.search.engines.learned.pieces.cache import OutdatedError, PieceCache
from clusterproof.checker.search.engines.learned.pieces.statements import Statements
from clusterproof.checker.search.engines.learned.trees.transitions import Transitions
from clusterproof.checker.search.native_walks.arrays import Registers
from clusterproof.checker.search.native_walks.layout import properties_of
from clusterproof.checker.search.native_walks.paths import complete
from clusterproof.checker.search.native_walks.whole_functions import WholeAction, WholeProperty
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.data_classes import define
from clusterproof.errors import UserCodeError, impure
from clusterproof.runtime.instances import Instance, PropertyInstance

TEST_SPACING = 12
"""Statements skip the tests for purity, so the whole function runs whenever its misses have grown by a twelfth."""

MIN_SPACE = 1 << 10
"""The number of edges, and of words of leaves, for which space is made at a time."""


@define(eq=False)
class _Tests:
    """The misses of a function, and the number of the one at which it is tested next."""

    misses: int = 0
    due: int = 0


@define(eq=False)
class Learner:
    """The step cache of the walks in one system."""

    context: WalkContext
    cache: PieceCache = field(init=False)
    statements: Statements = field(init=False)
    pieces: list[tuple[int, int]] = field(init=False, factory=list)
    """The first piece and the whole piece of each function."""
    trees: PieceTrees = field(init=False)
    _functions: list[Instance | PropertyInstance] = field(init=False)
    _tests: list[_Tests | None] = field(init=False, factory=list)
    """For each function that is cut. The instances of an action or property share theirs."""
    _registers: Registers = field(init=False)
    _values: memoryview = field(init=False)
    _paths: NDArray[np.int32] = field(init=False)
    _path_words: memoryview = field(init=False)
    _leaf_words: memoryview = field(init=False)
    _add_paths: Callable[[int], int] = field(init=False)
    _edges_left: int = field(init=False, default=0)
    """The number of edges that certainly fit into `trees`."""
    _pieces_known: int = field(init=False, default=0)
    """The number of pieces that have a root in `trees`."""

    def __attrs_post_init__(self) -> None:
        context, compiled = self.context, self.context.compiled
        self.cache = cache = PieceCache(len(compiled.schema.slots))
        self.statements = statements = Statements(compiled, cache, warns_once=False)
        self._functions = [*context.instances, *properties_of(context)]
        self._paths = np.zeros(MIN_SPACE, np.int32)
        transitions = Transitions(compiled, lambda row, instance: complete(compiled.evaluate(row, instance)))
        tests: dict[object, _Tests] = {}
        for each in self._functions:
            if isinstance(each, Instance):
                first = statements.of_action(each)
                whole = cache.add(WholeAction(context, statements, transitions, each), str(each))
            else:
                first, whole = statements.of_property(each), cache.add(WholeProperty(statements, each), each.prop.name)
            self.pieces.append((first, whole))
            owner = each.action if isinstance(each, Instance) else each.prop
            self._tests.append(None if first == WHOLE else tests.setdefault(owner, _Tests()))
        self.trees = cache.trees()

    def use(self, registers: Registers) -> None:
        """Learn from these registers from now on."""
        self._registers, self._values = registers, registers.values.data
        self._bind()

    def rows(self) -> tuple[str, str]:
        """The current row, and the row after the step that is being judged."""
        slots = self.cache.slots
        text = utf_32_le_decode(self._registers.rows.data[: 2 * slots], "surrogatepass")[0]
        return text[:slots], text[slots:]

    def learn(self, piece: int, function: int) -> None:
        """Learn a piece of a function for the registers, or empty a full or outdated cache. Either may replace `trees`.

        Call it inside `recording`. Raises the exceptions of the function.
        """
        cache, values, slots = self.cache, self._values, self.cache.slots
        if (tests := self._tests[function]) is not None:
            tests.misses += 1
            if tests.misses > tests.due:
                tests.due = tests.misses + tests.misses // TEST_SPACING
                self._test(self._functions[function])
        text = utf_32_le_decode(values[: 2 * slots], "surrogatepass")[0]
        try:
            reads, folds, leaf = cache.pieces[piece].learn(text[:slots], text[slots:], values)
        except OutdatedError:
            self._clear()
            return
        first = cache.leaves.size
        if folds is None:
            paths = [piece, 0, first, len(reads), *reads]
        else:
            paths, joins = [], list[int]()
            cache.add_folds(piece, 0, values, folds, paths, joins)
            leaf = [*joins, *leaf]
        cache.misses += 1
        self._edges_left -= len(paths)
        end = first + len(leaf)
        if self._edges_left < 0 or end > len(self._leaf_words) or len(cache.pieces) > self._pieces_known:
            if cache.is_full():
                self._clear()
                return
            self._make_space(len(paths), len(leaf))
        self._leaf_words[first:end], cache.leaves.size = array("i", leaf), end
        self._path_words[: len(paths)] = array("i", paths)
        if self._add_paths(len(paths)) >= 0:
            raise impure(cache.names[piece], "read something else in an equal state")

    def _clear(self) -> None:
        """Empty the cache. The loop then begins the function again."""
        self.cache.clear()
        self._make_space(0, 0)

    def _test(self, function: Instance | PropertyInstance) -> None:
        """Run a whole function for its tests. An exception counts only where a walk takes the option that raises it."""
        compiled, (row, after) = self.context.compiled, self.rows()
        with suppress(UserCodeError):
            if isinstance(function, Instance):
                compiled.evaluate(row, function)
            elif function.prop.kind == "step":
                actor = self.context.instances[self._registers.rows[self.cache.actor]]
                compiled.judge(function, row, after, actor.info)
            else:
                compiled.judge(function, row)

    def _make_space(self, path_words: int, leaf_words: int) -> None:
        """Make space for a miss and some more, and for the roots of new pieces."""
        self.cache.leaves.reserve(leaf_words + MIN_SPACE)
        trees = self.cache.trees(path_words + MIN_SPACE)
        self._edges_left, self._pieces_known = MIN_SPACE, len(self.cache.pieces)
        if path_words + MIN_SPACE > len(self._paths):
            self._paths = np.zeros(2 * (path_words + MIN_SPACE), np.int32)
        elif all(map(is_, trees, self.trees)):
            return
        self.trees = trees
        self._bind()

    def _bind(self) -> None:
        self._path_words, self._leaf_words = self._paths.data, self.trees.leaves.data
        self._add_paths = for_many_calls(add_paths, self.trees, self._paths, self._registers.values.reshape(1, -1))
