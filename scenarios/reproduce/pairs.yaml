# What do the clients of a cluster see, given what its members' metrics say about their disks?
#
#   etcdsim run reproduce/pairs
#   etcdsim reproduce pairs
#
# The suite replaces members, disks, delays, timeouts and rates by those of each measured cluster.
name: pairs
description: >
  A program sends writes and reads round robin to three members. Expect writes to take as long as the disks of the leader and
  of the member that receives them, and linearizable reads to wait for the leader's disk too.

seed: 1

cluster:
  members: [etcd1, etcd2, etcd3]
  version: "3.5"
  leader: etcd1
  disk: virtual-disk
  shared-cores: 2
  # A serializable get takes 1.1 to 1.3 ms here, and 0.45 ms in `throughput`, where the next request begins as soon as the
  # last one has ended. So the load generator goes idle between two requests, and while it waits for a response.
  client-cpu: { wake-after: 200us }

client:
  balancer: round-robin
  call-cpu: 200us # the load generator's

workload:
  kind: open-loop
  operations: { put: 200, lget: 50, sget: 10 }
  rate: 260/s
  value-size: 512B
  timeout: 5s

stop:
  after: 62s # the first 2 s are not counted
