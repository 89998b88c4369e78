# Commands that users of this release have in scripts, and what came out, in printed/ and stored/. Each still has to work.

etcdsim run first.yaml --format json > printed/run.json
etcdsim run first.yaml --metrics 'put_latency,errors' --format csv > printed/run.csv
etcdsim run first.yaml --seed 7 --balancer ./sticky-balancer.js --set workload.count=10 --out printed/run
etcdsim run first.yaml --set workload.count=2 --openmetrics first.om --scrape-interval 100ms --start-time 2026-03-01T08:00:00Z --tla first.ndjson --report first.html
etcdsim run first.yaml --workload burst-workload.js --fault flapping-fault.js --invariant applied-order-invariant.js
etcdsim run first.yaml --seed 3 --set seed=4 --balancer random --set client.balancer=nearest --set workload.count=2
etcdsim sweep first.yaml --balancer random --vary client.balancer=nearest,random --set workload.count=2 --jobs 1
etcdsim run first.yaml --set workload.count=2 --openmetrics - | gzip > printed/first.om.gz
etcdsim run kubernetes-restart --set cluster.prefill.size=20MB --set cluster.prefill.keys=1000 --set stop.after=1s
etcdsim run burst.yaml --format csv > printed/burst.csv
etcdsim run streams.yaml --format csv > printed/streams.csv
etcdsim run maintenance.yaml --invariant applied-order-invariant.js --format csv > printed/maintenance.csv
etcdsim run cluster.yaml --format csv > printed/cluster.csv
etcdsim run benchmark.yaml --format csv > printed/benchmark.csv
etcdsim run replay.yaml --format csv > printed/replay.csv
etcdsim run stored/imported.yaml --set stop.after=2s --format csv > printed/imported.csv
etcdsim lint first.yaml streams.yaml maintenance.yaml cluster.yaml benchmark.yaml steady.yaml burst.yaml stored/imported.yaml
etcdsim lint --run-plug-ins burst.yaml

etcdsim sweep first.yaml --vary network.members.egress.delay=0ms,15ms --replications 2 --jobs 1 --out stored/sweep
etcdsim sweep steady.yaml --jobs 1 --metrics 'put_latency_mean' --format csv > printed/steady.csv
etcdsim sweep first.yaml --vary network.members.egress.delay=0ms..20ms --samples 3 --where 'network.members.egress.delay < 10ms' --jobs 1 --metrics errors --format json > printed/samples.json
etcdsim sweep first.yaml --vary client.balancer=round-robin,./sticky-balancer.js --until 'put_latency: 20%' --replications 20 --jobs 1 --metrics errors --format csv > printed/until.csv
etcdsim merge stored/parts --metrics put_latency_mean --format csv > printed/merged.csv
etcdsim compare first.yaml --vary client.balancer=round-robin,pick-leader --replications 3 --jobs 1 --metrics put_latency_mean,errors --out printed/compare
etcdsim drill first.yaml --failures leader-dies --replications 1 --jobs 1 --out printed/drill
etcdsim advise first.yaml --goal latency --jobs 1 --set workload.count=10 --format json > printed/advice.json
etcdsim import metrics --for 1m --anonymous --no-run --name ours --out ours.yaml

etcdsim check --runs 2 --seed 3 --invariant applied-order-invariant.js --format json > printed/check.json
etcdsim check --balancer ./sticky-balancer.js --runs 1 --format json > printed/contract.json
etcdsim atlas --members 2 --replications 1 --format csv > printed/atlas.csv
etcdsim reproduce paused --jobs 1 --format json > printed/reproduce.json
etcdsim reproduce --list --format json > printed/suites.json
etcdsim playground --out page.html

etcdsim forecast train --model threshold-rule --data stored/data-set/windows.csv --out rule.json --unseen 0.4
etcdsim forecast evaluate stored/models/neighbour.json stored/models/rule.json --data stored/data-set/windows.csv --repeats 2 --format csv > printed/scores.csv

etcdsim list balancers --format json > printed/balancers.json
etcdsim list workloads --format json > printed/workloads.json
etcdsim list faults --format json > printed/faults.json
etcdsim list scenarios --format json > printed/scenarios.json
etcdsim list mutants --format json > printed/mutants.json
etcdsim list metrics --format json > printed/metrics.json
etcdsim schema | gzip > printed/schema.json.gz
