"""A Hypothesis state machine whose rules choose the steps of a cluster."""

from hypothesis import Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, rule

from clusterproof.stepping import Call
from clusterproof.testing import Machine, UserAction, api_answers, system_from

scaling: UserAction = {"scale": "deployment/web", "replicas": [0, 1]}
machine = Machine(system_from(manifests="k8s/web.yaml", actions=[scaling], beside=__file__), budgets=False)


@settings(
    deadline=None, derandomize=True, max_examples=200, stateful_step_count=10, phases=set(Phase) - {Phase.explain}
)
class Web(RuleBasedStateMachine):
    """The user scales a Deployment, and the control plane may stop."""

    state = machine.initial[0]

    def take(self, call: Call) -> None:
        """Take a step if it is possible."""
        if steps := machine.take(self.state, call):
            self.state = steps[0].after

    @rule(replicas=st.integers(0, 1))
    def scale(self, replicas: int) -> None:
        """Start kubectl, and let it write the new number."""
        self.take(machine.call("user.scale", d="web", replicas=replicas))
        self.take(machine.call("kubectl.update_scale"))

    @rule()
    def stop(self) -> None:
        """Stop the control plane."""
        self.take(machine.call("stop_control_plane"))

    @rule()
    def settle(self) -> None:
        """Let the controllers finish, and count the containers."""
        before = None
        while self.state != before:
            before = self.state
            if awaited := machine.awaited(before):
                self.take(awaited[0])
            elif waited := machine.wait(before, 600):
                self.state = waited.after
        c = self.state.value
        if api_answers(c):
            assert len(c.containers) == c.deployments["web"].replicas


TestWeb = Web.TestCase
