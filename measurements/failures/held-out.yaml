# Faults at which nobody looked while the model of failures was built. They were predicted, and then run for real: see held-out.json.

- &external
  name: leader-loses-power
  cluster: &three { members: 3, version: "3.5", patch: 30, disk: memory, leader: m1 }
  network: &network { members: { egress: { delay: 2.5ms } } }
  workload:
    kind: kubernetes
    version: "1.34"
    nodes: 0
    probe: { updates: 10/s, lists: 10/s, objects: 100 }
    users: { apiserver: 1, timeout: 65s }
    lease-holders: 1
    load-balancer: false
    static-pods: false
  faults: [{ at: 3s, action: power-off, target: leader, for: 12s }]
  stop: { after: 40s }

- <<: *external
  name: leader-stopped
  faults: [{ at: 3s, action: stop, target: leader, for: 10s }]
  stop: { after: 30s }

- <<: *external
  name: link-cut
  faults: [{ at: 3s, action: cut-link, target: m2, peer: m1, for: 15s }]

- <<: *external
  name: leader-without-peers
  faults: [{ at: 3s, action: partition, from: peers, target: leader, for: 18s }]
  stop: { after: 50s }

- <<: *external
  name: stacked-local-pause
  cluster: &stacked { <<: *three, leader: m2, topology: stacked, apiservers: 3 }
  faults: [{ at: 3s, action: pause, target: m1, for: 14s }]
  stop: { after: 45s }

- <<: *external
  name: stacked-local-crash
  cluster: *stacked
  faults: [{ at: 3s, action: crash, target: m1, for: 5s }]
  stop: { after: 30s }

- &alone
  name: leader-not-heard
  cluster: *three
  network: *network
  client: { retry: { attempts: 1 } }
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 30/s, timeout: 3s }
  faults: [{ at: 3s, action: partition, from: peers, direction: out, target: leader, for: 8s }]
  stop: { after: 30s }

- <<: *alone
  name: two-of-five-crash
  cluster: &five { <<: *three, members: 5 }
  faults: [{ at: 3s, action: crash, target: m1, for: 8s }, { at: 3s, action: crash, target: m2, for: 8s }]
  stop: { after: 25s }

- <<: *alone
  name: two-leaders-in-a-row
  cluster: *five
  faults: [{ at: 3s, action: pause, target: leader, for: 9s }, { at: 7s, action: power-off, target: leader, for: 6s }]

- <<: *alone
  name: majority-paused
  faults: [{ at: 3s, action: pause, target: m2, for: 6s }, { at: 3s, action: pause, target: m3, for: 9s }]
  stop: { after: 25s }

- <<: *alone
  name: return-after-16s
  client: { balancer: { name: fixed, to: m2 }, retry: { attempts: 1 } }
  faults: [{ at: 3s, action: partition, from: peers, target: m2, for: 16s }]
  stop: { after: 40s }

- <<: *alone
  name: leader-isolated
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 30/s, value-size: 2KiB, timeout: 3s }
  faults: [{ at: 3s, action: partition, from: peers, target: leader, for: 18s }]
  stop: { after: 50s }
