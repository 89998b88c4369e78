# A noisy neighbour intermittently writes to the leader's disk.
#
#   etcdsim run incidents/noisy-neighbour
#   etcdsim sweep incidents/noisy-neighbour       the same without the neighbour
name: noisy-neighbour
description: >
  m1 has a good disk, but for ten seconds in every 25 an fsync takes most of a second, because a backup or another virtual
  machine uses it too. The median fsync latency looks perfect. The leader cannot send heartbeats during an fsync, so it loses
  leadership, and requests time out.

seed: 1

cluster:
  members:
    - name: m1
      disk:
        fsync: { lognormal: { median: 0.15ms, sigma: 0.5 } }
        slow-phases:
          fsync: { lognormal: { median: 800ms, sigma: 0.8 } }
          between: 15s
          lasting: 10s
    - m2
    - m3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members: { egress: { delay: 0.4ms } }

client:
  balancer: round-robin

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 150/s
  value-size: 1KiB
  timeout: 10s

stop:
  after: 1m

sweep:
  axes:
    cluster.members[0].disk:
      - fsync: { lognormal: { median: 0.15ms, sigma: 0.5 } }
        slow-phases: { fsync: { lognormal: { median: 800ms, sigma: 0.8 } }, between: 15s, lasting: 10s }
      - ssd
