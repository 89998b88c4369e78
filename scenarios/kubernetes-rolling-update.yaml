# 100 Deployments roll out at the same time, with an RTT of 30 ms to etcd (60 ms between members).
#
#   etcdsim run kubernetes-rolling-update
#   etcdsim sweep kubernetes-rolling-update                         with and without delay, at the default rate limit and a higher one
#   etcdsim run kubernetes-rolling-update --set workload.replicas=10 --set stop.after=10m
name: kubernetes-rolling-update
description: >
  Does a rolling update of 100 Deployments take longer with an RTT of 30 ms to etcd? No: it takes nearly two minutes either
  way, because each controller is rate-limited to 20 calls per second. With --kube-api-qps=100, it takes 20 s without delay,
  and a minute at that RTT.

seed: 1

cluster:
  members: 3
  version: "3.6"
  disk: ssd
  prefill: kubernetes # as many pods and events as such clusters have
  leader: m1

network:
  members:
    egress: { delay: 30ms }

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 50
  deployments: 100
  replicas: 3
  services: true
  roll-out-at: 5s
  kube-api-qps: 20/s # the default of kube-controller-manager

stop:
  after: 2m

sweep:
  axes:
    network.members.egress.delay: [0ms, 30ms]
    workload.kube-api-qps: [20/s, 100/s]
  replications: 3
