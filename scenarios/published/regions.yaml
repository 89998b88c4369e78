# Seven members in two AWS regions with an RTT of 62.5 ms: four machines with 4 CPUs in the east, three in the west.
#
#   etcdsim run published/regions
name: regions
description: >
  How many writes per second do a thousand clients get in the leader's region, and how many if they send them to the other
  one? Expect each write to the other region to take two round trips.

seed: 1

cluster:
  members: [east1, east2, east3, east4, west1, west2, west3]
  version: "3.4"
  leader: east1
  cpu: { cores: 4 }
  client-cpu: { cores: 4 }
  disk: { fsync: { lognormal: { median: 3ms, sigma: 0.2 } } } # most fsyncs took 2 to 4 ms

network:
  base-latency: 40us
  zones:
    rtt: { east: { west: 62.5ms } }
    of: { east1: east, east2: east, east3: east, east4: east, west1: west, west2: west, west3: west, client1: east }

client:
  balancer: { name: fixed, to: east1 }

workload: { kind: closed-loop, operations: put, key-size: 8B, value-size: 256B, clients: 1000, connections: 100 }

warm-up: 1s

stop:
  after: 2s
