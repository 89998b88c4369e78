# The scenarios of the trials in trials.csv. ../README.md describes their conditions.

- name: replace-live
  cluster:
    members: [m1, m2, m3]
    leader: m1
    disk: memory
    prefill: { size: 200MB, keys: 20000 }
  network: { links: [{ from: m1, to: m3, rate: 400Mbit }] }
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: replace-member, target: m3 }
  stop: { after: 14s }

- name: replace-dead
  cluster:
    members: [m1, m2, m3]
    leader: m1
    disk: memory
    prefill: { size: 200MB, keys: 20000 }
  network: { links: [{ from: m1, to: m3, rate: 400Mbit }] }
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even, timeout: 1s }
  faults:
    - { at: 1s, action: crash, target: m3 }
    - { at: 2s, action: replace-member, target: m3 }
  stop: { after: 16s }

- name: return-behind
  cluster:
    members: [m1, m2, m3]
    leader: m1
    disk: memory
  network: { links: [{ from: m1, to: m3, rate: 100Mbit }] }
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even, value-size: 100kB, key-space: 100, timeout: 1s }
  faults:
    - { at: 1s, action: crash, target: m3, for: 8s }
  stop: { after: 20s }

- name: remove-follower
  cluster:
    members: [m1, m2, m3]
    leader: m1
    disk: memory
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: change-members, change: remove, target: m3 }
  stop: { after: 11s }

- name: remove-follower-far
  cluster:
    members: [m1, m2, m3]
    leader: m1
    disk: memory
  network: { members: { egress: { delay: 17ms } } }
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: change-members, change: remove, target: m3 }
  stop: { after: 11s }

- name: remove-leader
  cluster:
    members: [m1, m2, m3]
    leader: m1
    disk: memory
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: change-members, change: remove, target: m1 }
  stop: { after: 12s }

- name: grow-from-one-empty
  cluster:
    members: [m1, { name: m2, spare: true }, { name: m3, spare: true }]
    leader: m1
    disk: memory
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: change-members, change: add, target: m2 }
    - { at: 5s, action: change-members, change: add, target: m3 }
    - { at: 9s, action: change-members, change: add, target: m3 }
  stop: { after: 14s }

- name: grow-from-one
  cluster:
    members: [m1, { name: m2, spare: true }, { name: m3, spare: true }]
    leader: m1
    disk: memory
    prefill: { size: 200MB, keys: 20000 }
  network: { links: [{ from: m1, to: m2, rate: 400Mbit }] }
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: change-members, change: add, target: m2 }
    - { at: 5s, action: change-members, change: add, target: m3 }
    - { at: 14s, action: change-members, change: add, target: m3 }
  stop: { after: 22s }

- name: grow-from-one-3.4
  cluster:
    members: [m1, { name: m2, spare: true }, { name: m3, spare: true }]
    leader: m1
    version: "3.4"
    patch: 23
    disk: memory
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: change-members, change: add, target: m2 }
    - { at: 5s, action: change-members, change: add, target: m3 }
    - { at: 9s, action: change-members, change: add, target: m3 }
  stop: { after: 14s }

- name: grow-from-one-learners
  cluster:
    members: [m1, { name: m2, spare: true }, { name: m3, spare: true }]
    leader: m1
    disk: memory
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even }
  faults:
    - { at: 2s, action: add-learner, target: m2, promote: true }
    - { at: 5s, action: add-learner, target: m3, promote: true }
    - { at: 9s, action: add-learner, target: m3, promote: true }
  stop: { after: 13s }

- name: defragment-in-backup
  cluster: { members: [m1, m2, m3], leader: m1, disk: memory, prefill: { size: 100MB, keys: 50000, prefix: /old/ } }
  network: { members: { line-rate: 100Mbit } }
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even, key-space: 100, timeout: 2s }
  faults:
    - { at: 1s, action: save-snapshot, target: m2 }
    - { at: 2s, action: defragment, target: m2 }
  stop: { after: 13s }

- name: defragment-after-backup
  cluster: { members: [m1, m2, m3], leader: m1, disk: memory, prefill: { size: 100MB, keys: 50000, prefix: /old/ } }
  network: { members: { line-rate: 100Mbit } }
  workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even, key-space: 100, timeout: 2s }
  faults:
    - { at: 1s, action: save-snapshot, target: m2 }
    - { at: 11s, action: defragment, target: m2 }
  stop: { after: 13s }

- name: apiserver-replace-slowly
  cluster:
    members: [m1, m2, m3]
    leader: m1
    apiservers: 1
    disk: memory
    prefill: { size: 200MB, keys: 20000 }
  network: { links: [{ from: m1, to: m3, rate: 60Mbit }] }
  workload:
    kind: kubernetes
    version: "1.34"
    nodes: 0
    probe: { updates: 10/s, gets: 10/s, lists: 2/s, watches: true }
  faults:
    - { at: 2s, action: replace-member, target: m3 }
  stop: { after: 45s }

- name: apiserver-replace-only-endpoint
  cluster:
    members: [m1, m2, m3]
    leader: m1
    apiservers: 1
    disk: memory
    prefill: { size: 200MB, keys: 20000 }
  network: { links: [{ from: m1, to: m3, rate: 200Mbit }] }
  client: { endpoints: [m3] }
  workload:
    kind: kubernetes
    version: "1.34"
    nodes: 0
    probe: { updates: 10/s, gets: 10/s, watches: true }
  faults:
    - { at: 2s, action: replace-member, target: m3 }
  stop: { after: 36s }
