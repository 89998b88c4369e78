# The members are starved of CPU.
#
#   etcdsim run incidents/busy-cpu
#   etcdsim sweep incidents/busy-cpu              the same with half a core
name: busy-cpu
description: >
  Each member may use a tenth of a core, like a container with a CPU limit of 100m, for 600 requests per second. Everything
  takes longer, even in-memory work, and fsyncs look slow although the disk is not.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  cpu: { cores: 0.1 }

network:
  members: { egress: { delay: 0.4ms } }

client:
  balancer: round-robin

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 600/s
  value-size: 1KiB
  timeout: 10s

stop:
  after: 30s

sweep:
  axes:
    cluster.cpu.cores: [0.1, 0.5]
