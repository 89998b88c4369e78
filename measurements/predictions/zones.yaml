# Jitter and loss between zones. The client shares zone a with the leader m1, and sends to all members in turn.

- name: zones-jitter
  cluster: { members: 3, leader: m1 }
  network: { zones: { spread: [a, b, c], rtt: 40ms, jitter: 15ms } }
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 20/s }
  stop: { after: 40s }

- name: zones-jitter-and-loss
  cluster: { members: 3, leader: m1 }
  network: { zones: { spread: [a, b, c], rtt: { a: { b: 10ms, c: 60ms }, b: { c: 60ms } }, jitter: { a: { c: 20ms } }, loss: { a: { b: 2% } } } }
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 20/s }
  stop: { after: 40s }
