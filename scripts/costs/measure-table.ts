/*
 * node scripts/costs/measure-table.ts ETCD [REPETITIONS]: measures what each kind of work costs real members, and writes
 * measurements/costs/table.csv. Run it on an idle Linux machine that has Go. A repetition takes about three minutes.
 *
 * Each trial is added to trials.csv as soon as it ends, so an interrupted measurement resumes. Delete that file to start again.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import { median } from 'd3-array';
import { type Trial, trialsWith } from './cpu-trial.ts';
import { isHeldOut, KINDS_OF_WORK, SMALL_READ, type Work } from './kinds-of-work.ts';

const FOLDER = join(import.meta.dirname, '../../measurements/costs');
const TRIALS = join(FOLDER, 'trials.csv');
const MEMBERS = ['leader', 'follower', 'other'] as const;
type Member = (typeof MEMBERS)[number];

/** One trial. The columns that are named after the members have their CPU time in µs. */
interface Measured extends Work, Record<Member, number> {
  readonly repetition: number;
  readonly etcd: string;
  readonly seconds: number;
  readonly count: number;
}

const IDLE: Work = { ...SMALL_READ, operation: 'idle', valueBytes: 0, keys: 0, callers: 0, connections: 0 };
/** The small read is measured again after this many other trials, since a machine's speed drifts. */
const TRIALS_PER_SMALL_READ = 15;
const REPETITION = [IDLE, ...KINDS_OF_WORK.slice(1)].flatMap((work, index) =>
  index % TRIALS_PER_SMALL_READ === 0 ? [SMALL_READ, work] : [work],
);

function trialOf(work: Work): Trial {
  const { operation, keys, valueBytes, writesPerSec } = work;
  const tls = work.tls === 'on';
  if (work === IDLE) return { lengthMs: 3000, streams: [] };
  const stream = { ...work, previousValues: work.previousValues === 'yes' };
  // Events and lasting renewals come at fixed intervals, so their trials last whole seconds.
  if (operation === 'renew') return { tls, lengthMs: 2000, streams: [stream] };
  if (operation !== 'watch') return { tls, lengthMs: 700, streams: [stream] };
  const writes = { operation: 'put', to: 'leader', keys, valueBytes, ratePerSec: writesPerSec };
  return { tls, lengthMs: 1000, streams: [stream, writes] };
}

function measure(etcd: string, repetitions: number): Measured[] {
  const trials: Measured[] = existsSync(TRIALS) ? parse(readFileSync(TRIALS), { columns: true, cast: true }) : [];
  const runTrial = trialsWith(etcd);
  const total = repetitions * REPETITION.length;
  while (trials.length < total) {
    const work = REPETITION[trials.length % REPETITION.length]!;
    console.error(`${trials.length + 1} of ${total}: ${Object.values(work).join(' ')}`);
    const { version, seconds, cpuUs, streams } = runTrial(trialOf(work));
    if (streams?.some(({ failures }) => failures > 0)) throw new Error('a call has failed: is the machine idle?');
    trials.push({
      ...work,
      repetition: Math.floor(trials.length / REPETITION.length) + 1,
      etcd: version,
      seconds: Number(seconds.toFixed(3)),
      count: streams?.[0]?.count ?? 0,
      leader: Math.round(cpuUs[0]),
      follower: Math.round(cpuUs[1]),
      other: Math.round(cpuUs[2]),
    });
    writeFileSync(TRIALS, stringify(trials, { header: true }));
  }
  return trials;
}

/** The rows of the table: the CPU time that one operation adds to an idle member's, as a median over the repetitions. */
function tableOf(trials: readonly Measured[]): object[] {
  const trialsOf = (work: Work): Measured[] =>
    trials.filter((trial) => Object.entries(work).every(([column, value]) => trial[column as keyof Work] === value));
  const idleUs = (trial: Measured, member: Member): number =>
    trial.seconds * median(trialsOf(IDLE), (idle) => idle[member] / idle.seconds)!;
  // The other follower does not serve the watchers, so its time is that of the writes alone.
  const baseUs = (trial: Measured, member: Member): number =>
    trial.operation === 'watch' ? trial.other : idleUs(trial, member);
  const costUs = (trial: Measured, member: Member): number => (trial[member] - baseUs(trial, member)) / trial.count;
  const smallReadUs = ({ repetition }: Measured): number =>
    median(trialsOf(SMALL_READ), (read) => (read.repetition === repetition ? costUs(read, 'leader') : undefined))!;

  return KINDS_OF_WORK.flatMap((work, index) => {
    const repeated = trialsOf(work);
    const members: readonly Member[] = work.operation === 'watch' ? ['follower'] : ['leader', 'follower'];
    const isAboveNoise = (member: Member): boolean =>
      median(repeated, (trial) => (costUs(trial, member) * trial.count) / idleUs(trial, member))! > 1;
    return members.filter(isAboveNoise).map((member) => {
      const relative = repeated.map((trial) => costUs(trial, member) / smallReadUs(trial));
      return {
        ...work,
        role: isHeldOut(index) ? 'validation' : 'calibration',
        member,
        cpuUs: significant(median(repeated, (trial) => costUs(trial, member))!),
        smallReads: significant(median(relative)!),
        lowest: significant(Math.min(...relative)),
        highest: significant(Math.max(...relative)),
      };
    });
  });
}

const significant = (value: number): number => Number(value.toPrecision(3));

const [etcd = 'etcd', repetitions = '5'] = process.argv.slice(2);
writeFileSync(join(FOLDER, 'table.csv'), stringify(tableOf(measure(etcd, Number(repetitions))), { header: true }));
