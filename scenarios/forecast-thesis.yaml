# The cluster of the thesis's classifier: each member has a machine of its own, and etcd's benchmark tool runs on
# another. `etcdsim forecast dataset --setting thesis` runs its episodes on this cluster. Run on its own, the scenario
# is an idle cluster.
#
#   etcdsim forecast dataset --setting thesis --out data/thesis
#   etcdsim run forecast-thesis
name: forecast-thesis
description: >
  What happens to a leader while 1000 clients read a value of 700 kB from it? Expect it to be busy for all 5 minutes of an
  episode, and its followers to replace it now and then.

seed: 1

cluster:
  members: 3
  version: "3.5" # its newest patch; the testbed had 3.5.1 (--set cluster.patch=1)
  leader: m1
  # Four of the older cores of scenarios/thesis-init-time.yaml, and its assumed disk. They are not the bottleneck for reads:
  # a response byte costs a quarter of what it does when everything shares two cores.
  cpu: { cores: 4, speed: 0.36, costs: { byte: 1.5ns, send-byte: 1.5ns } }
  client-cpu: { cores: 4, speed: 0.36 }
  disk: { fsync: { lognormal: { median: 4ms, sigma: 0.5 } } }

network:
  # The interface is the bottleneck: responses queue in their connections, and Raft messages overtake them. With a delay (tc netem),
  # all share one queue of 1000 packets, which overflows: TCP backs off, and the longer the RTT, the more.
  segment-offload: auto
  members:
    line-rate: 1gbit # assumed: the thesis states neither a rate nor a queue

workload: { kind: idle }

stop:
  after: 30s
