// A check for our build: does a balancer of our own keep the p99 below 100 ms?
import {
  balancer,
  type MetricValue,
  parseScenario,
  type RunOptions,
  runScenario,
  runSweep,
  type SweepOptions,
} from 'etcdsim';

const last = balancer({
  name: 'last',
  summary: 'the last ready member',
  options: { skip: { type: 'whole-number', default: 0, help: 'how many to leave out' } },
  newPicker: (ready, env) => ({
    pick: () => ({ kind: 'complete', subconnection: ready.at(-1 - env.options.skip) ?? ready[0] }),
  }),
});

const text = 'name: mine\nworkload: { kind: sequential, operations: put, count: 10 }\nexpect: [errors = 0]\n';
const scenario = parseScenario(text, { plugIns: [last], set: { 'client.balancer': 'last' } });
const running: RunOptions = { cache: false };
const { metrics } = runScenario(scenario, running).result;
const p99: MetricValue | undefined = metrics['put_latency_p99'];
console.log(p99?.unit, p99 !== undefined && p99.value < 100, metrics['errors'], scenario.settings.expect);

const sweeping: SweepOptions = { vary: { 'cluster.tls': ['off', '"1.3"'] }, replications: 1, jobs: 1, cache: false };
const { cells } = await runSweep(text, sweeping);
console.log(cells.map(({ metrics }) => metrics['operations']?.value));
