# The situations of measured.csv, which names the releases of client and members.

- name: all-down
  description: All members are killed and start 10 s later.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 30s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 30s }
  faults:
    - { at: 5s, action: crash, target: m1, for: 10s }
    - { at: 5s, action: crash, target: m2, for: 10s }
    - { at: 5s, action: crash, target: m3, for: 10s }
  stop: { after: 36s, when-done: false }

- name: follower-blackholed-keepalive
  description: All packets of a follower are dropped; keep-alive as in Kubernetes.
  cluster: { members: 3, leader: m1, disk: memory }
  client: { keepalive-time: 30s, keepalive-timeout: 10s }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 48s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 48s }
  faults:
    - { at: 5s, action: partition, target: m2, from: all }
  stop: { after: 54s, when-done: false }

- name: follower-blackholed
  description: All packets of a follower are dropped for 20 s; no keep-alive.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 42s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 42s }
  faults:
    - { at: 5s, action: partition, target: m2, from: all, for: 20s }
  stop: { after: 48s, when-done: false }

- name: follower-cut-offbeat
  description: A follower loses its peers for 20 s, and clients still reach it; the deadline is 10 s. Retries after 7 s fall between new requests.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 9.5/s, arrivals: even, timeout: 10s, for: 40s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 9.5/s, arrivals: even, timeout: 10s, for: 40s }
  faults:
    - { at: 5s, action: partition, target: m2, from: peers, for: 20s }
  stop: { after: 51s, when-done: false }

- name: follower-cut
  description: A follower loses its peers for 20 s, and clients still reach it; the deadline is 10 s.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 10s, for: 40s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 10s, for: 40s }
  faults:
    - { at: 5s, action: partition, target: m2, from: peers, for: 20s }
  stop: { after: 51s, when-done: false }

- name: follower-killed
  description: A follower is killed.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 12s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 12s }
  faults:
    - { at: 5s, action: crash, target: m2 }
  stop: { after: 18s, when-done: false }

- name: follower-paused
  description: A follower hangs for 30 s; no keep-alive.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 40s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 40s }
  faults:
    - { at: 5s, action: pause, target: m2, for: 30s }
  stop: { after: 46s, when-done: false }

- name: follower-stopped
  description: A follower stops gracefully and starts 20 s later.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 42s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 42s }
  faults:
    - { at: 5s, action: stop, target: m2, for: 20s }
  stop: { after: 48s, when-done: false }

- name: leader-killed
  description: The leader is killed.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 12s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, for: 12s }
  faults:
    - { at: 5s, action: crash, target: m1 }
  stop: { after: 18s, when-done: false }

- name: learner
  description: A learner is among the endpoints.
  cluster: { members: [m1, m2, m3, { name: m4, spare: true }], leader: m1, disk: memory }
  client: { endpoints: [m1, m2, m3, m4] }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, at: 5s, for: 15s }
      get: { operation: get, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, at: 5s, for: 15s }
  faults:
    - { at: 0s, action: add-learner, target: m4 }
  stop: { after: 26s, when-done: false }

- name: lease-follower-paused
  description: A follower hangs for 20 s while leases are kept alive.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      ttl5: { operation: lease, ttl: 5s, count: 9, connections: 9, rate: 1.7/s, arrivals: even }
      ttl15: { operation: lease, ttl: 15s, count: 9, connections: 9, rate: 1.7/s, arrivals: even }
  faults:
    - { at: 10s, action: pause, target: m2, for: 20s }
  stop: { after: 50s, when-done: false }

- name: lease-forwarded
  description: The leader hangs for good; leases are kept alive through a follower.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      ttl5: { operation: lease, ttl: 5s, count: 9, connections: 9, rate: 1.7/s, arrivals: even, to: m2 }
      ttl15: { operation: lease, ttl: 15s, count: 9, connections: 9, rate: 1.7/s, arrivals: even, to: m2 }
  faults:
    - { at: 10s, action: pause, target: m1 }
  stop: { after: 32s, when-done: false }

- name: lease-leader-paused
  description: The leader hangs for longer than the TTL of leases that are kept alive.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      ttl5: { operation: lease, ttl: 5s, count: 9, connections: 9, rate: 1.7/s, arrivals: even }
      ttl15: { operation: lease, ttl: 15s, count: 9, connections: 9, rate: 1.7/s, arrivals: even }
  faults:
    - { at: 10s, action: pause, target: m1, for: 20s }
  stop: { after: 55s, when-done: false }

- name: lease-leader-wakes
  description: The leader wakes after 20 s; 40 leases were kept alive through a follower meanwhile.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      ttl15: { operation: lease, ttl: 15s, count: 40, connections: 40, rate: 8/s, arrivals: even, to: m2 }
  faults:
    - { at: 10s, action: pause, target: m1, for: 20s }
  stop: { after: 52s, when-done: false }

- name: watch-cut
  description: A follower with watches loses its peers for 20 s.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, to: m1, for: 38s }
      watch: { operation: watch, prefix: /k/, count: 9, callers: 9, connections: 9 }
      watch_require_leader: { operation: watch, prefix: /k/, count: 9, callers: 9, connections: 9, require-leader: true }
  faults:
    - { at: 5s, action: partition, target: m2, from: peers, for: 20s }
  stop: { after: 42s, when-done: false }

- name: watch-killed
  description: A follower with watches is killed.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, to: m1, for: 14s }
      watch: { operation: watch, prefix: /k/, count: 9, callers: 9, connections: 9 }
      watch_require_leader: { operation: watch, prefix: /k/, count: 9, callers: 9, connections: 9, require-leader: true }
  faults:
    - { at: 5s, action: crash, target: m2 }
  stop: { after: 18s, when-done: false }

- name: watch-paused
  description: A follower with watches hangs for 20 s.
  cluster: { members: 3, leader: m1, disk: memory }
  workload:
    kind: mixed
    streams:
      put: { operation: put, prefix: /k/, keys: 10, rate: 10/s, arrivals: even, timeout: 5s, to: m1, for: 30s }
      watch: { operation: watch, prefix: /k/, count: 9, callers: 9, connections: 9 }
      watch_require_leader: { operation: watch, prefix: /k/, count: 9, callers: 9, connections: 9, require-leader: true }
  faults:
    - { at: 5s, action: pause, target: m2, for: 20s }
  stop: { after: 34s, when-done: false }
