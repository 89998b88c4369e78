# The thesis's own forecasting loop, on the testbed of its table 6.1 (scenarios/thesis-init-time.yaml). The loop runs on the
# API server's machine, and transfers leadership after every alarm: `move: always`. With `move: if-better`, etcdsim's default,
# it transfers leadership only to a member that would be a faster leader.
#
#   etcdsim forecast value forecast-loop       both loops against plain pick leader, with and without a delayed leader
#   etcdsim run forecast-loop                  one start with the thesis's loop and a delayed leader
name: forecast-loop
description: >
  Does the thesis's forecasting loop make a control plane start sooner? Expect a large gain if only the leader is delayed. Expect
  harm from a one-way delay of 30 ms on, where every leader looks delayed and the loop keeps replacing it.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  cpu: { speed: 0.36 }
  client-cpu: { speed: 0.36 }
  disk: { fsync: { lognormal: { median: 4ms, sigma: 0.5 } } }

network:
  members:
    egress: { delay: 15ms } # set by the axis below

client:
  balancer: { name: pick-leader-forecast, move: always, monitor: apiserver } # set by the axis below

workload: { kind: kube-apiserver-init, version: "1.20", leader-election: false, local-steps: 1s }

# Set by the axis below. The thesis's episodes last 5 minutes. It does not state their delay, so 300 ms is assumed.
faults: [{ at: 7s, action: egress-delay, target: leader, delay: 300ms, for: 5m }]

stop:
  after: 15m # of simulated time, if the control plane has not started before

sweep:
  axes:
    faults:
      - []
      - [{ at: 7s, action: egress-delay, target: leader, delay: 300ms, for: 5m }]
    network.members.egress.delay: [0ms, 15ms, 30ms, 45ms]
    client.balancer:
      - pick-leader
      - { name: pick-leader-forecast, move: always, monitor: apiserver }
      - { name: pick-leader-forecast, move: if-better, monitor: apiserver }
  replications: 8
