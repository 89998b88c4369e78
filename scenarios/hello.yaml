# A first scenario: what does a request cost if every etcd member has a one-way delay of 10 ms (20 ms RTT between members)?
#
#   etcdsim run hello
#   etcdsim run hello --set client.balancer=pick-leader
#   etcdsim run hello --set network.members.egress.delay=30ms --seed 7
#
# With the next line, an editor that has a YAML language server explains and completes the keys.
# yaml-language-server: $schema=../schema/scenario.schema.json
#
# Quantities need a unit. Everything that is left out has etcd's default.
name: hello
description: >
  One client sends writes and reads sequentially, round robin over the members. Every member has a one-way egress delay D. A
  request takes 3 D through the leader and 5 D through a follower, so 13/3 D on average, which is about 44 ms here. If all
  requests went to the leader (balancer pick-leader), they would take 30 ms.

seed: 1 # for random numbers; the same seed gives the same result

cluster:
  members: 3 # m1, m2, m3; or a list: [m1, {name: m2, disk: slow}, m3]
  version: "3.5" # behave as etcd 3.5 does
  leader: m1 # the leader when the clients start; without this line, the winner of the first election
  disk: ssd # memory, virtual-disk, ssd, slow, or {fsync: 2ms}

network:
  members:
    egress: { delay: 10ms } # delays everything that a member sends, like `tc qdisc add dev eth1 root netem delay 10ms`

client:
  balancer: round-robin # `etcdsim list balancers` names the others

workload:
  kind: sequential # one request at a time
  operations: { put: 1, lget: 1 } # as many writes as linearizable reads
  value-size: 256B
  count: 200 # requests; then the run ends

faults: [] # such as {at: 2s, action: crash, target: leader, for: 5s}

stop:
  after: 5m # of simulated time, if the workload has not ended before
