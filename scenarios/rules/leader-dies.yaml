# How long are there no writes after the leader's death, with the timeouts that vendors recommend? docs/studies/rules.md has the
# answer.
#
#   etcdsim sweep rules/leader-dies
name: leader-dies
description: >
  The leader of three members dies. The timeouts are etcd's defaults, those of OpenShift for slower hardware, and those of
  Cozystack for clusters that span several data centres. Expect an outage of one to two election timeouts, whatever the RTT.

seed: 1

cluster:
  members: 3
  version: "3.5"
  topology: stacked
  apiservers: 3
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 16.5ms }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 20/s
  value-size: 1KiB

faults:
  - { at: 5s, action: crash, target: leader }

stop:
  after: 40s

sweep:
  axes:
    cluster.raft:
      - { heartbeat-interval: 100ms, election-timeout: 1s }
      - { heartbeat-interval: 500ms, election-timeout: 2500ms }
      - { heartbeat-interval: 1s, election-timeout: 10s }
    network.members.egress.delay: [1ms, 16.5ms, 50ms]
  replications: 4
