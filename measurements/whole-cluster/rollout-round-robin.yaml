name: rollout-round-robin
description: A rollout with 40 ms of one-way delay, in which the API server uses all members.
cluster: { members: 3, leader: m1, disk: memory, topology: external, apiservers: 1 }
network: { members: { egress: { delay: 40ms } } }
workload:
  kind: kubernetes
  version: "1.34"
  nodes: 4
  deployments: 3
  replicas: 8
  roll-out-at: 2s
  probe: { updates: 2/s, objects: 40 }
  users: { timeout: 10s }
stop: { after: 32s }
