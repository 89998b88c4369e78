# How long does a current Kubernetes control plane take to start, with network delay to etcd?
#
#   etcdsim run control-plane-start                                              one start, with its phases in the timeline
#   etcdsim run control-plane-start --set workload.restart=true                  the API server alone restarts
#   etcdsim sweep control-plane-start                                            with and without delay, all members or only the leader
#   etcdsim run control-plane-start --set network.members.egress.delay=5ms --set workload.version=1.34
name: control-plane-start
description: >
  How long does a control plane take to start with an RTT of 30 ms to etcd? About a minute, instead of eight seconds without
  delay. Every member has a one-way egress delay of 30 ms, so the RTT between members is 60 ms. Nearly everything waits for
  one chain: hundreds of roles are read and created sequentially. If the API server knows only etcd's leader, it takes three
  quarters of the time.

seed: 1

cluster:
  members: 3
  version: "3.6"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 30ms }

client:
  balancer: round-robin

workload:
  kind: kube-apiserver-init
  version: "1.36"

stop:
  after: 15m

sweep:
  axes:
    network.members.egress.delay: [0ms, 30ms]
    client.balancer: [round-robin, pick-first] # the first in the list is m1, which leads
  replications: 3
