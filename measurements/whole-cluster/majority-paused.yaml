name: majority-paused
description: Two members freeze for 25 s, so the load balancer removes both API servers.
cluster: { members: 3, leader: m1, disk: memory, topology: external, apiservers: 2 }
network: { members: { egress: { delay: 5ms } } }
workload:
  kind: kubernetes
  version: "1.34"
  nodes: 4
  pods: 1/s
  lease-holders: 1
  probe: { updates: 2/s, objects: 40 }
  users: { timeout: 10s }
faults:
  - { at: 5s, action: pause, target: m1, for: 25s }
  - { at: 5s, action: pause, target: m2, for: 25s }
stop: { after: 65s }
