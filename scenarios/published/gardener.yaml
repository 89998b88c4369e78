# A Gardener etcd on AWS, which its developers measured with etcd's benchmark tool. All connections use TLS.
#
#   etcdsim run published/gardener
#   etcdsim run published/gardener --set cluster.tls=off
name: gardener
description: >
  How many writes per second do a thousand clients get if all of them use TLS? Expect half as many as without.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  tls: "1.3"
  disk: gp3
  # The report does not name the machines. With four cores, a member serves about as many serializable reads as were measured: 14,270 per second.
  cpu: { cores: 4 }
  client-cpu: { cores: 4 }

client:
  balancer: { name: fixed, to: leader }

workload: { kind: closed-loop, operations: put, key-size: 8B, value-size: 256B, clients: 1000, connections: 100 }

warm-up: 500ms

stop:
  after: 1s
