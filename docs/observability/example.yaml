# The run that the dashboard opens on: etcdsim run docs/observability/example.yaml --openmetrics run.om
name: dashboard-example
description: A small Kubernetes cluster runs for five minutes. etcd's leader is dead during the third.
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
workload: { kind: kubernetes, version: "1.34", nodes: 10, probe: { updates: 5/s, gets: 5/s } }
faults: [{ at: 2m, action: crash, target: m1, for: 1m }]
stop: { after: 5m }
