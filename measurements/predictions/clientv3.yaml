- name: random-2712-01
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
      action: partition
      target: leader
      for: 20s
      from: peers
      direction: out
    - at: 7s
      action: pause
      target: leader
      for: 10s
  stop:
    after: 43s
    when-done: false
- name: random-2712-02
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 20ms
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
        count: 6
        rate: 3/s
        arrivals: even
        connections: 3
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: crash
      target: follower
      for: 2s
  stop:
    after: 25s
    when-done: false
- name: random-2712-03
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 2.5ms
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
        connections: 12
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: restart
      target: leader
    - at: 7s
      action: crash
      target: follower
      for: 10s
  stop:
    after: 37s
    when-done: false
- name: random-2712-04
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 2.5ms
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
      action: power-off
      target: follower
      for: 5s
    - at: 11s
      action: crash
      target: follower
      for: 20s
  stop:
    after: 51s
    when-done: false
- name: random-2712-05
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
        count: 6
        rate: 3/s
        arrivals: even
        connections: 3
        to: m2
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: pause
      target: leader
      for: 10s
    - at: 7s
      action: pause
      target: follower
      for: 5s
  stop:
    after: 33s
    when-done: false
- name: random-2712-06
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 40ms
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
        count: 6
        rate: 3/s
        arrivals: even
        connections: 6
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: true
  faults:
    - at: 3s
      action: cut-link
      target: leader
      for: 20s
      direction: out
    - at: 4s
      action: power-off
      target: follower
      for: 2s
  stop:
    after: 43s
    when-done: false
- name: random-2712-07
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 2.5ms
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
        require-leader: true
  faults:
    - at: 3s
      action: stop
      target: follower
      for: 10s
    - at: 4s
      action: power-off
      target: follower
      for: 10s
  stop:
    after: 34s
    when-done: false
- name: random-2712-08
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
        require-leader: false
  faults:
    - at: 3s
      action: pause
      target: follower
      for: 5s
  stop:
    after: 28s
    when-done: false
- name: random-2712-09
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 20ms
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
        ttl: 10s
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
        require-leader: true
  faults:
    - at: 3s
      action: cut-link
      target: follower
      for: 5s
      direction: both
  stop:
    after: 28s
    when-done: false
- name: random-2712-10
  cluster:
    members: 5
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
      action: restart
      target: follower
    - at: 11s
      action: stop
      target: follower
      for: 10s
  stop:
    after: 41s
    when-done: false
- name: random-2712-11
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
        ttl: 3s
        count: 6
        rate: 3/s
        arrivals: even
        connections: 3
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: pause
      target: follower
      for: 10s
    - at: 11s
      action: cut-link
      target: leader
      for: 10s
      direction: both
  stop:
    after: 41s
    when-done: false
- name: random-2712-12
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 20ms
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
      action: cut-link
      target: leader
      for: 20s
      direction: out
    - at: 7s
      action: pause
      target: follower
      for: 5s
  stop:
    after: 43s
    when-done: false
- name: random-2712-13
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 5ms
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
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: cut-link
      target: follower
      for: 20s
      direction: out
    - at: 7s
      action: cut-link
      target: follower
      for: 20s
      direction: both
  stop:
    after: 47s
    when-done: false
- name: random-2712-14
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 40ms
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
        ttl: 15s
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
      action: pause
      target: follower
      for: 20s
    - at: 7s
      action: stop
      target: follower
      for: 2s
  stop:
    after: 43s
    when-done: false
- name: random-2712-15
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
        require-leader: false
  faults:
    - at: 3s
      action: crash
      target: follower
      for: 2s
    - at: 7s
      action: stop
      target: follower
      for: 5s
  stop:
    after: 32s
    when-done: false
- name: random-2712-16
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 20ms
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
        require-leader: true
  faults:
    - at: 3s
      action: cut-link
      target: leader
      for: 5s
      direction: both
  stop:
    after: 28s
    when-done: false
- name: random-2712-17
  cluster:
    members: 5
    leader: m1
  network:
    members:
      egress:
        delay: 2.5ms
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
        connections: 3
      watch:
        operation: watch
        prefix: /k/
        callers: 9
        connections: 9
        require-leader: false
  faults:
    - at: 3s
      action: crash
      target: follower
      for: 2s
  stop:
    after: 25s
    when-done: false
- name: random-2712-18
  cluster:
    members: 3
    leader: m1
  network:
    members:
      egress:
        delay: 40ms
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
        ttl: 10s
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
      action: power-off
      target: follower
      for: 10s
  stop:
    after: 33s
    when-done: false
- name: random-2712-19
  cluster:
    members: 3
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
        require-leader: true
  faults:
    - at: 3s
      action: power-off
      target: leader
      for: 2s
    - at: 7s
      action: cut-link
      target: leader
      for: 20s
      direction: both
  stop:
    after: 47s
    when-done: false
- name: random-2712-20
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
        ttl: 15s
        count: 6
        rate: 3/s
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
      action: crash
      target: leader
      for: 2s
  stop:
    after: 25s
    when-done: false
