# Repeated elections on etcd 3.6. Each fault hits whoever leads at that time.

- &base
  name: leader-paused
  cluster: &three { members: 3, leader: m1 }
  network: { members: { egress: { delay: 5ms } } }
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 40/s, timeout: 1s }
  faults: [{ at: 1s, action: pause, target: leader, for: 2500ms, every: 3500ms }]
  stop: { after: 22s }

- <<: *base
  name: leader-killed
  faults: [{ at: 1s, action: crash, target: leader, for: 2s, every: 4s }]
  stop: { after: 25s }

- <<: *base
  name: leader-without-peers-repeatedly
  faults: [{ at: 1s, action: partition, from: peers, target: leader, for: 2500ms, every: 4500ms }]
  stop: { after: 23s }

- <<: *base
  name: leader-paused-without-pre-vote
  cluster: { <<: *three, raft: { pre-vote: false } }

- <<: *base
  name: leader-paused-500ms-timeout
  cluster: &fast { <<: *three, raft: { heartbeat-interval: 50ms, election-timeout: 500ms } }
  faults: &pauses [{ at: 1s, action: pause, target: leader, for: 1300ms, every: 2s }]
  stop: &short { after: 15s }

- <<: *base
  name: leader-killed-500ms-timeout
  cluster: *fast
  faults: &kills [{ at: 1s, action: crash, target: leader, for: 1s, every: 2500ms }]
  stop: { after: 16s }

- <<: *base
  name: leader-unheard-500ms-timeout
  cluster: *fast
  faults: [{ at: 1s, action: partition, from: peers, direction: out, target: leader, for: 1300ms, every: 3s }]
  stop: { after: 16s }

- <<: *base
  name: leader-killed-750ms-timeout
  cluster: { <<: *three, raft: { heartbeat-interval: 50ms, election-timeout: 750ms } }
  faults: [{ at: 1s, action: crash, target: leader, for: 1500ms, every: 3s }]
  stop: { after: 19s }

- &far
  <<: *base
  name: one-of-five-paused
  cluster: { <<: *fast, members: 5 }
  network: { members: { egress: { delay: 15ms } } }
  faults: *pauses
  stop: *short

- <<: *far
  name: one-of-five-killed
  faults: *kills
  stop: { after: 16s }
