# Forty agents start at once, and each lists all pods. The members may use 1 GiB each.
#
#   etcdsim run out-of-memory
#   etcdsim run out-of-memory --set cluster.memory-limit=8GiB --metrics "peak_memory_*"      how much they would need
#   etcdsim sweep out-of-memory --metrics "out_of_memory_kills,peak_memory_m1,longest_gap"   a higher limit, or pagination
name: out-of-memory
description: >
  Can a database of 60 MB make etcd run out of memory? Yes: every response in flight is on the heap, and Go's garbage collector
  doubles that. Forty lists at once need 1.7 GB on each member, so all three are killed. Clients retry, and kill them again,
  while the back-off between restarts grows. With pages of 500 keys, the same lists need 0.2 GB.

seed: 1

cluster:
  members: 3
  version: "3.6"
  leader: m1
  disk: ssd
  memory-limit: 1GiB
  prefill: { size: 60MB, keys: 10000, prefix: /registry/pods/ }

client:
  balancer: round-robin

workload:
  kind: mixed
  streams:
    nodes:
      {
        operation: update,
        prefix: /registry/leases/,
        keys: 300,
        value-size: 500B,
        rate: 30/s,
        from-cache: true,
        timeout: 5s,
      }
    agents: { operation: list, prefix: /registry/pods/, keys: 10000, callers: 40, count: 40, at: 5s }

stop:
  after: 40s

sweep:
  axes:
    cluster.memory-limit: [1GiB, 2GiB]
    workload.streams.agents.limit: [0, 500]
