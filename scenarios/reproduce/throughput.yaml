# How many writes and reads does a cluster sustain when members, client and packet switch share one machine's two cores?
#
#   etcdsim run reproduce/throughput
#   etcdsim sweep reproduce/throughput --vary "workload.clients=1,8,64,256"
#   etcdsim reproduce throughput
name: throughput
description: >
  Closed loops of 1 to 1000 clients on up to 100 connections. Expect group commit to make up for the disk, the CPU time per
  operation to fall as batches grow, and throughput to level off when the two cores saturate.

seed: 1

cluster:
  members: 3
  version: "3.4"
  leader: m1
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2
  switch: { loop: 45us, packet: 13us } # the program that connects the members: about 60 us of CPU per unbatched message

client:
  balancer: { name: fixed, to: leader }

workload:
  kind: closed-loop
  operations: put
  value-size: 256B
  clients: 64
  connections: 64

stop:
  after: 4s
