/*
 * Measures request latency under each possible leader, since any voter can win the next election.
 *
 * `today` is the scenario before the changes that `advise` recommends, and a *stage* is the scenario after some of them.
 * `situation.kinds` names one member of each group with equal machines and RTTs, so with only one kind, all leaders are alike.
 */

import { mean } from '../../run/index.ts';
import { changed, type Document } from '../../scenario/change.ts';
import { votersOf } from '../../scenario/voters.ts';
import type { Change, SlowLeader } from './advice.ts';
import { FRESH_REPLICATIONS, measureLatencies } from './latency.ts';
import type { Runner } from './runner.ts';
import type { Situation } from './situation.ts';
import type { Checked } from './variant.ts';

/** The replications that measure a change under another leader. */
const FEW_REPLICATIONS = FRESH_REPLICATIONS.slice(0, 3);
/** A leader is slow if requests take this many times as long as under the best one. */
const SLOW_FACTOR = 1.25;

interface NextElectionOptions {
  readonly runner: Runner;
  readonly today: Checked;
  /** The recommended changes, in the order of their choice. `with` is the scenario with that change and all earlier ones. */
  readonly advised: readonly { readonly change: Change; readonly with: Checked }[];
  readonly situation: Situation;
  /** Smaller differences do not matter, ms. */
  readonly indifference: number;
  /** Validates a changed scenario; undefined if it is invalid. */
  readonly check: (document: Document) => Checked | undefined;
}

/** Adds the latencies under the other leaders to each change that outlasts an election, and lists the slow leaders. */
export async function afterElection(options: NextElectionOptions): Promise<{
  readonly changes: readonly Change[];
  readonly slowLeaders: readonly SlowLeader[];
}> {
  const { today, advised, situation, indifference } = options;
  // An election undoes a move of the leader, but no other change.
  const lasting = advised.filter(({ change }) => change.kind !== 'leader');
  if (lasting.length === 0 && situation.kinds.length < 2) return { changes: [], slowLeaders: [] };
  const voters = votersOf(today.scenario).map(({ name }) => name);
  const { leader: currentLeader } = (advised.at(-1)?.with ?? today).scenario.cluster;
  /** By stage, then by voter, ms. */
  const latencies: (readonly number[])[] = [];
  const stages = [today, ...lasting.map((each) => each.with)];
  for (const stage of stages)
    latencies.push(await latencyByLeader({ voters, stage, replications: FEW_REPLICATIONS }, options));
  const changes = lasting.map(({ change }, stage) => ({
    ...change,
    afterElection: voters
      .map((leader, i) => ({ leader, before: latencies[stage]![i]!, after: latencies[stage + 1]![i]! }))
      .filter(({ leader }) => leader !== currentLeader),
  }));

  // Slow leaders are judged with all changes that need no patched client, which come first. Their latencies are printed beside those
  // of the changes, so they come from the same replications.
  const unpatched = stages[lasting.filter(({ change }) => !change.needsPatchedClient).length]!;
  const unpatchedMs = await latencyByLeader({ voters, stage: unpatched, replications: FRESH_REPLICATIONS }, options);
  const minMs = Math.min(...unpatchedMs);
  // The current leader counts as the best unless another is noticeably faster.
  const best =
    voters.find((name, i) => name === currentLeader && unpatchedMs[i]! < minMs + indifference) ??
    voters[unpatchedMs.indexOf(minMs)]!;
  const bestMs = unpatchedMs[voters.indexOf(best)]!;
  const slowLeaders = voters
    .map((member, i) => ({ member, latencyMs: unpatchedMs[i]!, bestMs, best }))
    .filter(({ latencyMs }) => isSlow(latencyMs, bestMs, indifference))
    .sort((a, b) => b.latencyMs - a.latencyMs);
  return { changes, slowLeaders };
}

function isSlow(latencyMs: number, bestMs: number, indifference: number): boolean {
  return latencyMs >= Math.max(SLOW_FACTOR * bestMs, bestMs + indifference);
}

/**
 * A scenario that names no leader leaves it to the election. Its mean latency then mixes good and bad elections, and describes no
 * real cluster. If some voter is a slow leader, the advice starts from that case instead.
 *
 * @returns the slowest leader; undefined if the scenario names one, or if none is slow
 */
export async function slowestPossibleLeader(
  options: Omit<NextElectionOptions, 'advised'>,
): Promise<string | undefined> {
  const { today, situation, indifference } = options;
  if (today.scenario.cluster.leader !== undefined || situation.kinds.length < 2) return undefined;
  const latencies = await latencyByLeader(
    { voters: situation.kinds, stage: today, replications: FRESH_REPLICATIONS },
    options,
  );
  const worstMs = Math.max(...latencies);
  return isSlow(worstMs, Math.min(...latencies), indifference)
    ? situation.kinds[latencies.indexOf(worstMs)]
    : undefined;
}

interface LeaderRuns {
  readonly voters: readonly string[];
  readonly stage: Checked;
  readonly replications: readonly number[];
}

/** The mean latency while each of the voters leads, ms. */
async function latencyByLeader(
  { voters, stage, replications }: LeaderRuns,
  { runner, check }: Pick<NextElectionOptions, 'runner' | 'check'>,
): Promise<number[]> {
  const cases = voters.flatMap((leader) => {
    const led = check(changed(stage.document, { 'cluster.leader': leader })) ?? stage;
    return replications.map((replication) => ({ ...led, replication }));
  });
  // A run in which no request ends counts as slow.
  const all = (await measureLatencies(runner, cases)).map((ms) => ms ?? stage.scenario.stop.afterUs / 1000);
  return voters.map(() => mean(all.splice(0, replications.length)));
}
