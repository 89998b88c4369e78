# How long do an operator's commands take on a database of that size, and what do clients notice?
#
#   etcdsim run reproduce/operations
#   etcdsim run reproduce/operations --set "cluster.prefill={size: 2GB, keys: 1500000}" --set stop.after=60s
#   etcdsim run reproduce/operations --set "faults[0].action=compact"
#   etcdsim reproduce operations                     against what was measured
name: operations
description: >
  A follower with 500 MB is defragmented. Expect it to serve no requests for 4 to 6 s, while the others keep working. Requests
  that were sent to it wait, and fail once it takes longer than their timeout.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2
  cpu: { costs: { byte: 5ns, send-byte: 5ns } } # one machine for everything
  prefill: { size: 517MB, keys: 375000 }

client:
  balancer: round-robin
  byte-cpu: 3ns

workload:
  kind: open-loop
  operations: { put: 60, lget: 60, sget: 30 }
  rate: 150/s # 50 to each member
  value-size: 1KiB
  timeout: 5s

faults:
  - { at: 1s, action: defragment, target: follower }

stop:
  after: 20s
