# One member and the load generator on the same machine, with TLS and without.
#
#   etcdsim run published/one-member
#   etcdsim run published/one-member --set cluster.tls=off
name: one-member
description: >
  How much write throughput does TLS cost, if a thousand clients saturate the CPU? Expect it to cost a third to a half.

seed: 1

cluster:
  members: 1
  version: "3.4"
  tls: "1.3"
  shared-cores: 8 # not known

workload: { kind: closed-loop, operations: put, key-size: 8B, value-size: 256B, clients: 1000, connections: 100 }

warm-up: 300ms

stop:
  after: 800ms
