/*
 * node scripts/costs/measure-table.ts ETCD [REPETITIONS]: measures what each kind of work costs real members, and writes
 * measurements/costs/table.csv. Run it on an idle Linux machine that has Go. A repetition takes about three minutes.
 *
 * Each trial is added to trials.csv as soon as it ends, and only work with too few trials is measured. So an interrupted measurement
 * resumes, and a new kind of work needs only its own trials. Delete that file to start again.
 *
 * A virtual machine's speed drifts, by a factor of two between days. So each repetition also measures a small read, and its times are
 * scaled to the speed at which that read takes `SMALL_READ_US`.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import { median } from 'd3-array';
import { type Trial, type TrialOutcome, trialsWith } from './cpu-trial.ts';
import { KINDS_OF_WORK, SMALL_READ, type Work } from './kinds-of-work.ts';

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
  /** How often the client wrote to a connection. Empty if that was not counted. */
  readonly clientWrites: number | '';
}

/** The median of the first five repetitions. It defines the machine whose times the table gives. */
const SMALL_READ_US = 65.5;

const IDLE: Work = { ...SMALL_READ, operation: 'idle', valueBytes: 0, keys: 0, callers: 0, connections: 0 };
/** The small read is measured again after this many other trials. */
const TRIALS_PER_SMALL_READ = 5;

const trialsOf = (trials: readonly Measured[], work: Work): Measured[] =>
  trials.filter((trial) => Object.entries(work).every(([column, value]) => trial[column as keyof Work] === value));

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
  const lacking = (): Work[] => KINDS_OF_WORK.filter((work) => trialsOf(trials, work).length < repetitions);
  while (lacking().length > 0) {
    const repetition = (trials.at(-1)?.repetition ?? 0) + 1;
    const kinds = [IDLE, ...lacking()].flatMap((work, index) =>
      index % TRIALS_PER_SMALL_READ === 0 ? [SMALL_READ, work] : [work],
    );
    for (const [index, work] of kinds.entries()) {
      console.error(`repetition ${repetition}, ${index + 1} of ${kinds.length}: ${Object.values(work).join(' ')}`);
      trials.push(measured(work, repetition, runTrial(trialOf(work))));
      writeFileSync(TRIALS, stringify(trials, { header: true, columns: Object.keys(trials.at(-1)!) }));
    }
  }
  return trials;
}

function measured(work: Work, repetition: number, outcome: TrialOutcome): Measured {
  const { version, seconds, cpuUs, writes, streams } = outcome;
  if (streams?.some(({ failures }) => failures > 0)) throw new Error('a call has failed: is the machine idle?');
  return {
    ...work,
    repetition,
    etcd: version,
    seconds: Number(seconds.toFixed(3)),
    count: streams?.[0]?.count ?? 0,
    leader: Math.round(cpuUs[0]),
    follower: Math.round(cpuUs[1]),
    other: Math.round(cpuUs[2]),
    clientWrites: writes[3],
  };
}

/** The rows of the table: the CPU time that one operation adds to an idle member's, as a median over the repetitions. */
function tableOf(trials: readonly Measured[]): object[] {
  const beside = ({ repetition }: Measured, work: Work): Measured[] =>
    trialsOf(trials, work).filter((trial) => trial.repetition === repetition);
  const idleUs = (trial: Measured, member: Member): number =>
    trial.seconds * median(beside(trial, IDLE), (idle) => idle[member] / idle.seconds)!;
  // The other follower does not serve the watchers, so its time is that of the writes alone.
  const baseUs = (trial: Measured, member: Member): number =>
    trial.operation === 'watch' ? trial.other : idleUs(trial, member);
  const costUs = (trial: Measured, member: Member): number => (trial[member] - baseUs(trial, member)) / trial.count;
  const speedDuring = (trial: Measured): number =>
    SMALL_READ_US / median(beside(trial, SMALL_READ), (read) => costUs(read, 'leader'))!;

  return KINDS_OF_WORK.flatMap((work) => {
    const repeated = trialsOf(trials, work);
    const members: readonly Member[] = work.operation === 'watch' ? ['follower'] : ['leader', 'follower'];
    const isAboveNoise = (member: Member): boolean =>
      median(repeated, (trial) => (costUs(trial, member) * trial.count) / idleUs(trial, member))! > 1;
    return members.filter(isAboveNoise).map((member) => {
      const costsUs = repeated.map((trial) => costUs(trial, member) * speedDuring(trial));
      return {
        ...work,
        member,
        cpuUs: significant(median(costsUs)!),
        lowestUs: significant(Math.min(...costsUs)),
        highestUs: significant(Math.max(...costsUs)),
      };
    });
  });
}

const significant = (value: number): number => Number(value.toPrecision(3));

const [etcd = 'etcd', repetitions = '5'] = process.argv.slice(2);
writeFileSync(join(FOLDER, 'table.csv'), stringify(tableOf(measure(etcd, Number(repetitions))), { header: true }));
