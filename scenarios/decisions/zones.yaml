# A Kubernetes cluster in three zones of one region. docs/guides/design.md asks several questions of it.
#
#   etcdsim compare decisions/zones --vary "cluster.members=3,5" --drills
name: zones
description: >
  Which design suits 300 nodes in three zones with 1.5 ms RTT between them? Five members cost almost nothing, and survive the loss of
  two. A faster disk or an etcd for events changes little.

cluster: { members: 3, apiservers: 3, disk: gp3, prefill: kubernetes }

network:
  zones: { rtt: 1.5ms, spread: [a, b, c] }

workload: { kind: kubernetes, nodes: 300, pods: 2/s }

stop: { after: 30s }
