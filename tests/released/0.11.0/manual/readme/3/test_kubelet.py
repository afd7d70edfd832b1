from clusterproof.testing import api_answers, built_in, explore, plant, system_from

def stop_too_early(cluster, node, pod):
    """This kubelet takes the silence of the API server for the deletion of its pods."""
    if not api_answers(cluster) and pod in cluster.containers and cluster.containers[pod].node == node:
        del cluster.containers[pod]
    else:
        built_in("kubelet.stop_container").function(cluster, node, pod)

def test_wrong_kubelet():
    hello = system_from("hello-server", properties=["running-workloads-survive-control-plane-loss"])
    explore(plant(hello, replace={"kubelet.stop_container": stop_too_early}), out="found")
