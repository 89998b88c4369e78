# A broken operator lists all pods five times per second. What do other clients notice, and what helps?
#
#   etcdsim run list-storm
#   etcdsim run list-storm --set workload.streams.operator.limit=500
#   etcdsim sweep list-storm                                            fewer lists, pagination, and keys-only lists
#
# The workload `mixed` runs any number of streams of operations at once, each with its own rate, sizes and keys.
name: list-storm
description: >
  Each list has 10,000 pods and 55 MB. etcd's members need half a second of CPU time for it, and all other requests wait: the
  p99 of status updates is 20 ms instead of 3 ms. Pagination with 500 pods per page reduces that to 10 ms, since other
  requests get their turn between two pages. If the operator asks for keys only, fewer updates wait, but the p99 stays, because
  etcd reads the values anyway; from etcd 3.7 on it does not, and the lists have no noticeable effect. Leases survive all of this.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  cpu: { cores: 2, costs: { byte: 5ns, send-byte: 5ns } } # as measured: etcd needs 10 ns of CPU time per byte that it sends
  prefill: { size: 60MB, keys: 10000, prefix: /registry/pods/ }

network:
  members: { line-rate: 1gbit }

client:
  balancer: round-robin

workload:
  kind: mixed
  streams:
    # The normal load of a cluster with a few hundred nodes.
    status: { operation: update, prefix: /registry/pods/, keys: 10000, value-size: 5KiB, rate: 40/s, from-cache: true }
    nodes: { operation: update, prefix: /registry/leases/, keys: 300, value-size: 500B, rate: 30/s, from-cache: true }
    caches: { operation: watch, prefix: /registry/, callers: 3 }
    sessions: { operation: lease, callers: 20, ttl: 15s }
    # The broken one.
    operator: { operation: list, prefix: /registry/pods/, keys: 10000, rate: 5/s, at: 10s, for: 20s }

stop:
  after: 40s

sweep:
  axes:
    workload.streams.operator.rate: [1/s, 5/s]
    workload.streams.operator.limit: [0, 500]
    workload.streams.operator.returns: [values, keys]
