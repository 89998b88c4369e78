# A control plane (kube-apiserver 1.20, controller manager, scheduler) was measured starting on a real etcd 3.4. This scenario
# is the twin of that testbed: it models the same cluster.
#
#   etcdsim run apiserver-init-time                    one start, with its phases in the timeline
#   etcdsim sweep apiserver-init-time                  both delays, both policies
#   etcdsim sweep apiserver-init-time --vary "network.members.egress.delay=10ms,20ms,40ms"
name: apiserver-init-time
description: >
  How long does a control plane take to start with an RTT of 0 or 30 ms to etcd? The measured medians are 12.5 s at 0 ms with
  either balancer; at 30 ms they are 68.4 s with round robin and 50.5 s with pick leader.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  disk: memory # etcd's data was on an in-memory file system
  shared-cores: 2 # members, apiserver, controller manager and scheduler shared one machine with two cores

network:
  members:
    egress: { delay: 30ms }

client:
  balancer: round-robin

workload:
  kind: kube-apiserver-init
  version: "1.20"
  leader-election: true # controller manager and scheduler acquire their leases first

stop:
  after: 15m

sweep:
  axes:
    network.members.egress.delay: [0ms, 30ms]
    client.balancer: [round-robin, pick-leader]
  replications: 3
