# At which delay does a cluster lose its leader, and at which can it no longer elect one?
#
#   etcdsim run reproduce/stability
#   etcdsim reproduce stability                      against what was measured
#
# The one-way egress delay D changes at run time, as with `tc qdisc change` on every member. An established leader survives, since
# heartbeats keep arriving, only later. The risk is the gap of 2 D without responses: it steps down if a CheckQuorum interval (one
# election timeout) falls entirely into it. An election needs a response within the election timeout.
name: stability
description: >
  How much one-way egress delay D can an established leader survive, and with how much can a leader be elected? With an
  election timeout of 1 s, expect a leader to survive a step to 300 ms always and to 600 ms mostly, and no new leader to last
  once the RTT of 2 D reaches the election timeout.

seed: 1

cluster:
  members: 3
  version: "3.4"
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2

client:
  balancer: round-robin

workload:
  kind: open-loop # one put every 200 ms
  operations: put
  rate: 5/s
  arrivals: even
  timeout: 5s

faults: # the delay of all three members, at once
  - { at: 2s, action: egress-delay, target: m1, delay: 600ms }
  - { at: 2s, action: egress-delay, target: m2, delay: 600ms }
  - { at: 2s, action: egress-delay, target: m3, delay: 600ms }

stop:
  after: 30s
