# Far too many clients write at once.
#
#   etcdsim run incidents/too-many-clients
#   etcdsim sweep incidents/too-many-clients      the same with a tenth of the clients
name: too-many-clients
description: >
  Ten thousand callers write as fast as they can. A member rejects writes once 5000 entries wait to be applied: too many
  requests.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members: { egress: { delay: 0.4ms } }

client:
  balancer: round-robin

workload:
  kind: closed-loop
  operations: put
  value-size: 1KiB
  clients: 10000
  connections: 100
  timeout: 10s

stop:
  after: 10s

sweep:
  axes:
    workload.clients: [10000, 1000]
