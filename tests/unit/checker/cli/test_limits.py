"""What the model leaves out of a cluster supports no proof, and every output says so."""

import json

import pytest
from support.kubernetes.builder import (
    NO_PROBE,
    app,
    as_text,
    budget,
    disk,
    env,
    ingress,
    init,
    limit_range,
    quota,
    requests,
    said,
    service,
    thing,
    workload,
)
from support.kubernetes.drills import drill_cells
from support.kubernetes.dumps import DAY, tls

pytestmark = pytest.mark.slow

CALM = "--fault=stop-control-plane=0", "--fault=crash-container=0", "--cores=1", "--try-fixes=off", "--workers=1"
DATABASE = workload("db", kind="StatefulSet", replicas=2, serviceName="db", volumeClaimTemplates=[disk()])
IMPATIENT = {"livenessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 2}}


@pytest.fixture
def verdicts(command, here):
    def by_object(name, objects, *options, second=(), action=""):
        (here / "app.yaml").write_text(as_text(*objects))
        (here / "second.yaml").write_text(as_text(*second))
        (here / "check.yaml").write_text(
            "manifests: app.yaml\n" + (f"actions: [apply: second.yaml, {action}]" if second else "")
        )
        ran = command("check", "check.yaml", f"--property={name}", *CALM, *options, "--json=-")
        assert ran.out, ran.err
        found = json.loads(ran.out)["properties"]
        return {each["object"].partition("/")[2]: f"{each['verdict']} {each['reason']}".strip() for each in found}

    return by_object


@pytest.mark.parametrize(
    ("key", "tight", "enough"),
    [
        ("requests.storage", "1500Mi", "2Gi"),
        ("persistentvolumeclaims", 1, 2),
        ("fast.storageclass.storage.k8s.io/requests.storage", "1Gi", "2Gi"),
    ],
)
def test_a_quota_on_claims_that_may_be_exceeded(verdicts, key, tight, enough):
    """Only workloads with claims lose their proofs, and only if the quota is too small."""
    found = verdicts("replicas-converge", [quota({key: tight}), DATABASE, workload()])

    assert found["db"].startswith(f"UNDETERMINED For ResourceQuota/team, this check does not cover the limit on {key}")
    assert found["web"] == "PROVED"
    assert verdicts("replicas-converge", [quota({key: enough}), DATABASE]) == {"db": "PROVED"}


@pytest.mark.parametrize("small", [quota({"services": 1}), quota({"pods": 1}, scopes=["BestEffort"])])
def test_a_quota_counts_the_objects_of_all_groups(verdicts, small):
    """Each application alone would fit."""
    assert verdicts("service-available", [small, app("a"), app("b")])["a"].startswith("UNDETERMINED")


def test_an_ephemeral_volume_counts_for_a_quota(verdicts):
    """Its size is not read, so it may exceed any."""
    volume = {"name": "scratch", "ephemeral": {"volumeClaimTemplate": {"spec": disk()["spec"]}}}
    objects = [quota({"requests.storage": "1Mi"}), workload(pod={"volumes": [volume]})]

    assert verdicts("replicas-converge", objects)["web"].startswith("UNDETERMINED")


def test_a_service_that_changes(verdicts):
    """The time before the change is no outage, while a Service that ends without pods is one."""
    relabelled = [workload(labels={"colour": "green"}), service(selector={"colour": "green"})]
    found = verdicts("service-available", [app(), app("other")], second=relabelled)

    assert found["web"].startswith("UNDETERMINED For Service/web, this check does not cover the change of selector")
    assert found["other"] == "PROVED"
    assert verdicts("service-available", [app()], second=relabelled[1:])["web"].startswith("REFUTED")
    assert verdicts("service-available", [app()], second=[service(marks={"note": "new"})]) == {"web": "PROVED"}


def test_a_budget_that_changes(verdicts):
    """It matters only if something evicts pods."""
    objects, second = [workload(), budget(maxUnavailable=0)], [budget(maxUnavailable=1)]

    assert verdicts("replicas-converge", objects, second=second) == {"web": "PROVED"}
    drained = verdicts("drain-terminates", objects, "--workers=2", second=second, action="drain: worker-1")
    assert "the change of maxUnavailable" in drained["worker-1"]


def test_a_probe_kills_only_a_start_whose_length_is_known(verdicts):
    """The default startup time is a guess."""
    objects = [workload(container=IMPATIENT)]

    assert verdicts("replicas-converge", objects) == {"web": "PROVED"}
    assert verdicts("replicas-converge", objects, "--set=startup=5s")["web"].startswith("REFUTED")
    assert verdicts("replicas-converge", objects, "--set=startup=10s")["web"].startswith("UNDETERMINED")


@pytest.mark.parametrize(("probe", "verdict"), [({}, "PROVED"), (NO_PROBE, "UNDETERMINED")])
def test_a_release_in_a_crash_loop(verdicts, probe, verdict):
    """The old pod stays, unless the new one is ready until it is killed."""
    found = verdicts("service-available", [app()], "--set=startup=1m", second=[workload(container=IMPATIENT | probe)])

    assert found["web"].startswith(verdict)


@pytest.mark.parametrize(
    ("fields", "name"),
    [
        ({"pod": {"schedulerName": "volcano"}}, "schedulerName: volcano"),
        ({"pod": {"readinessGates": [{"conditionType": "example.com/warm"}]}}, "example.com/warm"),
        ({"container": {"args": ["--leader-elect=true"]}}, "--leader-elect"),
        ({"container": env(ENABLE_LEADER_ELECTION="true")}, "ENABLE_LEADER_ELECTION"),
    ],
)
def test_another_program_is_named_in_every_output(command, here, fields, name):
    """The limit survives the joining of groups, and the exit code stays."""
    objects = workload(**fields), workload("other")
    (here / "app.yaml").write_text(as_text(*objects))
    files = ("json", "junit", "sarif", "comment", "html")
    words = "check", "-f", "app.yaml", "--property=replicas-converge", "--fault=stop-control-plane=1"
    ran = command(*words, *(f"--{each}={each}" for each in files))

    assert ran.code == 0
    assert "caveats" in ran.out.splitlines()[0]
    assert name in ran.screen
    for text in (ran.out, command(*words, "-v").out, *((here / each).read_text() for each in files)):
        assert "is assumed to" in " ".join(text.split())
    limited = [each for each in json.loads((here / "json").read_text())["properties"] if "limits" in each]
    assert [(each["object"], each["limits"][0]["code"]) for each in limited] == [
        ("Deployment/web", "unmodelled-program")
    ]
    assert name in limited[0]["limits"][0]["text"]
    assert name in drill_cells("rollout", *objects).said


def test_usual_settings_name_no_program(command, here):
    """The default scheduler, the gate of a load balancer, and an election that is off are modelled."""
    pod = {"schedulerName": "default-scheduler", "readinessGates": [{"conditionType": "target-health.elbv2.k8s.aws/a"}]}
    arguments = {"args": ["--leader-elect=false", "--leader-election-namespace=a"]}
    (here / "app.yaml").write_text(as_text(workload(container=arguments, pod=pod)))

    ran = command("check", "-f", "app.yaml", "--property=replicas-converge", *CALM, "--json=out.json")

    assert [(each["verdict"], each.get("limits")) for each in ran.data["properties"]] == [("PROVED", None)]


def policy(*allowed):
    """Return NetworkPolicy/closed, which lets only these rules reach db."""
    spec = {"podSelector": {"matchLabels": {"app": "db"}}, "ingress": list(allowed)}
    return thing("NetworkPolicy", "closed", "networking.k8s.io/v1", spec=spec)


def waiting(name="web", needed="db"):
    """Return an application whose init container waits for a Service."""
    return [workload(name, pod=init(f"until nc -z {needed} 80; do sleep 1; done")), service(name)]


@pytest.mark.parametrize("dependencies", ["on", "off"])
def test_a_blocked_dependency(verdicts, dependencies):
    """Whatever needs the blocked client loses its proof, too."""
    objects, setting = [*waiting(), *waiting("edge", "web"), app("db")], f"--set=dependencies={dependencies}"
    found = verdicts("service-available", [*objects, policy()], setting)

    assert found["web"].startswith("UNDETERMINED")
    assert "For Deployment/web, this check does not cover NetworkPolicy/closed" in found["web"]
    assert found["edge"].startswith("UNDETERMINED")
    assert found["db"] == "PROVED" or dependencies == "on"
    assert set(verdicts("service-available", [*objects, policy({})], setting).values()) == {"PROVED"}


@pytest.mark.parametrize(
    "broken",
    [
        [workload("db", pod={"securityContext": {"runAsUser": 0, "runAsNonRoot": True}}), service("db")],
        [workload("db", requests(cpu=9)), service("db")],
        [workload("db"), service("db", {"app": "bd"})],
    ],
)
def test_a_dependency_that_never_answers(verdicts, broken):
    """The needed pods never start, fit no node, or are not selected."""
    found = verdicts("service-available", [*waiting(), *broken], "--set=node_cpu=4")

    assert found["web"].startswith(
        "UNDETERMINED For Deployment/web, this check does not cover its dependency on Service/db"
    )


def test_a_policy_that_a_second_apply_closes(verdicts):
    """The earlier version of the policy allows nothing any more."""
    objects = [*waiting(), app("db"), policy({})]

    assert verdicts("service-available", objects, second=[app("db"), policy()])["web"].startswith("UNDETERMINED")
    assert verdicts("service-available", objects, second=[workload("db", env(NEW="1"))])["web"] == "PROVED"


def test_blocked_requests_leave_the_pods_ready(verdicts):
    """Only the Service loses its proof, and a guessed dependency changes nothing."""
    others = [service(), app("db"), policy()]
    objects = [workload(marks=said(needs="db")), *others]

    assert verdicts("service-available", objects)["web"].startswith("UNDETERMINED")
    assert verdicts("replicas-converge", objects)["web"] == "PROVED"
    assert verdicts("service-available", [workload(container=env(DB_HOST="db:80")), *others])["web"] == "PROVED"


@pytest.mark.parametrize(("limit", "is_refused"), [("150Mi", False), ("151Mi", True), (None, True)])
def test_the_ratio_of_a_limit_range(verdicts, limit, is_refused):
    """A check and a drill agree."""
    resources = {"requests": {"memory": "100Mi"}, "limits": {"memory": limit} if limit else {}}
    objects = [app(container={"resources": resources}), limit_range(maxLimitRequestRatio={"memory": "1.5"})]
    verdict = "REFUTED" if is_refused else "PROVED"

    assert verdicts("replicas-converge", objects)["web"].startswith(verdict)
    assert ("LimitRange/small refuses" in drill_cells("rollout", *objects).said) == is_refused


@pytest.mark.parametrize(
    ("ends_ago", "rules", "named"), [(400, [{}], "Secret/"), (-8000, [], "NetworkPolicy/closed"), (-8000, [{}], "")]
)
def test_an_address_that_clients_cannot_use(verdicts, ends_ago, rules, named):
    """An expired certificate or a blocked proxy limits the address, and not its Service."""
    written, secret = tls("db", "shop.example.com", ends_ago * DAY)
    objects = [app("db"), ingress("db", tls=written["spec"]["tls"]), secret, policy(*rules)]
    (found,) = verdicts("address-available", objects).values()

    assert found.startswith("UNDETERMINED" if named else "PROVED")
    assert named in found
    assert verdicts("service-available", objects, "--set=delays=on") == {"db": "PROVED"}
