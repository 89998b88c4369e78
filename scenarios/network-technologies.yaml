# The thesis asks how its results carry over to other networks: a campus network, Wi-Fi, LTE, satellites.
#
#   etcdsim sweep network-technologies
#   etcdsim compare network-technologies
#
# The profiles are in src/scenario/places.ts with their sources; `egress: { profile: lte, loss: 1% }` changes one value.
name: network-technologies
description: >
  How long does a write take if etcd's members send over Wi-Fi, LTE or a satellite, and how much does pick-leader save? Expect
  3 D through the leader and 13/3 D with round robin, where D is the one-way delay, and more with packet loss.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  raft: { heartbeat-interval: 500ms, election-timeout: 5s } # etcd's own defaults are for local networks

network:
  members:
    egress: { profile: campus-lan }

client:
  balancer: round-robin
  request-timeout: 30s

workload:
  kind: sequential
  operations: put
  count: 60

stop:
  after: 10m

sweep:
  axes:
    network.members.egress.profile: [campus-lan, wifi, lte, leo-satellite, geo-satellite]
    client.balancer: [round-robin, pick-leader]
  replications: 5
