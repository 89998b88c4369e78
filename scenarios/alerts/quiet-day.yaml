# Fires nothing.
name: quiet-day
description: A small, healthy cluster, for a whole day.

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 1/s
  compaction-interval: 5m

stop:
  after: 24h
