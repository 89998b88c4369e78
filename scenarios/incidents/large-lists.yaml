# A client lists everything, continuously.
#
#   etcdsim run incidents/large-lists
#   etcdsim sweep incidents/large-lists           the same in pages of 500 objects
#   etcdsim sweep list-storm                      fewer lists, pagination, and keys-only lists
name: large-lists
description: >
  A broken agent lists 10,000 objects of 5 KB each, eight times per second. The members have to copy and send 55 MB each time,
  and all other requests wait.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  cpu: { cores: 2, costs: { byte: 5ns, send-byte: 5ns } } # as measured: etcd needs 10 ns of CPU time per byte that it sends
  prefill: { size: 60MB, keys: 10000, prefix: /registry/pods/ }

network:
  members: { egress: { delay: 0.4ms } }

client:
  balancer: round-robin

workload:
  kind: mixed
  streams:
    writes: { operation: put, rate: 50/s, value-size: 1KiB }
    reads: { operation: get, rate: 100/s, value-size: 1KiB }
    agent: { operation: list, prefix: /registry/pods/, keys: 10000, rate: 8/s }

stop:
  after: 30s

sweep:
  axes:
    workload.streams.agent.limit: [0, 500]
