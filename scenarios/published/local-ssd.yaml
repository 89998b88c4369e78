# Three machines of the type n1-standard-16 in Google's cloud, each with a local SSD, and TLS.
#
#   etcdsim run published/local-ssd
name: local-ssd
description: >
  How many writes do a thousand clients get? They are far away: even the fastest serializable read took 22.8 ms. So we expect
  that neither the disk nor Raft is the limit, but the thousand requests that can be under way at a time.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  tls: "1.3"
  cpu: { cores: 16 }
  client-cpu: { cores: 16 }
  disk: { fsync: { lognormal: { median: 1.27ms, sigma: 0.2 } } } # fio wrote and synced 782 times per second

network:
  base-latency: 154us
  clients:
    egress: { delay: 22ms } # with the above and a member's work, a read takes as long as the fastest that was reported

workload: { kind: closed-loop, operations: put, key-size: 8B, value-size: 256B, clients: 1000, connections: 100 }

warm-up: 200ms

stop:
  after: 500ms
