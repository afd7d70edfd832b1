"""Starts the compiled walks, and answers their requests."""

import random
from collections.abc import Callable
from functools import partial

import attrs
from attrs import field

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import PieceTrees
from clusterproof.checker.search.engines.learned.machine_code.machine_code import for_many_calls
from clusterproof.checker.search.native_walks import arrays
from clusterproof.checker.search.native_walks.arrays import (
    BEGAN,
    DONE,
    ENTRY,
    FUNCTION,
    GROW,
    HASH,
    INSTANCE,
    JUDGE,
    LEARN,
    MARKED,
    OF_ENDINGS,
    PARENT,
    PIECE,
    STUCK,
    SUFFIX,
    SUSPECT,
    Walk,
)
from clusterproof.checker.search.native_walks.layout import fill, new_walk, properties_of, with_space
from clusterproof.checker.search.native_walks.learning import Learner
from clusterproof.checker.search.native_walks.loop import BEGIN, RESTART, go_on
from clusterproof.checker.search.native_walks.paths import continued, labelled, step_between, visited_path
from clusterproof.checker.search.native_walks.tables import KEY, RANDOM_LIMIT, VALUE, Table, new_table, size_of
from clusterproof.checker.search.native_walks.watching import exclude, has
from clusterproof.checker.search.shared.answers import Counterexample, unfair_for
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.fair_suffix import liveness_violations, path_to_error
from clusterproof.checker.search.walks.long_timers import outlasting
from clusterproof.checker.search.walks.monitor import PropertyStatus, Violation, watches_given
from clusterproof.checker.search.walks.schedule import Weights
from clusterproof.checker.search.walks.summaries import Summary
from clusterproof.checker.search.walks.swarm import STRATEGIES, SwarmConfig
from clusterproof.checker.search.walks.value_hashes import ValueHashes
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.recorder import recording
from clusterproof.runtime.schema import patch

MAX_STEPS = 1 << 60
"""A greater length is never reached either, and would overflow."""


