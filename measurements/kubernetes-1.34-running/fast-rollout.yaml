name: fast-rollout
cluster: { members: 1, disk: memory }
workload: { kind: kubernetes, version: "1.34", nodes: 20, deployments: 8, replicas: 4, roll-out-at: 1s }
stop: { after: 30s }
