# Rules for Prometheus that warn of trouble with etcd.
#
# Names, expressions and durations are those that etcd publishes, for jobs whose names contain `etcd` and a scrape interval of up to
# 30 s. Source: etcd-io/etcd, contrib/mixin/alerts/alerts.libsonnet (commit c34dc7e, Apache License 2.0). The texts are our own.
#
# README.md says what each alert means, and which scenario causes it.
groups:
  - name: etcd
    rules:
      - alert: etcdMembersDown
        expr: |
          max without (endpoint) (
            sum without (instance) (up{job=~".*etcd.*"} == bool 0)
          or
            count without (To) (
              sum without (instance) (rate(etcd_network_peer_sent_failures_total{job=~".*etcd.*"}[120s])) > 0.01
            )
          ) > 0
        for: 20m
        labels: { severity: warning }
        annotations: { summary: "{{ $value }} members of etcd are down." }

      - alert: etcdInsufficientMembers
        expr: |
          sum(up{job=~".*etcd.*"} == bool 1) without (instance)
            < ((count(up{job=~".*etcd.*"}) without (instance) + 1) / 2)
        for: 3m
        labels: { severity: critical }
        annotations: { summary: "Only {{ $value }} members of etcd are up, which is no majority." }

      - alert: etcdNoLeader
        expr: etcd_server_has_leader{job=~".*etcd.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} knows no leader." }

      - alert: etcdHighNumberOfLeaderChanges
        expr: |
          increase((
            max without (instance) (etcd_server_leader_changes_seen_total{job=~".*etcd.*"})
          or
            0 * absent(etcd_server_leader_changes_seen_total{job=~".*etcd.*"})
          )[15m:1m]) >= 4
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "The leader changed {{ $value }} times in 15 minutes." }

      - alert: etcdHighNumberOfFailedGRPCRequests
        expr: |
          100 * sum(rate(grpc_server_handled_total{job=~".*etcd.*", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m])) without (grpc_type, grpc_code)
            / sum(rate(grpc_server_handled_total{job=~".*etcd.*"}[5m])) without (grpc_type, grpc_code)
            > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          { summary: "{{ $value }} % of the {{ $labels.grpc_method }} requests to {{ $labels.instance }} fail." }

      - alert: etcdHighNumberOfFailedGRPCRequests
        expr: |
          100 * sum(rate(grpc_server_handled_total{job=~".*etcd.*", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m])) without (grpc_type, grpc_code)
            / sum(rate(grpc_server_handled_total{job=~".*etcd.*"}[5m])) without (grpc_type, grpc_code)
            > 5
        for: 5m
        labels: { severity: critical }
        annotations:
          { summary: "{{ $value }} % of the {{ $labels.grpc_method }} requests to {{ $labels.instance }} fail." }

      - alert: etcdGRPCRequestsSlow
        expr: |
          histogram_quantile(0.99, sum(rate(grpc_server_handling_seconds_bucket{job=~".*etcd.*", grpc_method!="Defragment", grpc_type="unary"}[5m])) without (grpc_type))
            > 0.15
        for: 10m
        labels: { severity: critical }
        annotations:
          {
            summary: "One in a hundred {{ $labels.grpc_method }} requests to {{ $labels.instance }} takes over {{ $value }} s.",
          }

      # Fires at an RTT of about 50 ms: half of etcd's probes take two round trips, and one bucket spans 0.1 to 0.2 s.
      - alert: etcdMemberCommunicationSlow
        expr: |
          histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*etcd.*"}[5m]))
            > 0.15
        for: 10m
        labels: { severity: warning }
        annotations:
          { summary: "{{ $labels.instance }} waits {{ $value }} s for responses from member {{ $labels.To }}." }

      - alert: etcdHighNumberOfFailedProposals
        expr: rate(etcd_server_proposals_failed_total{job=~".*etcd.*"}[15m]) > 5
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "{{ $value }} writes per second fail on {{ $labels.instance }}." }

      - alert: etcdHighFsyncDurations
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "One in a hundred fsyncs of {{ $labels.instance }} takes over {{ $value }} s." }

      - alert: etcdHighFsyncDurations
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 1
        for: 10m
        labels: { severity: critical }
        annotations: { summary: "One in a hundred fsyncs of {{ $labels.instance }} takes over {{ $value }} s." }

      - alert: etcdHighCommitDurations
        expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*etcd.*"}[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          { summary: "One in a hundred database commits of {{ $labels.instance }} takes over {{ $value }} s." }

      - alert: etcdDatabaseQuotaLowSpace
        expr: |
          100 * last_over_time(etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"}[5m])
            / last_over_time(etcd_server_quota_backend_bytes{job=~".*etcd.*"}[5m]) > 95
        for: 10m
        labels: { severity: critical }
        annotations: { summary: "The database of {{ $labels.instance }} fills {{ $value }} % of its quota." }

      - alert: etcdExcessiveDatabaseGrowth
        expr: |
          predict_linear(etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"}[4h], 4 * 60 * 60)
            > etcd_server_quota_backend_bytes{job=~".*etcd.*"}
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "The database of {{ $labels.instance }} will fill its quota within four hours." }

      - alert: etcdDatabaseHighFragmentationRatio
        expr: |
          last_over_time(etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*etcd.*"}[5m])
            / last_over_time(etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"}[5m]) < 0.5
          and etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*etcd.*"} > 104857600
        for: 10m
        labels: { severity: warning }
        annotations:
          { summary: "More than half of the database file of {{ $labels.instance }} is free. Defragment it." }
