# Fires: etcdDatabaseHighFragmentationRatio.
name: alert-fragmented-database
description: Two thirds of the database file are free pages, as after the deletion of many objects. Only defragmentation reclaims them.

cluster:
  prefill: { size: 500MB, keys: 50000, free: 66% }

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 5/s

stop:
  after: 15m
