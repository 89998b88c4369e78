name: links
network: { zones: { rtt: 2ms, spread: [a, b, c] } }
workload: { kind: sequential, operations: put, count: 10 }
faults:
  - { at: 1s, action: packet-loss, target: m2, peer: m2 }
  - { at: 1s, action: packet-loss, target: m2, peer: b }
  - { at: 1s, action: egress-delay, target: m1, peer: d, delay: 5ms }
  - { at: 1s, action: egress-delay, target: m1, direction: in, delay: 5ms }
  - { at: 1s, action: egress-delay, target: a, delay: 5ms }
