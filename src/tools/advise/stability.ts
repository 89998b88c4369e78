/*
 * Counts a cluster's *spurious* (`needless`) elections: those that happen although nothing has failed. Nothing is extrapolated, so
 * elections that are too rare for these runs go unseen, and each count comes with the time that it covers.
 *
 * A disk's *slow phases*, rare periods of slow fsyncs, get runs of their own. A *document* is a scenario's parsed YAML.
 */

import { sum } from 'd3-array';
import { meanUs } from '../../engine/index.ts';
import type { ProbeSamples } from '../../run/index.ts';
import { changed, type Document } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { votersOf } from '../../scenario/voters.ts';
import type { ProbeRun, Runner } from './runner.ts';
import { type Checked, type Timeouts, withRunTime, withSteadyDisks, withTimeouts } from './variant.ts';

const MONTH_SEC = 30 * 24 * 3600;

/** The spurious elections that runs with some timeouts have shown. */
export interface ElectionCount {
  /** Outside slow phases. */
  readonly elections: number;
  /** The total length of the runs that `elections` covers. */
  readonly watchedSec: number;
  /** If the leader's disk has slow phases: how many were simulated, and how many of them caused an election. */
  readonly slowPhases?: { readonly simulated: number; readonly withElection: number };
  /** Both counts as one rate. */
  readonly perMonth: number;
}

/** The number of runs of each kind. Runs with a light load are cheap, so they can be long enough to show rare packet losses. */
const RUNS = {
  thorough: { ownLoad: 2, lightLoad: 3, slowPhase: 5 },
  brief: { ownLoad: 0, lightLoad: 1, slowPhase: 2 },
} as const;
const LIGHT_RUN_SEC = 300;

function withWrites(document: Document, { rate, seconds }: { rate: string; seconds: number }): Document {
  return withRunTime({ ...document, workload: { kind: 'open-loop', operations: 'put', rate } }, seconds);
}

/** A cluster that never had a leader has lost none, but it does hold elections. */
const electionsIn = ({ lost, leaderless }: ProbeSamples): number => lost![0]! || Math.sign(leaderless![0]!);

/**
 * Counts the elections in runs of a scenario without faults.
 *
 * Model: `advise` looks for spurious elections in about a quarter of an hour of simulated time, mostly under a light load. It misses
 * rarer elections, and causes that the scenario does not describe, such as an overloaded host.
 */
export async function countElections(
  runner: Runner,
  { document, scenario }: Checked,
  timeouts: Timeouts,
  depth: keyof typeof RUNS = 'thorough',
): Promise<ElectionCount> {
  const { ownLoad, lightLoad, slowPhase } = RUNS[depth];
  const runsOf = (each: Document, length: number): readonly ProbeRun[] =>
    Array.from({ length }, (_, replication) => ({ document: each, probe: 'health', replication }));
  const timed = withTimeouts(document, timeouts);
  const steady = withSteadyDisks(timed);
  const light = withWrites(steady, { rate: '5/s', seconds: LIGHT_RUN_SEC });
  const samples = await runner.run([...runsOf(light, lightLoad), ...runsOf(steady, ownLoad)]);
  const elections = sum(samples, electionsIn);
  const watchedSec = sum(samples, ({ watched }) => watched![0]);
  const count = { elections, watchedSec, perMonth: elections && (elections / watchedSec) * MONTH_SEC };

  const phases = slowPhasesOf(scenario);
  if (!phases?.whileLeadingPerMonth) return count;
  // Each run has one slow phase, which begins once the cluster is up. The next leader's disk is healthy, so a phase costs at most one
  // election.
  const [startSec, lastingSec] = [5 + timeouts.electionMs / 500, Math.min(Math.ceil(phases.lastingSec), LIGHT_RUN_SEC)];
  const timing = { between: `${startSec}s`, lasting: `${lastingSec}s` };
  const slow = withSteadyDisks(changed(timed, { 'cluster.leader': phases.member }), phases.member, timing);
  const phase = withWrites(slow, { rate: '20/s', seconds: startSec + lastingSec });
  const withElection = (await runner.run(runsOf(phase, slowPhase))).filter(electionsIn).length;
  return {
    ...count,
    slowPhases: { simulated: slowPhase, withElection },
    perMonth: count.perMonth + (phases.whileLeadingPerMonth * withElection) / slowPhase,
  };
}

interface Phases {
  /** The member whose slow phases count. */
  readonly member: string;
  /** The mean duration of a slow phase. */
  readonly lastingSec: number;
  /** How many slow phases begin in a month while that member leads. */
  readonly whileLeadingPerMonth: number;
  /** The share of time spent in slow phases. */
  readonly share: number;
}

/**
 * The slow phases of the leader's disk; if it has none, those of the first member that has any.
 *
 * Model: `advise` assumes that only one disk at a time is in a slow phase. If all disks slow down together, as they may on a shared
 * storage system, the cluster is less stable than `advise` reports.
 */
export function slowPhasesOf({ cluster }: ResolvedScenario): Phases | undefined {
  const { leader } = cluster;
  const members = votersOf({ cluster });
  const affected = members.filter(({ disk }) => disk.slowPhases !== undefined);
  const { name, disk } = affected.find((member) => member.name === leader) ?? affected[0] ?? {};
  if (name === undefined || disk?.slowPhases === undefined) return undefined;
  const { lasting, between } = disk.slowPhases;
  const lastingSec = meanUs(lasting) / 1e6;
  const cycleSec = lastingSec + meanUs(between) / 1e6;
  const perMonth = MONTH_SEC / cycleSec;
  const mayLead = leader === undefined || leader === name;
  // Once a member leads whose disk is always healthy, it goes on leading.
  const whileLeadingPerMonth = !mayLead ? 0 : affected.length === members.length ? perMonth : Math.min(1, perMonth);
  return { member: name, lastingSec, whileLeadingPerMonth, share: lastingSec / cycleSec };
}
