# Commands that users of this release have in scripts, and what came out, in printed/ and stored/. Each still has to work.
# Those that b9bc0c0 had too are in its folder.

etcdsim run promises.yaml --junit run.xml --format json > printed/run.json
etcdsim run plain.yaml --expect 'errors = 0' --no-cache --requests --out printed/run
etcdsim run week.yaml --format csv > printed/week.csv
etcdsim run week.yaml --openmetrics - --scrape-interval 1m | gzip > printed/week.om.gz
etcdsim run reads.yaml --format csv > printed/reads.csv
etcdsim run imported.yaml --set stop.after=1s --expect 'errors = 0'
etcdsim run control-plane-start --set network.members.egress.delay=0ms --set workload.restart=true --format csv > printed/restart.csv
etcdsim lint promises.yaml week.yaml reads.yaml imported.yaml

etcdsim sweep plain.yaml --vary client.balancer=round-robin,pick-leader --replications 2 --jobs 1 --out stored/sweep --resume
etcdsim merge stored/parts --metrics put_latency_mean --format csv > printed/merged.csv
etcdsim compare promises.yaml --vary client.balancer=round-robin,pick-leader --replications 2 --jobs 1 --junit compare.xml --out printed/compare
etcdsim drill promises.yaml --failures leader-dies --replications 1 --jobs 1 --junit drill.xml --out printed/drill
etcdsim advise plain.yaml --goal latency --jobs 1 --set workload.count=10 --format json > printed/advice.json
etcdsim cache --format json

etcdsim forecast evaluate stored/models/rule.json --data stored/data-set/windows.csv --repeats 2 --format csv > printed/scores.csv

etcdsim list workloads --format json > printed/workloads.json
etcdsim list faults --format json > printed/faults.json
etcdsim list scenarios --format json > printed/scenarios.json
etcdsim list metrics --format json > printed/metrics.json
etcdsim reproduce --list --format json > printed/suites.json
etcdsim schema | gzip > printed/schema.json.gz
