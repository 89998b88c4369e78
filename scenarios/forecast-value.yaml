# Is it worth forecasting the leader's state? This compares the thesis's forecasts with balancers that do without them,
# under every fault, lasting shorter and longer than the 5 s between two forecasts.
#
#   etcdsim forecast value --out results/forecast        all of it, with a written summary
#   etcdsim run forecast-value --balancer pick-leader-forecast --set "faults=[{at: 10s, action: egress-delay, target: leader, delay: 300ms, for: 30s}]"
#   etcdsim compare forecast-value --metrics "put_latency_mean,errors,leader_changes"
#
# The cluster and the traffic are those on which the models were trained (scenarios/forecast-thesis.yaml). A fault is injected
# every 62 s, so that it meets the scrapes, one every 5 s, at three different phases. `oracle` is the loop with a classifier
# that is never wrong; where it does not beat pick-leader, no classifier can.
name: forecast-value
description: >
  How much time does it save to transfer leadership away from a delayed leader? Expect a large gain if the delay lasts for
  several forecasts, and none if it ends before the first one. Some harm is likely when a forecast is wrong.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  cpu: { cores: 4, speed: 0.36, costs: { byte: 1.5ns, send-byte: 1.5ns } }
  client-cpu: { cores: 4, speed: 0.36 }
  disk: { fsync: { lognormal: { median: 4ms, sigma: 0.5 } } }

network:
  segment-offload: auto
  members:
    line-rate: 1gbit

client:
  balancer: round-robin
  request-timeout: 5s

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  value-size: 700B
  key-space: 50
  rate: 12/s

faults: [] # set by the axis below

stop:
  after: 195s

sweep:
  axes:
    workload:
      - { kind: open-loop, operations: { put: 1, lget: 1 }, value-size: 700B, key-space: 50, rate: 12/s }
      - { kind: kube-apiserver-init, leader-election: false }
    faults:
      - []
      - [{ at: 10s, every: 62s, action: egress-delay, target: leader, delay: 300ms, for: 2s }]
      - [{ at: 10s, every: 62s, action: egress-delay, target: leader, delay: 300ms, for: 5s }]
      - [{ at: 10s, every: 62s, action: egress-delay, target: leader, delay: 300ms, for: 10s }]
      - [{ at: 10s, every: 62s, action: egress-delay, target: leader, delay: 300ms, for: 20s }]
      - [{ at: 10s, every: 62s, action: egress-delay, target: leader, delay: 300ms, for: 50s }]
      - [{ at: 10s, every: 62s, action: overload, target: leader, clients: 1000, connections: 100, for: 20s }]
      - [
          { at: 10s, every: 62s, action: egress-delay, target: leader, delay: 300ms, for: 20s },
          { at: 10s, every: 62s, action: overload, target: leader, clients: 1000, connections: 100, for: 20s },
        ]
      - [{ at: 10s, every: 62s, action: slow-disk, target: leader, extra: 150ms, for: 20s }]
      - [{ at: 10s, every: 62s, action: packet-loss, target: leader, ratio: 5%, for: 20s }]
      - [{ at: 10s, every: 62s, action: egress-delay, target: follower, delay: 300ms, for: 20s }]
      - [{ at: 10s, every: 62s, action: overload, target: follower, clients: 1000, connections: 100, for: 20s }]
      - [
          { at: 10s, every: 62s, action: overload, target: m1, clients: 1000, connections: 100, for: 20s },
          { at: 15s, every: 62s, action: move-leader, target: m2 },
          { at: 22s, every: 62s, action: move-leader, target: m3 },
          { at: 29s, every: 62s, action: move-leader, target: m1 },
        ]
    client.balancer:
      - round-robin
      - pick-leader
      - leader-aware
      - { name: pick-leader-forecast, model: oracle }
      - { name: pick-leader-forecast, model: thesis-xgboost }
      - { name: pick-leader-forecast, model: thesis-ann }
      - { name: pick-leader-forecast, model: thesis-threshold-rule }
      - { name: pick-leader-forecast, model: oracle, move-on: trouble }
      - { name: pick-leader-forecast, model: thesis-xgboost, hysteresis: 2 }
      - { name: pick-leader-forecast, model: thesis-xgboost, choose: best }
  replications: 5
