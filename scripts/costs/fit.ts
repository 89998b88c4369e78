/*
 * node scripts/costs/fit.ts: fits the costs of bytes, watch events and renewals to the calibration rows of
 * measurements/costs/table.csv, and prints each beside its present default.
 *
 * A row's simulated CPU time is almost linear in the costs, so one simulation per cost gives the slopes. The fit minimises the
 * squared logarithms of the errors. Rows whose five trials vary more get less weight.
 */

import { readFileSync } from 'node:fs';
import { sum } from 'd3-array';
import { CPU_COSTS } from '../../src/scenario/cluster.ts';
import { InvalidScenario, parseScenario } from '../../src/scenario/index.ts';
import { cpuPerOperation, type Work } from '../../src/tools/reproduce/cost-trials.ts';
import { measurements, RAW_MEASUREMENTS } from '../../src/tools/reproduce/measurements.ts';

type Cost = keyof typeof CPU_COSTS;

/** A row of the table. The three numbers are the median and the range of its trials, in small reads. */
interface MeasuredCost extends Work, Readonly<Record<'smallReads' | 'lowest' | 'highest', number>> {
  readonly role: string;
  readonly member: 'leader' | 'follower';
}

/** Each list of costs gets one factor. CPU time cannot tell `byte` from `send-byte`, so these two are fitted together. */
const FITTED: readonly (readonly [Cost, ...Cost[]])[] = [
  ['byteUs', 'sendByteUs'],
  ['keyUs'],
  ['receiveByteUs'],
  ['tlsByteUs'],
  ['tlsMessageUs'],
  ['watchEventUs'],
  ['previousValueUs'],
  ['historyUs'],
  ['historyByteUs'],
  ['renewalUs'],
  ['forwardRenewalUs'],
  ['serveRenewalUs'],
];
const STEP = 0.5;
/** No row counts as more precise than this share. */
const MIN_SPREAD = 0.2;

const SCENARIO = readFileSync(new URL('../../scenarios/reproduce/costs.yaml', import.meta.url), 'utf8');
const rows = measurements<MeasuredCost>('costs/table', RAW_MEASUREMENTS).filter(({ role }) => role === 'calibration');

/** Each row's simulated value in small reads, with the named costs raised by `STEP`. The first row is the small read. */
function simulated(raised: readonly Cost[]): number[] {
  const cpuUs = rows.map((row) => {
    const set = [{ path: 'cluster.tls', value: row.tls === 'on' ? '{ clients: "1.3" }' : 'off' }];
    const parsed = parseScenario(SCENARIO, 'costs.yaml', { set });
    if (!parsed.ok) throw new InvalidScenario(parsed.errors);
    const { scenario } = parsed;
    const members = scenario.cluster.members.map((member) => {
      const changes = raised.map((cost) => [cost, (1 + STEP) * member.cpu[cost]]);
      return { ...member, cpu: { ...member.cpu, ...Object.fromEntries(changes) } };
    });
    return cpuPerOperation({ ...scenario, cluster: { ...scenario.cluster, members } }, row)[row.member]!;
  });
  return cpuUs.map((us) => us / cpuUs[0]!);
}

// For each row: its simulated value, and the part of that value which each cost makes up.
const values = simulated([]);
const raisedValues = FITTED.map(simulated);
const linear = rows.map((row, i) => ({
  row,
  value: values[i]!,
  parts: raisedValues.map((each) => (each[i]! - values[i]!) / STEP),
}));

// Reads and writes count only if they are large. Fitting to the others would hide errors in the costs of small requests.
const fitted = linear.filter(({ row, value, parts }) => {
  if (['watch', 'resume', 'renew', 'renew-once'].includes(row.operation)) return true;
  const onlyConfirmsReads = ['get', 'list'].includes(row.operation) && row.member !== row.to;
  return sum(parts) > value / 2 && !onlyConfirmsReads;
});

function lossOf(factors: readonly number[]): number {
  return sum(fitted, ({ row, value, parts }) => {
    const predicted = Math.max(value + sum(parts, (part, j) => part * (factors[j]! - 1)), Number.MIN_VALUE);
    return (Math.log(predicted / row.smallReads) / Math.max(Math.log(row.highest / row.lowest), MIN_SPREAD)) ** 2;
  });
}

// Coordinate descent, with shrinking steps.
let factors = FITTED.map(() => 1);
for (let step = 0.3; step > 0.001; step *= 0.95) {
  for (const j of FITTED.keys()) {
    for (const change of [1 + step, 1 / (1 + step)]) {
      const tried = factors.with(j, change * factors[j]!);
      if (lossOf(tried) < lossOf(factors)) factors = tried;
    }
  }
}

console.log(`${fitted.length} rows; µs at speed 1`);
for (const [j, costs] of FITTED.entries()) {
  const present = CPU_COSTS[costs[0]];
  console.log(`${costs.join(', ')}: ${(present * factors[j]!).toPrecision(2)} (now ${present.toPrecision(2)})`);
}
