# Merges the shards that kubernetes.yaml made. Its log shows the results, or which shards are missing: kubectl logs job/merge
# First replace `image: etcdsim` with the name of the image that you have pushed; kubernetes.yaml says how.
apiVersion: batch/v1
kind: Job
metadata:
  name: merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      securityContext: { runAsNonRoot: true, fsGroup: 1000 }
      containers:
        - name: etcdsim
          image: etcdsim
          args: [merge, /results/parts, --out=/results/whole, --report=/results/report.html]
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: results }
