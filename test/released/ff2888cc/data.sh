# What a user of this release made and kept, in stored/. Later versions read it.

etcdsim sweep plain.yaml --vary client.balancer=round-robin,pick-leader --replications 2 --jobs 1 --out stored/sweep
timeout --signal INT 20 etcdsim sweep week.yaml --set workload.rate=2000/s --replications 200 --jobs 1 --out stored/interrupted
timeout --signal INT 20 etcdsim sweep promises.yaml --set workload.rate=2000/s --set workload.count=10000 --replications 200 --jobs 1 --out stored/own-plug-ins
etcdsim sweep plain.yaml --vary client.balancer=round-robin,pick-leader --replications 2 --jobs 1 --shard 1/2 --out stored/parts/1
etcdsim sweep plain.yaml --vary client.balancer=round-robin,pick-leader --replications 2 --jobs 1 --shard 2/2 --out stored/parts/2
etcdsim check --mutant transfer-survives-step-down --seed 5 --out stored/counterexamples
etcdsim check --invariant quiet-invariant.js --seed 5 --out stored/counterexamples
etcdsim forecast dataset --setting recorded --episodes 8 --seed 2 --jobs 1 --out stored/data-set
etcdsim forecast train --model threshold-rule --data stored/data-set/windows.csv --out stored/models/rule.json --unseen 0.4
