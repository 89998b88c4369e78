# How large may etcd's database get? etcd suggests 8 GiB at most. docs/studies/rules.md has the answer.
#
#   etcdsim sweep rules/database-size
name: database-size
description: >
  Database size does not affect normal requests, but it does affect defragmentation: a member serves no requests until it has
  copied everything. Here it is the leader. With etcd on machines of its own, every API server sends a third of its requests
  to that member; in the stacked topology, only one API server does.

seed: 1

cluster:
  members: 3
  version: "3.6"
  topology: stacked
  apiservers: 3
  leader: m1
  disk: ssd
  raft: { quota-backend-bytes: 32GiB }
  prefill: { size: 2GiB, keys: 400000 }

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 200

faults:
  - { at: 5s, action: defragment, target: leader }

stop:
  after: 2m

sweep:
  axes:
    cluster.prefill:
      - { size: 1GiB, keys: 200000 }
      - { size: 2GiB, keys: 400000 }
      - { size: 4GiB, keys: 800000 }
      - { size: 8GiB, keys: 1600000 }
      - { size: 16GiB, keys: 3200000 }
    cluster.topology: [external, stacked]
  replications: 1
