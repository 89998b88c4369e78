# Table 6.1 of the thesis: how long does a Kubernetes control plane take to start on an external etcd? It depends on the
# network delay, and on whether the client uses round robin or pick leader.
#
#   etcdsim sweep thesis-init-time                     the table
#   etcdsim run thesis-init-time --set network.members.egress.delay=15ms
#   etcdsim reproduce thesis-init                      the same beside what the thesis measured
#
# D is the one-way delay on everything that leaves an etcd machine. So the RTT is D between a client and a member, and 2 D between
# two members.
name: thesis-init-time
description: >
  How much faster does a control plane start if it sends all requests to etcd's leader? Each takes 3 D through the leader and
  13/3 D with round robin, and hundreds are sequential. So expect a difference that grows with the one-way delay D: a speed-up
  of about 1.15 at 15 ms and 1.27 at 45 ms.

seed: 1

cluster:
  members: 3
  version: "3.5" # its newest patch; the testbed had 3.5.1 (--set cluster.patch=1)
  leader: m1
  # How the testbed is assumed to differ from the machine that the workload was recorded on: older cores, shared with kubelet, proxy
  # and containers, and a slower disk. The same for every delay and balancer.
  cpu: { speed: 0.36 }
  client-cpu: { speed: 0.36 }
  disk: { fsync: { lognormal: { median: 4ms, sigma: 0.5 } } }

network:
  members:
    egress: { delay: 30ms } # set by the axis below

client:
  balancer: round-robin # set by the axis below

workload:
  kind: kube-apiserver-init
  version: "1.20" # stands in for the testbed's 1.19.16
  leader-election: false # local-up-cluster.sh turns it off for controller manager and scheduler
  local-steps: 1s # the script's own first steps, which touch no etcd: certificates, configuration files

stop:
  after: 15m # of simulated time, if the control plane has not started before

sweep:
  axes:
    network.members.egress.delay: [0ms, 15ms, 30ms, 45ms]
    client.balancer: [round-robin, pick-leader]
  replications: 3
