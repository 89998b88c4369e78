name: rollout-leader-only
description: The rollout of rollout-round-robin, with the leader as the only endpoint.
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
client: { endpoints: [m1] }
stop: { after: 32s }
