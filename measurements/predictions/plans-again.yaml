# node scripts/random-scenarios.ts --plans --count 10 --seed 113
- name: plan-113-01
  cluster:
    members:
      - m1
      - m2
      - m3
      - name: n1
        spare: true
    leader: m1
    prefill:
      size: 10MB
      keys: 4000
      prefix: /old/
  network:
    members:
      egress:
        delay: 10ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: change-members
      change: add
      target: n1
    - at: 10s
      action: replace-member
      target: m1
  stop:
    after: 30s
- name: plan-113-02
  cluster:
    members:
      - m1
      - m2
      - m3
      - name: n1
        spare: true
      - name: n2
        spare: true
    leader: m1
    prefill:
      size: 10MB
      keys: 4000
      prefix: /old/
  network:
    members:
      egress:
        delay: 5ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 2s
  faults:
    - at: 2s
      action: add-learner
      target: n1
      promote: true
    - at: 10s
      action: defragment-all
      target: m2
    - at: 13s
      action: add-learner
      target: n2
      promote: true
    - at: 21s
      action: delete-keys
      target: n2
      prefix: /old/
    - at: 22s
      action: stop
      target: m2
      for: 3s
  stop:
    after: 43s
- name: plan-113-03
  cluster:
    members:
      - m1
      - m2
      - m3
      - name: n1
        spare: true
    leader: m1
    prefill:
      size: 2MB
      keys: 1000
      prefix: /old/
  network:
    members:
      egress:
        delay: 20ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: add-learner
      target: n1
      promote: false
    - at: 10s
      action: promote-learner
      target: n1
    - at: 12s
      action: stop
      target: n1
      for: 3s
  stop:
    after: 33s
- name: plan-113-04
  cluster:
    members:
      - m1
      - m2
      - m3
    leader: m1
    prefill:
      size: 10MB
      keys: 4000
      prefix: /old/
  network:
    members:
      egress:
        delay: 2.5ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 2s
  faults:
    - at: 2s
      action: replace-member
      target: m3
    - at: 12s
      action: compact
      target: leader
  stop:
    after: 25s
- name: plan-113-05
  cluster:
    members:
      - m1
      - m2
      - m3
      - m4
      - m5
    leader: m1
    prefill:
      size: 2MB
      keys: 1000
      prefix: /old/
  network:
    members:
      egress:
        delay: 2.5ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 5s
  faults:
    - at: 2s
      action: change-endpoints
      target: leader
    - at: 4s
      action: delete-keys
      target: leader
      prefix: /old/
    - at: 7s
      action: save-snapshot
      target: m5
    - at: 8s
      action: defragment
      target: m2
    - at: 9s
      action: restart
      target: m4
  stop:
    after: 27s
- name: plan-113-06
  cluster:
    members:
      - m1
      - m2
      - m3
      - m4
      - m5
      - name: n1
        spare: true
      - name: n2
        spare: true
    leader: m1
    prefill:
      size: 2MB
      keys: 1000
      prefix: /old/
  network:
    members:
      egress:
        delay: 10ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 2s
  faults:
    - at: 2s
      action: defragment-all
      target: leader
    - at: 5s
      action: stop
      target: m3
      for: 3s
    - at: 16s
      action: compact
      target: m4
    - at: 17s
      action: add-learner
      target: n1
      promote: false
    - at: 25s
      action: change-members
      change: add
      target: n2
  stop:
    after: 43s
- name: plan-113-07
  cluster:
    members:
      - m1
      - m2
      - m3
      - name: n1
        spare: true
    leader: m1
    prefill:
      size: 2MB
      keys: 1000
      prefix: /old/
  network:
    members:
      egress:
        delay: 5ms
  client:
    balancer: pick-leader
  workload:
    kind: open-loop
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: save-snapshot
      target: leader
    - at: 3s
      action: stop
      target: m1
      for: 3s
    - at: 14s
      action: move-leader
      target: follower
    - at: 15s
      action: compact
      target: m1
    - at: 16s
      action: add-learner
      target: n1
      promote: true
  stop:
    after: 34s
- name: plan-113-08
  cluster:
    members:
      - m1
      - m2
      - m3
      - name: n1
        spare: true
    leader: m1
    prefill:
      size: 2MB
      keys: 1000
      prefix: /old/
  network:
    members:
      egress:
        delay: 10ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 5s
  faults:
    - at: 2s
      action: delete-keys
      target: m2
      prefix: /old/
    - at: 5s
      action: add-learner
      target: n1
      promote: true
  stop:
    after: 23s
- name: plan-113-09
  cluster:
    members:
      - m1
      - m2
      - m3
      - m4
      - m5
    leader: m1
    prefill:
      size: 2MB
      keys: 1000
      prefix: /old/
  network:
    members:
      egress:
        delay: 5ms
  client:
    balancer: pick-leader
  workload:
    kind: open-loop
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: disarm
      target: m2
    - at: 5s
      action: restart
      target: m1
  stop:
    after: 23s
- name: plan-113-10
  cluster:
    members:
      - m1
      - m2
      - m3
      - m4
      - m5
      - name: n1
        spare: true
    leader: m1
    prefill:
      size: 2MB
      keys: 1000
      prefix: /old/
  network:
    members:
      egress:
        delay: 5ms
  client:
    balancer: pick-leader
  workload:
    kind: open-loop
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 5s
  faults:
    - at: 2s
      action: restart
      target: leader
    - at: 10s
      action: save-snapshot
      target: m4
    - at: 13s
      action: rolling-restart
      target: m4
      pause: 2s
    - at: 37s
      action: change-members
      change: add
      target: n1
    - at: 45s
      action: move-leader
      target: follower
  stop:
    after: 58s
