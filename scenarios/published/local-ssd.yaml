# Three n1-standard-16 machines on Google Cloud, each with a local SSD, and TLS.
#
#   etcdsim run published/local-ssd
name: local-ssd
description: >
  How many writes per second do a thousand clients get? Their RTT to etcd is high: even the fastest serializable read took
  22.8 ms. So the bottleneck should be neither the disk nor Raft, but the limit of a thousand requests in flight.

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
    egress: { delay: 22ms } # one-way; calibrated so that a read takes as long as the fastest one reported

workload: { kind: closed-loop, operations: put, key-size: 8B, value-size: 256B, clients: 1000, connections: 100 }

warm-up: 200ms

stop:
  after: 500ms
