# The model's TCP and its forwarded proposals were built with earlier trials of these scenarios in view, so they are calibration.

- &base
  name: loss-2-at-20
  cluster: &three { members: 3, leader: m1 }
  network: { members: { egress: { delay: 2ms, loss: 2% } } }
  workload: &load { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 20/s, timeout: 5s, value-size: 1KiB }
  stop: { after: 20s }
- { <<: *base, name: loss-2-at-80, workload: &more { <<: *load, rate: 80/s } }
- { <<: *base, name: loss-2-at-200, workload: &most { <<: *load, rate: 200/s } }
- { <<: *base, name: loss-10-at-20, network: &heavy { members: { egress: { delay: 2ms, loss: 10% } } } }
- { <<: *base, name: loss-10-at-80, network: *heavy, workload: *more }
- { <<: *base, name: loss-10-at-200, network: *heavy, workload: *most }

- <<: *base
  name: reordering-25
  network: { members: { egress: { delay: 10ms, reorder: 25%, duplicate: 1% } } }
  workload: { <<: *load, rate: 100/s, value-size: 4KiB }

- name: short-pauses
  cluster: { <<: *three, raft: { heartbeat-interval: 20ms, election-timeout: 200ms } }
  network: { members: { egress: { delay: 2ms } } }
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 50/s, timeout: 2s }
  faults: [{ at: 2s, every: 4s, action: pause, target: leader, for: 500ms }]
  stop: { after: 25s }
