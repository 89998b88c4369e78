# The cluster on which the leader's metrics were recorded: three members, the clients and the packet switch share the
# two cores of one machine. `etcdsim forecast dataset --setting recorded` runs its episodes on this cluster. Run on its
# own, the scenario is an idle cluster.
#
#   etcdsim forecast dataset --setting recorded --out data/recorded
#   etcdsim run forecast-recorded
name: forecast-recorded
description: >
  What do a leader's metrics look like when it is idle, delayed, overloaded, or both? Expect bytes and slow reads to show an
  overload, and slow reads alone to show a delay. Only the throughput should tell an overload from both together.

seed: 1

cluster:
  members: 3
  version: "3.4"
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2
  # A response byte costs about 13 ns of CPU in total, so the two cores saturate near 200 gets/s of 700 kB. Most of it is the
  # member's reading, encoding and copying and the switch's copies; the rest is the client's reading.
  cpu: { costs: { byte: 5ns, send-byte: 5ns } }

client:
  byte-cpu: 3ns

network:
  members:
    egress: { limit: 100000 } # packets; the switch's queue had no limit

workload: { kind: idle }

stop:
  after: 30s
