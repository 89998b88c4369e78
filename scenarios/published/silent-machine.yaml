# A member's machine loses its power or its network. Its clients have no timeouts, and nobody closes their connections.
#
#   etcdsim run published/silent-machine
name: silent-machine
description: >
  How long does a request to this member hang? Expect a quarter of an hour, until Linux times the connection out.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1

workload: { kind: sequential, operations: put, think-time: 1s }

faults:
  - { at: 5s, action: power-off, target: m2 }

stop:
  after: 20m
