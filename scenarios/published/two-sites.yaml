# Three members in one data centre, with the client, and two in another, at an RTT of 20 ms.
#
#   etcdsim run published/two-sites
name: two-sites
description: >
  How long does a write take when the leader is at the other site? 200 ms were measured. Expect two round trips, 40 ms.

seed: 1

cluster:
  members: 5
  version: "3.4"
  leader: m4

network:
  zones:
    rtt: { near: { far: 20ms } }
    of: { m1: near, m2: near, m3: near, m4: far, m5: far, client1: near }

client:
  balancer: { name: fixed, to: m1 }

workload: { kind: sequential, operations: put, think-time: 100ms }

stop:
  after: 10s