@define(eq=False)
class NativeWalks:
    """`Walks` in machine code. The constructor raises CompilerMissingError if there is none."""

    context: WalkContext
    learner: Learner = field(init=False)
    walk: Walk = field(init=False)
    _at: memoryview = field(init=False)
    """`Walk.at`, which Python reads and writes faster through this view."""
    _hashes: Table = field(init=False)
    """`Walk.hashes`, which stay from one round to the next."""
    _value_hashes: ValueHashes = field(init=False)
    _go_on: Callable[[int], int] = field(init=False)
    _trees: PieceTrees = field(init=False)
    """The trees to which `_go_on` is bound."""
    _config: SwarmConfig | None = field(init=False, default=None)
    _weights: Weights = field(init=False)
    _open_endings: list[PropertyStatus] = field(init=False, factory=list)
    """The liveness properties that are neither violated nor in error."""
    _unfair: set[int] = field(init=False)
    """The instances in the `without_fairness` of any property."""
    _found: list[Counterexample] = field(init=False, factory=list)
    _marks: list[str] = field(init=False, factory=list)

    def __attrs_post_init__(self) -> None:
        self.learner, self._hashes = Learner(self.context), new_table(VALUE + 1)
        self._value_hashes = ValueHashes(self.context.compiled.schema)
        properties = {each.prop for each in self.context.property_instances}
        self._unfair = {number for each in properties for number in unfair_for(self.context.compiled, each)}
        self.begin_round()

    def begin_round(self) -> None:
        """See `Walks`."""
        context, learner = self.context, self.learner
        exhausted = context.exhausted  # a cached outcome does not report its pool again
        context.reset()
        context.exhausted = exhausted
        self.walk = new_walk(context, learner.pieces, learner.cache.width, self._hashes)
        self._at, self._config = self.walk.at.data, None
        self._at[arrays.SEEKS_DEADLOCK] = any(each.prop is NO_DEADLOCK for each in context.property_instances)
        self._open_endings = context.monitor.open_endings()
        learner.use(self.walk.registers)
        self._bind()

    def _bind(self) -> None:
        self._trees = self.learner.trees
        self._go_on = for_many_calls(go_on, self._trees, self.walk)

    def take(self, config: SwarmConfig, rng: random.Random, length: int, suffix_length: int) -> Summary:
        """See `Walks`."""
        if config is not self._config:
            self._configure(config)
        at = self._at
        restarts = at[BEGAN] and rng.random() < config.restart_rate
        at[arrays.START] = RESTART if restarts else self.context.drawn_start(rng)
        at[arrays.SEED], at[arrays.LENGTH], at[arrays.PHASE] = (
            rng.randrange(RANDOM_LIMIT),
            min(length, MAX_STEPS),
            BEGIN,
        )
        rate = self.context.strikes.drawn_rate(rng)
        at[arrays.STRIKE_RATE] = int(rate and self._weights.scaled(rate, self.context.strikes.faults) * RANDOM_LIMIT)
        at[arrays.SUFFIX_LENGTH] = min(suffix_length, MAX_STEPS) if self._open_endings else 0
        self._found, self._marks = [], []
        try:
            with recording(self.context.compiled.evaluator.recorder):
                self._run()
            if self._open_endings:
                self._judge_ending()
        except (UserCodeError, ImpureError) as error:
            return self._summary(error)
        return self._summary(None)

    def _configure(self, config: SwarmConfig) -> None:
        weights, at = Weights(config, self.context.instances), self._at
        self._config, self._weights = config, weights
        self.walk.order.weights[:] = weights.of
        fill(self.walk.functions.sets[arrays.ALLOWED], weights.ordinary | weights.disturbances)
        fill(self.walk.functions.sets[arrays.CALM], weights.calm)
        at[arrays.STRATEGY], at[arrays.PRIORITY_CHANGES] = STRATEGIES.index(config.strategy), config.changes
        at[arrays.DISTURBANCE_RATE] = int(weights.disturbance_rate * RANDOM_LIMIT)

    def _summary(self, error: Exception | None) -> Summary:
        at, trail = self._at, self.walk.trail.states
        end = (at[SUFFIX] or size_of(trail)) + 1
        is_from_start = not self.walk.visited.states.item(at[BEGAN], PARENT)
        return Summary(
            steps=at[arrays.WALKED] if at[SUFFIX] else at[arrays.STEP],
            taken=trail[2:end, INSTANCE].tolist(),
            marks=self._marks,
            states=set(trail[1 if is_from_start else 2 : end, KEY].tolist()),
            is_from_start=is_from_start,
            found=self._found,
            error=error,
            path=partial(self._replayed, end - 1 if error is None else size_of(trail)),
        )

    # ---------------------------------------------------------------- requests
    def _run(self) -> None:
        """Run the loop until the walk has ended. Raises the exceptions of actions and constraints."""
        at, learner = self._at, self.learner
        while (request := self._go_on(0)) != DONE:
            self.context.poll()
            try:
                if request == LEARN:
                    learner.learn(at[PIECE], at[FUNCTION])
                elif request == JUDGE:
                    self.walk.results[at[ENTRY], VALUE] = self._truth(at[FUNCTION])
                else:
                    self._answer(request)
            except (UserCodeError, ImpureError) as error:
                status = self._status_of(at[FUNCTION]) if request in (LEARN, JUDGE) else None
                if status is None:
                    raise
                self._note_error(status, error)
            finally:
                if learner.trees is not self._trees:
                    self._bind()

    def _answer(self, request: int) -> None:
        at = self._at
        if request == HASH:
            key = self._hashes.item(at[ENTRY], KEY)
            self._hashes[at[ENTRY], VALUE] = self._value_hashes.of(key >> 32, key & 0xFFFFFFFF)
        elif request == MARKED:
            self._marks += self.learner.statements.marks.of[at[arrays.MARKS]]
        elif request == STUCK:
            if found := self.context.deadlocks(self.learner.rows()[0]):
                self._note(found)
                at[arrays.SEEKS_DEADLOCK] = 0
        elif request == GROW:
            self.walk = with_space(self.walk)
            self._hashes = self.walk.hashes
            self._bind()

    def _status_of(self, function: int) -> PropertyStatus | None:
        """The status of a property; None for an instance or a constraint."""
        number, statuses = function - len(self.context.instances), self.context.monitor.statuses
        return statuses[number] if 0 <= number < len(statuses) else None

    def _truth(self, function: int) -> bool:
        """Call a property, record its claims, and return whether they hold; for a response, whether `then` does."""
        context, (row, raw) = self.context, self.learner.rows()
        instance = properties_of(context)[function - len(context.instances)]
        if instance.prop.kind == "step":
            info = context.instances[self._at[arrays.TAKER]].info if instance.prop.wants_step else None
            judgement = context.memo.judge(instance, row, raw, info)
        else:
            judgement = context.memo.judge(instance, row)
        status = self._status_of(function)
        if status is not None and not has(self.walk.functions.sets[OF_ENDINGS], function):
            self._note(status.add(judgement))
        elif status is not None and watches_given(instance) and judgement.given:
            status.add(judgement)
            exclude(self.walk.functions.sets[arrays.OF_STATES], function)
        return judgement.good

    def _stop_judging(self, status: PropertyStatus) -> None:
        function = len(self.context.instances) + self.context.monitor.statuses.index(status)
        for kind in (arrays.OF_STATES, arrays.OF_STEPS, OF_ENDINGS):
            exclude(self.walk.functions.sets[kind], function)
        self._open_endings = self.context.monitor.open_endings()

    # ---------------------------------------------------------------- findings
    def _note(self, violations: list[Violation]) -> None:
        """Record the violations of a property in the current state, or for the next step."""
        if not violations:
            return
        path = self._replayed(size_of(self.walk.trail.states))
        if violations[0].instance.prop.kind == "step":
            changes = self.walk.registers.step[: self._at[arrays.CHANGED]].tolist()
            (row, raw), taker = self.learner.rows(), self.context.instances[self._at[arrays.TAKER]]
            after = patch(row, tuple((slot, chr(code)) for slot, code, _ in changes))
            path = path.then(step_between(self.context, taker, row, after, raw), after)
        self._found += [Counterexample(instance=each.instance, says=each.says, path=path) for each in violations]

    def _note_error(self, status: PropertyStatus, error: Exception) -> None:
        """Record the exception of a property. A liveness property has skipped states, in which it may raise, too."""
        status.error, earlier = error, None
        if status.kind in LIVENESS:
            earlier = path_to_error(self.context, self._replayed(size_of(self.walk.trail.states)), status.instance)
        if earlier is None:
            self._note([Violation(instance=status.instance, says="")])
        else:
            self._found.append(earlier)
        self._stop_judging(status)

    def _judge_ending(self) -> None:
        """Search for fair runs that violate a liveness property, if the loop has not ruled them out."""
        context, at, trail = self.context, self._at, self.walk.trail
        for status in self._open_endings:
            if status.kind != "promise":
                status.note_ending()
        if not at[SUSPECT] and not self._has_relied_on_fairness():
            return
        walked = self._path(at[SUFFIX])
        entries = range(at[SUFFIX] + 1, size_of(trail.states) + 1)
        suffix = continued(context, Path(steps=(), rows=walked.rows[-1:]), trail, entries)
        suffix = outlasting(context, walked, suffix, at[arrays.SUFFIX_LENGTH])
        for found in liveness_violations(context, walked, suffix):
            self._found.append(attrs.evolve(found, path=labelled(context, found.path)))
            self._stop_judging(context.monitor.statuses[context.property_instances.index(found.instance)])

    def _has_relied_on_fairness(self) -> bool:
        """Whether the suffix has taken a step that some property must do without. The loop does not know these."""
        trail = self.walk.trail.states
        return bool(self._unfair) and not self._unfair.isdisjoint(
            trail[self._at[SUFFIX] + 1 : size_of(trail) + 1, INSTANCE].tolist()
        )

    def _path(self, last: int) -> Path:
        """The path from an initial state to an entry of the trail, without labels."""
        before = visited_path(self.context, self.walk.visited, self._at[BEGAN])
        return continued(self.context, before, self.walk.trail, range(2, last + 1))

    def _replayed(self, last: int) -> Path:
        return labelled(self.context, self._path(last))
