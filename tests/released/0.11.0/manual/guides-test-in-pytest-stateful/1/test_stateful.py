from hypothesis import Phase, settings, strategies as st
from hypothesis.stateful import RuleBasedStateMachine, rule
from clusterproof.stepping import Call
from clusterproof.testing import Machine, UserAction, api_answers, system_from

scaling: UserAction = {"scale": "deployment/web", "replicas": [0, 1]}
machine = Machine(system_from(manifests="k8s/web.yaml", actions=[scaling]), budgets=False)

@settings(deadline=None, derandomize=True, max_examples=200, stateful_step_count=10,
          phases=set(Phase) - {Phase.explain})
class Web(RuleBasedStateMachine):
    state = machine.initial[0]

    def take(self, call: Call) -> None:
        if steps := machine.take(self.state, call):
            self.state = steps[0].after

    @rule(replicas=st.integers(0, 1))
    def scale(self, replicas: int) -> None:
        self.take(machine.call("user.scale", d="web", replicas=replicas))
        self.take(machine.call("kubectl.update_scale"))

    @rule()
    def stop(self) -> None:
        self.take(machine.call("stop_control_plane"))

    @rule()
    def settle(self) -> None:
        before = None
        while self.state != before:
            before = self.state
            if awaited := machine.awaited(before):
                self.take(awaited[0])
            elif waited := machine.wait(before, 600):
                self.state = waited.after
        c = self.state.value
        assert len(c.containers) == c.deployments["web"].replicas

TestWeb = Web.TestCase
