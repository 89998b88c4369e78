# A small etcd under a growing Kubernetes cluster. Its database grows with the number of nodes.
#
#   etcdsim limit decisions/capacity --vary workload.nodes=100..20000 --expect "api_latency_p99 < 1s"
name: capacity
description: >
  How many nodes can two cores and gp3 carry before the p99 of API calls reaches 1 s? The default quota gives way long before CPU or disk.

cluster: { members: 3, apiservers: 3, disk: gp3, cpu: { cores: 2 }, prefill: kubernetes }

workload: { kind: kubernetes, nodes: 800, pods: 5/s }

stop: { after: 20s }
