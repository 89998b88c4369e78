# Each trial makes one of etcd's rarer dealings with its disk as large as possible. Predict and measure them without --driver, and
# `far-behind` with etcd 3.4, since 3.6 sends a snapshot to a follower that is over 5,000 entries behind.

# The WAL begins a new file after 64 MB, which takes three syncs instead of one.
- name: new-wal-file
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 1ms } } }
  workload:
    kind: mixed
    streams:
      fill: { operation: put, rate: 20/s, arrivals: even, count: 620, keys: 10, value-size: 100kB, to: m2, timeout: 10s }
      puts: { operation: put, at: 33s, rate: 10/s, arrivals: even, keys: 10, value-size: 40kB, to: m2, timeout: 10s }
  faults: [{ at: 32s, action: slow-disk, target: m1, extra: 750ms, for: 12s }]
  stop: { after: 48s, when-done: false }

# A member saves a snapshot every 50 entries.
- name: own-snapshots
  cluster: { members: 3, leader: m1, raft: { snapshot-count: 50 } }
  network: { members: { egress: { delay: 1ms } } }
  workload:
    kind: mixed
    streams:
      puts: { operation: put, rate: 40/s, to: m3, timeout: 10s }
  faults: [{ at: 1s, action: slow-disk, target: m3, extra: 200ms, for: 20s }]
  stop: { after: 25s }

# Every compaction has something to delete.
- name: compactions
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 1ms } } }
  workload:
    kind: mixed
    streams:
      puts: { operation: put, rate: 20/s, keys: 5, to: m3, timeout: 10s }
  faults:
    - { at: 1s, action: slow-disk, target: m3, extra: 200ms, for: 20s }
    - { at: 2s, action: compact, target: m1, every: 2s }
  stop: { after: 25s }

# A slow follower needs a snapshot. It refuses nothing meanwhile, but answers reads too late.
- name: received-snapshot
  cluster: { members: 3, leader: m1, raft: { snapshot-count: 1000 } }
  network: { members: { egress: { delay: 1ms } } }
  workload:
    kind: mixed
    streams:
      fill: { operation: put, rate: 400/s, count: 6400, keys: 10, to: m1, timeout: 5s }
      gets: { operation: get, at: 19s, rate: 20/s, arrivals: even, keys: 10, to: m3, timeout: 1s }
  faults:
    - { at: 0.2s, action: pause, target: m3, for: 18.8s }
    - { at: 18.5s, action: slow-disk, target: m3, extra: 1s, for: 20s }
  stop: { after: 42s, when-done: false }

# A slow follower knows of over 5,000 committed entries, which its Ready loop hands over 1 MB at a time.
- name: far-behind
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 1ms } } }
  workload:
    kind: mixed
    streams:
      fill: { operation: put, rate: 400/s, count: 10000, keys: 10, value-size: 1kB, to: m1, timeout: 5s }
      puts: { operation: put, at: 27.5s, rate: 20/s, arrivals: even, keys: 10, to: m3, timeout: 10s }
  faults:
    - { at: 0.2s, action: pause, target: m3, for: 27s }
    - { at: 26.5s, action: slow-disk, target: m3, extra: 300ms, for: 14s }
  stop: { after: 42s, when-done: false }

# An idle member writes nothing to its WAL, so only the defragmentation meets the failing disk.
- name: failed-defragmentation
  cluster: { members: 3, leader: m1 }
  workload:
    kind: mixed
    streams:
      gets: { operation: get, rate: 20/s, consistency: serializable, to: m3, timeout: 1s }
  faults:
    - { at: 1s, action: failing-disk, target: m3, for: 5s }
    - { at: 2s, action: defragment, target: m3 }
  stop: { after: 10s }

# The leader is locked by a defragmentation with slow syncs when a follower needs a snapshot.
- name: snapshot-from-locked-leader
  cluster: { members: 3, leader: m1, raft: { snapshot-count: 1000 }, prefill: { size: 12MB, keys: 60000 } }
  network: { members: { egress: { delay: 1ms } } }
  workload:
    kind: mixed
    streams:
      fill: { operation: put, rate: 400/s, count: 6400, keys: 10, to: m1, timeout: 5s }
      gets: { operation: get, at: 19s, rate: 20/s, arrivals: even, keys: 10, to: m3, timeout: 1s }
  faults:
    - { at: 0.2s, action: pause, target: m3, for: 18.8s }
    - { at: 17.5s, action: slow-disk, target: m1, extra: 500ms, for: 14s }
    - { at: 18s, action: defragment, target: m1 }
  stop: { after: 34s, when-done: false }
