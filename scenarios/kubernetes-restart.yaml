# The three machines of a control plane are restarted one after another, as for a kernel upgrade.
#
#   etcdsim run kubernetes-restart
#   etcdsim run kubernetes-restart --metrics "without_*,pod_start*"
#   etcdsim run kubernetes-restart --set cluster.raft.election-timeout=3s         a slower etcd changes little
name: kubernetes-restart
description: >
  What does a Kubernetes cluster notice when the machines of its control plane are restarted one by one? etcd hardly matters:
  it elects a new leader within two seconds. But when the machine with the active controller manager goes down, no standby
  takes over for 15 to 20 s, because its lease has to expire first. New pods wait that long.

seed: 1

cluster:
  members: 3
  version: "3.6"
  disk: ssd
  prefill: kubernetes # as many pods and events as such clusters have
  topology: stacked # each machine has a member, an API server, a controller manager and a scheduler
  apiservers: 3

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 30
  pods: 1/s

faults:
  - { at: 10s, action: power-off, target: m1, for: 30s }
  - { at: 70s, action: power-off, target: m2, for: 30s }
  - { at: 130s, action: power-off, target: m3, for: 30s }

stop:
  after: 180s
