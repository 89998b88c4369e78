# One of three zones loses power for a minute: an etcd member, an API server, and a third of 3000 nodes.
#
#   etcdsim run kubernetes-zone-returns
#   etcdsim run kubernetes-zone-returns --set workload.kube-api-qps=100/s
#   etcdsim run kubernetes-zone-returns --set "faults[0].for=3m" --set stop.after=6m     all 1000 nodes go NotReady
#   etcdsim run kubernetes-zone-returns --set workload.nodes=5000                     the most that Kubernetes supports
name: kubernetes-zone-returns
description: >
  Does etcd survive the moment when 1000 nodes come back at once? Easily: leases of 3000 nodes are 300 small writes per
  second, whether all nodes are there or not. The bottleneck is the controller manager. It is rate-limited to 20 calls per
  second, and marks each node's pods too, so it has marked fewer than one in twenty of the nodes NotReady when they are back.
  The kubelets that used the lost zone's API server notice its silence after 45 s, only 5 s before their own nodes would be marked.

seed: 1

cluster:
  members: 3
  version: "3.6"
  disk: ssd
  prefill: kubernetes # as many pods and events as such clusters have
  topology: stacked
  apiservers: 3

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 3000

faults:
  - { at: 5s, action: power-off, target: m2, zone: true, for: 60s }

stop:
  after: 95s
