"""The settings that a draw gives to a workload, as the values of a chart would."""

from random import Random

from attrs import frozen
from support.kubernetes import builder
from support.kubernetes.builder import HOSTNAME, ZONE, Object

REQUIRED, PREFERRED = (f"{each}DuringSchedulingIgnoredDuringExecution" for each in ("required", "preferred"))


@frozen
class Draft:
    """A copy of a template. Each setting is a method that changes it."""

    random: Random
    zones: int
    kind: str
    objects: dict[str, Object]
    """The workload and what belongs to it, by kind."""

    @property
    def spec(self) -> Object:
        """The spec of the workload."""
        return self.objects[self.kind]["spec"]

    @property
    def pod(self) -> Object:
        """The spec of its pods."""
        return self.spec["template"]["spec"]

    def vary(self) -> None:
        """Draw the replicas, and two to four settings. One that is listed twice is drawn more often."""
        settings = [self._strategy, self._strategy, self._host_port, self._quota, self._priority, self._requests]
        settings += [self._min_ready, self._tolerations]
        if self.kind != "DaemonSet":
            self.spec.setdefault("replicas", self.random.choice([1, 2, 2, 3, 3, 4]))
            settings += [self._requests, self._required_apart, self._preferred_apart]
            settings += [self._spread, self._spread, self._budget, self._budget]
        if self.kind == "StatefulSet":
            settings.append(self._other_order)
        self.random.shuffle(settings)
        for setting in [*dict.fromkeys(settings)][: self.random.randint(2, 4)]:
            setting()

    def _required_apart(self) -> None:
        self._anti_affinity()[REQUIRED] = [self._term()]

    def _preferred_apart(self) -> None:
        self._anti_affinity()[PREFERRED] = [{"weight": 100, "podAffinityTerm": self._term()}]

    def _anti_affinity(self) -> Object:
        return self.pod.setdefault("affinity", {}).setdefault("podAntiAffinity", {})

    def _term(self) -> Object:
        return {"topologyKey": self.random.choice([HOSTNAME, HOSTNAME, ZONE]), "labelSelector": self.spec["selector"]}

    def _spread(self) -> None:
        keys = self.random.choice([[HOSTNAME], [ZONE], [ZONE], [ZONE, HOSTNAME]])
        self.pod["topologySpreadConstraints"] = [*map(self._constraint, keys)]

    def _constraint(self, key: str) -> Object:
        is_hard = self.random.random() < 0.75
        revision = "pod-template-hash" if self.kind == "Deployment" else "controller-revision-hash"
        options = {"nodeTaintsPolicy": "Honor", "nodeAffinityPolicy": "Ignore", "matchLabelKeys": [revision]}
        if is_hard:
            options["minDomains"] = self.random.choice([2, self.zones])
        return {
            "topologyKey": key,
            "maxSkew": self.random.choice([1, 1, 1, 2]),
            "whenUnsatisfiable": "DoNotSchedule" if is_hard else "ScheduleAnyway",
            "labelSelector": self.spec["selector"],
            **{name: value for name, value in options.items() if self.random.random() < 0.3},
        }

    def _budget(self) -> None:
        values = {"minAvailable": [1, 1, 2, "50%", "51%", "75%"], "maxUnavailable": [1, 1, 2, "10%", "25%", "50%"]}
        key = self.random.choice([*values])
        spec = {key: self.random.choice(values[key])}
        if self.random.random() < 0.25:
            spec["unhealthyPodEvictionPolicy"] = "AlwaysAllow"
        name = self.objects[self.kind]["metadata"]["name"]
        self.objects["PodDisruptionBudget"] = builder.budget(name, self.spec["selector"]["matchLabels"], **spec)

    def _strategy(self) -> None:
        pairs = [(1, 0), (0, 1), ("25%", 0), (0, "50%")]
        if self.kind == "Deployment":
            pairs += [(1, 1), ("100%", 0), ("50%", "50%"), ("10%", "10%"), (0, "25%"), (2, 1)]
        if self.kind == "StatefulSet":
            rolling = {"partition": self.random.choice([0, 1, 2])}
        else:
            rolling = dict(zip(("maxSurge", "maxUnavailable"), self.random.choice(pairs), strict=True))
        key = "strategy" if self.kind == "Deployment" else "updateStrategy"
        self.spec[key] = {"type": "RollingUpdate", "rollingUpdate": rolling}

    def _host_port(self) -> None:
        port = self.pod["containers"][0].setdefault("ports", [{"containerPort": 8080}])[0]
        port["hostPort"] = port["containerPort"]

    def _quota(self) -> None:
        """Ask for a quota. Its size depends on the whole application."""
        self.objects["ResourceQuota"] = builder.quota({})

    def _priority(self) -> None:
        classes = {
            "high": {"value": 100000},
            "low": {"value": -5},
            "polite": {"value": 1000, "preemptionPolicy": "Never"},
        }
        name = self.pod["priorityClassName"] = self.random.choice(["high", *classes])
        self.objects["PriorityClass"] = builder.thing("PriorityClass", name, "scheduling.k8s.io/v1", **classes[name])

    def _requests(self) -> None:
        sizes = [500, 1000] if self.kind == "DaemonSet" else [1300, 1800, 2000, 2100, 3000, 3500]
        self.pod["containers"][0] |= builder.requests(cpu=f"{self.random.choice(sizes)}m", memory="2Gi")

    def _min_ready(self) -> None:
        self.spec["minReadySeconds"] = self.random.choice([5, 10])

    def _other_order(self) -> None:
        is_parallel = self.spec.get("podManagementPolicy") == "Parallel"
        self.spec["podManagementPolicy"] = "OrderedReady" if is_parallel else "Parallel"

    def _tolerations(self) -> None:
        keys = ("node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready")
        for_ever = [{"key": key, "effect": "NoExecute"} for key in keys]
        briefly = [each | {"tolerationSeconds": 30} for each in for_ever]
        choices = [[{}], [{"effect": "NoSchedule"}], for_ever, briefly, [{"key": "CriticalAddonsOnly"}]]
        self.pod["tolerations"] = [each | {"operator": "Exists"} for each in self.random.choice(choices)]
