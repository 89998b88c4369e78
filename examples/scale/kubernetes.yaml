# A sweep in 20 shards, as an Indexed Job. Kubernetes counts them from 0; --shard understands that.
#
# No image of etcdsim is published. Build one from the Dockerfile and push it to a registry that your nodes can reach. Then replace
# `image: etcdsim` with its full name, here and in kubernetes-merge.yaml. Otherwise the pods never start, and the wait takes 24 hours.
#
#   docker build -t REGISTRY/etcdsim:TAG . && docker push REGISTRY/etcdsim:TAG
#   kubectl create configmap scenario --from-file=scenario.yaml
#   kubectl apply -f kubernetes.yaml
#   kubectl wait --for=jsonpath='{.status.conditions}' --timeout=24h job/sweep # until it has completed or failed
#   kubectl apply -f kubernetes-merge.yaml
#
# If shards have failed, the merge job's log says which. To run the missing shards, delete both jobs and apply both files again.
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 10
  backoffLimitPerIndex: 5
  podFailurePolicy:
    rules:
      # A retry cannot fix an error in the scenario.
      - action: FailIndex
        onExitCodes: { operator: In, values: [2] }
      # An evicted shard resumes from its last finished run, however often that happens.
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget }]
  template:
    spec:
      restartPolicy: Never
      securityContext: { runAsNonRoot: true, fsGroup: 1000 }
      containers:
        - name: etcdsim
          image: etcdsim
          args:
            - sweep
            - /scenario/scenario.yaml
            - --shard=$(JOB_COMPLETION_INDEX)/20
            - --jobs=2
            - --out=/results/parts/part-$(JOB_COMPLETION_INDEX)
            - --resume
          resources:
            requests: { cpu: 2, memory: 1Gi }
          volumeMounts:
            - { name: scenario, mountPath: /scenario }
            - { name: results, mountPath: /results }
      volumes:
        - name: scenario
          configMap: { name: scenario }
        - name: results
          persistentVolumeClaim: { claimName: results }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: results
spec:
  accessModes: [ReadWriteMany] # ReadWriteOnce is enough for a cluster with one node
  resources:
    requests: { storage: 1Gi }
