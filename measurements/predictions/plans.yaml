# node scripts/random-scenarios.ts --plans --count 30 --seed 112
- name: plan-112-01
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
      action: change-members
      change: remove
      target: m2
    - at: 6s
      action: change-endpoints
      target: leader
    - at: 8s
      action: replace-member
      target: leader
    - at: 18s
      action: change-endpoints
      target: leader
  stop:
    after: 30s
- name: plan-112-02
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
      size: 10MB
      keys: 4000
      prefix: /old/
  network:
    members:
      egress:
        delay: 20ms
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
      action: add-learner
      target: n1
      promote: true
    - at: 10s
      action: move-leader
      target: follower
  stop:
    after: 21s
- name: plan-112-03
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
      action: defragment-all
      target: m5
    - at: 15s
      action: move-leader
      target: follower
    - at: 18s
      action: defragment
      target: m2
  stop:
    after: 31s
- name: plan-112-04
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
      action: replace-member
      target: m5
    - at: 12s
      action: defragment
      target: leader
  stop:
    after: 23s
- name: plan-112-05
  cluster:
    members:
      - m1
      - m2
      - m3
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
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: change-endpoints
      target: leader
    - at: 4s
      action: move-leader
      target: follower
    - at: 7s
      action: restart
      target: m3
  stop:
    after: 25s
- name: plan-112-06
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
      action: defragment-all
      target: leader
    - at: 5s
      action: add-learner
      target: n1
      promote: true
    - at: 13s
      action: stop
      target: m1
      for: 3s
  stop:
    after: 34s
- name: plan-112-07
  cluster:
    members:
      - m1
      - m2
      - m3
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
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 5s
  faults:
    - at: 2s
      action: save-snapshot
      target: m3
    - at: 3s
      action: stop
      target: m1
      for: 3s
    - at: 14s
      action: change-endpoints
      target: leader
    - at: 16s
      action: replace-member
      target: m3
    - at: 26s
      action: defragment-all
      target: m2
  stop:
    after: 39s
- name: plan-112-08
  cluster:
    members:
      - m1
      - m2
      - m3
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
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 2s
  faults:
    - at: 2s
      action: delete-keys
      target: m2
      prefix: /old/
    - at: 5s
      action: replace-member
      target: leader
    - at: 15s
      action: change-endpoints
      target: leader
    - at: 17s
      action: restart
      target: m1
    - at: 25s
      action: save-snapshot
      target: leader
  stop:
    after: 38s
- name: plan-112-09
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
      action: disarm
      target: m5
    - at: 3s
      action: delete-keys
      target: m4
      prefix: /old/
    - at: 4s
      action: defragment
      target: m1
  stop:
    after: 15s
- name: plan-112-10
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
      target: m3
    - at: 10s
      action: change-endpoints
      target: leader
    - at: 12s
      action: change-members
      change: remove
      target: m2
    - at: 16s
      action: rolling-restart
      target: m3
      pause: 2s
    - at: 28s
      action: save-snapshot
      target: m1
  stop:
    after: 41s
- name: plan-112-11
  cluster:
    members:
      - m1
      - m2
      - m3
      - m4
      - m5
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
    rate: 20/s
    operations:
      put: 1
      lget: 1
    timeout: 2s
  faults:
    - at: 2s
      action: rolling-restart
      target: m1
      pause: 2s
    - at: 26s
      action: delete-keys
      target: m5
      prefix: /old/
    - at: 27s
      action: change-members
      change: remove
      target: m3
    - at: 31s
      action: replace-member
      target: m2
    - at: 41s
      action: change-endpoints
      target: leader
  stop:
    after: 53s
- name: plan-112-12
  cluster:
    members:
      - m1
      - m2
      - m3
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
      action: move-leader
      target: follower
    - at: 5s
      action: disarm
      target: leader
    - at: 6s
      action: delete-keys
      target: m1
      prefix: /old/
    - at: 9s
      action: move-leader
      target: follower
    - at: 12s
      action: disarm
      target: m2
  stop:
    after: 25s
- name: plan-112-13
  cluster:
    members:
      - m1
      - m2
      - m3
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
    timeout: 1s
  faults:
    - at: 2s
      action: defragment
      target: m1
    - at: 5s
      action: defragment-all
      target: m2
    - at: 8s
      action: compact
      target: m3
  stop:
    after: 19s
- name: plan-112-14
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
        delay: 5ms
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
      action: compact
      target: m2
    - at: 3s
      action: change-members
      change: remove
      target: m1
    - at: 7s
      action: stop
      target: leader
      for: 3s
    - at: 18s
      action: change-members
      change: add
      target: n1
  stop:
    after: 36s
