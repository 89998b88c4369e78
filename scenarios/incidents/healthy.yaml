# A healthy cluster: the baseline for the other scenarios in this folder.
#
#   etcdsim run incidents/healthy
name: healthy
description: >
  Three members with SSDs and an RTT of 1 ms serve 150 requests per second. Nothing goes wrong.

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
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 150/s
  value-size: 1KiB
  timeout: 10s

stop:
  after: 40s
