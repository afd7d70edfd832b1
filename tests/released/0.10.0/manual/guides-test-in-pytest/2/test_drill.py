from clusterproof.testing import drill

def test_a_node_failure() -> None:
    drill("k8s/web.yaml", events=["worker-lost"], accept=["worker-lost<=10m"])

def test_one_replica_is_too_few() -> None:
    one = {"deployment/web.replicas": 1}
    (found,) = drill("k8s/web.yaml", events=["worker-lost"], settings=one, allow_findings=True)
    assert found.object_name == "Service/web" and found.seconds > 300
