name: leader-partitioned
description: The leader is cut off from its peers for 20 s, while the API server still reaches it.
cluster: { members: 3, leader: m1, disk: memory, topology: external, apiservers: 1 }
network: { members: { egress: { delay: 10ms } } }
workload:
  kind: kubernetes
  version: "1.34"
  nodes: 4
  pods: 1/s
  probe: { updates: 2/s, objects: 40 }
  users: { timeout: 10s }
faults:
  - { at: 5s, action: partition, from: peers, target: m1, for: 20s }
stop: { after: 60s }
