# How high may the RTT between etcd members be? Vendors say 33, 50, 66 or 100 ms. docs/studies/rules.md has the answer.
#
#   etcdsim sweep rules/round-trip-time
#   etcdsim run rules/round-trip-time --set network.members.egress.delay=20ms        an RTT of 40 ms
name: round-trip-time
description: >
  Three sites with one control-plane node each, the same RTT between each pair, and 200 nodes. Every site delays what it
  sends, so the RTT is twice the one-way delay. What do users notice as it grows? Expect slower API calls, and no elections,
  since late heartbeats still arrive at regular intervals.

seed: 1

cluster:
  members: 3
  version: "3.6"
  topology: stacked # each API server runs beside a member, as kubeadm and OpenShift install them
  apiservers: 3
  leader: m1
  disk: ssd
  prefill: kubernetes # as many pods and events as such clusters have

network:
  members:
    egress: { delay: 16.5ms } # one-way: half the RTT

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 200
  pods: 2/s

stop:
  after: 40s

sweep:
  axes:
    network.members.egress.delay: [1ms, 5ms, 10ms, 16.5ms, 20ms, 25ms, 33ms, 50ms, 100ms, 200ms]
  replications: 2