- name: plan-112-15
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
      action: stop
      target: m3
      for: 3s
    - at: 13s
      action: move-leader
      target: follower
    - at: 16s
      action: change-endpoints
      target: leader
    - at: 18s
      action: defragment
      target: m5
  stop:
    after: 31s
- name: plan-112-16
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
        delay: 10ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: change-members
      change: remove
      target: m3
    - at: 6s
      action: save-snapshot
      target: leader
  stop:
    after: 19s
- name: plan-112-17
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
    timeout: 1s
  faults:
    - at: 2s
      action: add-learner
      target: n1
      promote: false
    - at: 10s
      action: change-endpoints
      target: leader
    - at: 12s
      action: change-members
      change: add
      target: n2
  stop:
    after: 30s
- name: plan-112-18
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
    balancer: pick-leader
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
      promote: false
    - at: 10s
      action: promote-learner
      target: n1
    - at: 12s
      action: move-leader
      target: follower
    - at: 13s
      action: rolling-restart
      target: m2
      pause: 2s
  stop:
    after: 43s
- name: plan-112-19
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
    timeout: 1s
  faults:
    - at: 2s
      action: replace-member
      target: m2
    - at: 12s
      action: defragment-all
      target: m2
  stop:
    after: 25s
- name: plan-112-20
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
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: change-endpoints
      target: leader
    - at: 4s
      action: replace-member
      target: m1
  stop:
    after: 24s
- name: plan-112-21
  cluster:
    members:
      - m1
      - m2
      - m3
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
    timeout: 1s
  faults:
    - at: 2s
      action: defragment-all
      target: m2
    - at: 5s
      action: stop
      target: m2
      for: 3s
  stop:
    after: 26s
- name: plan-112-22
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
        delay: 20ms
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
      action: save-snapshot
      target: m1
    - at: 5s
      action: replace-member
      target: leader
    - at: 15s
      action: save-snapshot
      target: m3
    - at: 16s
      action: move-leader
      target: follower
  stop:
    after: 29s
- name: plan-112-23
  cluster:
    members:
      - m1
      - m2
      - m3
      - m4
      - m5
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
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 2s
  faults:
    - at: 2s
      action: delete-keys
      target: m2
      prefix: /old/
    - at: 5s
      action: change-endpoints
      target: leader
    - at: 7s
      action: defragment-all
      target: m1
    - at: 10s
      action: save-snapshot
      target: leader
    - at: 11s
      action: delete-keys
      target: m4
      prefix: /old/
  stop:
    after: 22s
- name: plan-112-24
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
      action: disarm
      target: m2
    - at: 3s
      action: defragment-all
      target: leader
  stop:
    after: 16s
- name: plan-112-25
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
      action: stop
      target: m2
      for: 3s
    - at: 21s
      action: change-members
      change: add
      target: n1
  stop:
    after: 39s
- name: plan-112-26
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
      action: rolling-restart
      target: m3
      pause: 2s
    - at: 26s
      action: move-leader
      target: follower
    - at: 27s
      action: defragment
      target: leader
    - at: 30s
      action: add-learner
      target: n1
      promote: false
    - at: 38s
      action: promote-learner
      target: n1
  stop:
    after: 50s
- name: plan-112-27
  cluster:
    members:
      - m1
      - m2
      - m3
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
      action: move-leader
      target: follower
    - at: 3s
      action: compact
      target: m1
    - at: 4s
      action: replace-member
      target: m2
    - at: 14s
      action: defragment-all
      target: m1
    - at: 17s
      action: stop
      target: m3
      for: 3s
  stop:
    after: 38s
- name: plan-112-28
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
      action: defragment
      target: leader
    - at: 5s
      action: add-learner
      target: n1
      promote: true
    - at: 13s
      action: compact
      target: n1
    - at: 14s
      action: rolling-restart
      target: m3
      pause: 2s
  stop:
    after: 44s
- name: plan-112-29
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
        delay: 10ms
  client:
    balancer: round-robin
  workload:
    kind: open-loop
    rate: 40/s
    operations:
      put: 1
      lget: 1
    timeout: 1s
  faults:
    - at: 2s
      action: compact
      target: m3
    - at: 5s
      action: stop
      target: m4
      for: 3s
  stop:
    after: 26s
- name: plan-112-30
  cluster:
    members:
      - m1
      - m2
      - m3
      - m4
      - m5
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
    timeout: 1s
  faults:
    - at: 2s
      action: stop
      target: m4
      for: 3s
    - at: 13s
      action: change-members
      change: remove
      target: m4
    - at: 17s
      action: replace-member
      target: m3
    - at: 27s
      action: move-leader
      target: follower
  stop:
    after: 38s
