# Prometheus rules for leader-proxy. They assume that the job which scrapes the proxies is named leader-proxy.
groups:
  - name: leader-proxy
    rules:
      - alert: LeaderProxyDown
        expr: up{job="leader-proxy"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The proxy at {{ $labels.instance }} does not respond, so its API server may have no etcd.

      # With a single endpoint, the proxy does not ask who leads.
      - alert: LeaderProxyHasNoLeader
        expr: sum by (instance) (leader_proxy_member_is_leader) == 0 and count by (instance) (leader_proxy_member_is_leader) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The proxy at {{ $labels.instance }} gets no Status, or reaches no leader.

      - alert: LeaderProxyAvoidsMember
        expr: sum by (instance, member) (leader_proxy_member_condition{condition=~"fit|learner"}) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The proxy at {{ $labels.instance }} avoids {{ $labels.member }}.

      - alert: LeaderProxyStuckConnection
        expr: increase(leader_proxy_member_stuck_connections_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The proxy at {{ $labels.instance }} has closed a stuck connection to {{ $labels.member }}.
