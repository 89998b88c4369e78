# Suites replace every section with that of a trial in measurements/.
name: verify
description: A scenario that `etcdsim verify` has run on real etcd.
workload: { kind: idle }
stop: { after: 10s }
