# node scripts/random-scenarios.ts --disks --count 20 --seed 174
# Predict and measure them with --driver.

- name: disk-174-01
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client:
    keepalive-time: 10s
    keepalive-timeout: 3s
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      lease:
        operation: lease
        ttl: 5s
        count: 6
        rate: 3/s
        arrivals: even
        connections: 3
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: slow-disk
      extra: 20ms
      target: follower
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-02
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 2.5ms
  client:
    keepalive-time: 10s
    keepalive-timeout: 3s
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      lease:
        operation: lease
        ttl: 15s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 12
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: slow-disk
      extra: 50ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-03
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 3s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 12
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 100ms
      target: follower
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-04
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 10s
        count: 6
        rate: 3/s
        arrivals: even
        connections: 6
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 200ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-05
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 3s
        count: 24
        rate: 12/s
        arrivals: even
        connections: 24
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: failing-disk
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-06
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      lease:
        operation: lease
        ttl: 5s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 3
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: slow-disk
      extra: 400ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-07
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      lease:
        operation: lease
        ttl: 3s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 12
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 700ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-08
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 15s
        count: 24
        rate: 12/s
        arrivals: even
        connections: 24
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 1500ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-09
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 10s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 12
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 3s
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-10
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      lease:
        operation: lease
        ttl: 15s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 3
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: failing-disk
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-11
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      lease:
        operation: lease
        ttl: 5s
        count: 24
        rate: 12/s
        arrivals: even
        connections: 24
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: slow-disk
      extra: 20ms
      target: follower
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-12
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 3s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 3
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: slow-disk
      extra: 50ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-13
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 2s
      lease:
        operation: lease
        ttl: 10s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 12
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 100ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-14
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 15s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 3
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: slow-disk
      extra: 200ms
      target: follower
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-15
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      lease:
        operation: lease
        ttl: 10s
        count: 6
        rate: 3/s
        arrivals: even
        connections: 6
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: failing-disk
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-16
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client:
    keepalive-time: 10s
    keepalive-timeout: 3s
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      lease:
        operation: lease
        ttl: 15s
        count: 12
        rate: 6/s
        arrivals: even
        connections: 12
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: slow-disk
      extra: 400ms
      target: follower
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-17
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client:
    keepalive-time: 30s
    keepalive-timeout: 10s
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 10s
      lease:
        operation: lease
        ttl: 5s
        count: 6
        rate: 3/s
        arrivals: even
        connections: 6
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 700ms
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-18
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 3s
        count: 24
        rate: 12/s
        arrivals: even
        connections: 24
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 1500ms
      target: follower
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-19
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 10ms
  client:
    keepalive-time: 10s
    keepalive-timeout: 3s
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 5s
        count: 24
        rate: 12/s
        arrivals: even
        connections: 3
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: slow-disk
      extra: 3s
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
- name: disk-174-20
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
  client: {}
  workload:
    kind: mixed
    streams:
      put:
        operation: put
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      get:
        operation: get
        prefix: /k/
        keys: 10
        rate: 5/s
        timeout: 5s
      lease:
        operation: lease
        ttl: 10s
        count: 6
        rate: 3/s
        arrivals: even
        connections: 6
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: failing-disk
      target: leader
      for: 18s
  stop:
    after: 30s
    when-done: false
