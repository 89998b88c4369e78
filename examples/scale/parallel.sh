#!/bin/bash
# A sweep in 20 shards on several machines, with GNU parallel:
#
#   ./parallel.sh thesis-init-time --replications 100
#
# List the machines in machines.txt, one per line, after the number of shards that each can run at a time: 8/server1. They need etcdsim
# and this folder, for example on a network drive. Without the file, everything runs here.
#
# After a failure, run the same command again. It only does what is missing.

of=20
machines=machines.txt
[ -e "$machines" ] || machines=/dev/null

parallel --will-cite --sshloginfile "$machines" --workdir "$PWD" --retries 3 --quote \
  etcdsim sweep "$@" --shard "{}/$of" --jobs 1 --out "parts/part-{}" --resume ::: $(seq "$of") >/dev/null

etcdsim merge parts --out results
