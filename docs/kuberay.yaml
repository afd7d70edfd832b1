# A RayCluster with two workers, and a Job that runs a check on it. It needs the KubeRay operator.
# Build this image in a checkout, push it to your registry, and write its name in place of clusterproof-ray:
#
#   FROM rayproject/ray:2.61.0-py314
#   COPY --chown=ray . /tmp/clusterproof
#   RUN pip install --no-cache-dir '/tmp/clusterproof[ray]'
#
# Then run:
#
#   kubectl create configmap manifests --from-file=k8s/
#   kubectl apply -f kuberay.yaml
#   kubectl logs --follow job/clusterproof
#   kubectl delete -f kuberay.yaml
#
# The Job tries again until the cluster is ready, up to six times, and fails if the check has findings.
# The head is a single pod. Neither the image nor this manifest has been run with a real KubeRay operator.
apiVersion: ray.io/v1
kind: RayCluster
metadata:
  name: clusterproof
spec:
  headGroupSpec:
    rayStartParams: {num-cpus: "0"}
    template:
      spec:
        containers:
          - name: head
            image: clusterproof-ray
            resources:
              requests: {cpu: "1", memory: 4Gi}
              limits: {memory: 4Gi}
  workerGroupSpecs:
    - groupName: searches
      replicas: 2
      minReplicas: 2
      maxReplicas: 2
      rayStartParams: {num-cpus: "2"}
      template:
        metadata:
          labels: {app: clusterproof-worker}
        spec:
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: ScheduleAnyway
              labelSelector:
                matchLabels: {app: clusterproof-worker}
          containers:
            - name: worker
              image: clusterproof-ray
              readinessProbe:
                httpGet: {path: /api/local_raylet_healthz, port: 52365}
              resources:
                requests: {cpu: "2", memory: 6Gi}
                limits: {memory: 6Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: clusterproof-worker
spec:
  minAvailable: 1
  selector:
    matchLabels: {app: clusterproof-worker}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: clusterproof
spec:
  backoffLimit: 6  # the check ends with 2 until the cluster is ready
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes: {operator: In, values: [1, 3, 4]}
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: check
          image: clusterproof-ray
          command: [clusterproof, check, -f, /manifests, --event, all, --ray, "ray://clusterproof-head-svc:10001"]
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - name: manifests
              mountPath: /manifests
      volumes:
        - name: manifests
          configMap:
            name: manifests
