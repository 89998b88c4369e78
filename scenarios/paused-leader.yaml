# etcdsim sweep paused-leader --metrics "leases_*"
# etcdsim verify paused-leader --driver ./etcdsim-driver
name: paused-leader
description: >
  Can a leader that wakes from a pause revoke leases that were renewed all the time? Yes. On its own clock they have expired, and
  its revocations reach its successor. Only the releases that always ask a quorum first are safe.

cluster:
  members: 3
  version: "3.7"
  leader: m1

workload:
  kind: mixed
  streams:
    sessions: { operation: lease, ttl: 15s, count: 40, connections: 40, rate: 20/s, arrivals: even, to: m2 }

faults:
  - { at: 3s, action: pause, target: m1, for: 20s }

stop:
  after: 38s
  when-done: false

sweep:
  axes:
    cluster.version: [3.4.23, 3.5.15, 3.7.1]
  replications: 20
