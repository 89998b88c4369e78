# Where does pick leader stop paying off? It saves a round trip per write, but one member then serves every list and every watcher.
#
#   etcdsim sweep balancers-busy-leader --metrics latency_writes_mean --heat-map --out busy-leader
#
# At load 1, the clients receive 90 MB per second: 50 MB of lists, and 40 MB of watch events.
name: balancers-busy-leader
description: >
  At what load of lists and watch events does round robin write faster than pick leader? Pick leader saves two one-way delays
  on two writes in three, but each write then waits among the events for all watchers. Expect it to lose with a short delay and a
  heavy load.

seed: 1

cluster:
  members: 3
  leader: m1
  disk: ssd
  cpu: { cores: 2 }

network:
  members:
    egress: { delay: 5ms } # set by the axis below

client:
  balancer: round-robin # set by the axis below

workload:
  kind: mixed
  load: 1 # multiplies the rates; set by the axis below
  streams:
    writes: { operation: put, prefix: /pods/, keys: 500, value-size: 10kB, rate: 20/s }
    lists: { operation: list, prefix: /pods/, keys: 500, value-size: 10kB, rate: 10/s, connections: 30 }
    watchers: { operation: watch, prefix: /pods/, callers: 100, connections: 100, previous-values: true }

stop:
  after: 5s

sweep:
  axes:
    network.members.egress.delay: [0ms, 1ms, 5ms, 15ms]
    workload.load: [1, 2, 3, 4, 6]
    client.balancer: [round-robin, pick-leader]
  replications: 5
