# A running control plane (Kubernetes 1.20) was measured on etcd 3.5, all on one machine with two cores.
#
#   etcdsim run reproduce/kubernetes --metrics "etcd_requests*"        etcd request rates by kind and resource
#   etcdsim run reproduce/kubernetes --set workload.pods=2/s           with Deployments that come and go
#   etcdsim reproduce kubernetes                                       against what was measured
name: kubernetes
description: >
  What does a Kubernetes cluster ask of etcd while it runs? The measured load is 3.8 requests per second for the control plane
  alone, 0.1 more for each node, and 87 in total for 100 nodes where one Deployment of two pods is created and deleted per
  second.

seed: 1

cluster:
  members: 3
  version: "3.5"
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2

workload:
  kind: kubernetes
  version: "1.20"
  nodes: 100
  replicas: 2 # of each Deployment, if there are any
  loopback: true # the API server listened on 127.0.0.1

stop:
  after: 60s
