import { mean } from '../../run/index.js';
import { changed, type Document } from '../../scenario/change.js';
import type { Change, SlowLeader } from './advice.js';
import { measureLatencies } from './latency.js';
import type { Runner } from './runner.js';
import type { Situation } from './situation.js';
import type { Checked } from './variant.js';

/** The first of the seeds with which choose-placement.ts measures each change. */
const REPLICATIONS = [1000, 1001, 1002];
/** A leader is slow if requests take this many times as long as under the best one. */
const SLOW_FACTOR = 1.25;

interface NextElectionOptions {
  readonly runner: Runner;
  readonly today: Checked;
  /** In the order in which they were chosen, each with the scenario that has it and all before it. */
  readonly advised: readonly { readonly change: Change; readonly with: Checked }[];
  readonly situation: Situation;
  /** Smaller differences do not matter, ms. */
  readonly indifference: number;
  readonly check: (document: Document) => Checked | undefined;
}

/** Lets each voter lead, since any can win the next election: what is the advice worth then, and which leaders are slow? */
export async function afterElection(options: NextElectionOptions): Promise<{
  readonly changes: readonly Change[];
  readonly slowLeaders: readonly SlowLeader[];
}> {
  const { today, advised, situation, indifference } = options;
  // An election undoes a move of the leader, but no other change.
  const lasting = advised.filter(({ change }) => change.kind !== 'leader');
  if (lasting.length === 0 && situation.kinds.length < 2) return { changes: [], slowLeaders: [] };
  const voters = today.scenario.cluster.members.filter(({ spare }) => !spare).map(({ name }) => name);
  const { leader: currentLeader } = (advised.at(-1)?.with ?? today).scenario.cluster;
  /** By step, then by voter, ms. */
  const latencies: (readonly number[])[] = [];
  for (const step of [today, ...lasting.map((each) => each.with)])
    latencies.push(await latencyByLeader(voters, step, options));
  const changes = lasting.map(({ change }, step) => ({
    ...change,
    afterElection: voters
      .map((leader, i) => ({ leader, before: latencies[step]![i]!, after: latencies[step + 1]![i]! }))
      .filter(({ leader }) => leader !== currentLeader),
  }));
  // By voter, with all changes that need no patched client. Those come first.
  const unpatchedMs = latencies[lasting.filter(({ change }) => !change.needsPatchedClient).length]!;
  const leastMs = Math.min(...unpatchedMs);
  const best =
    voters.find((name, i) => name === currentLeader && unpatchedMs[i]! < leastMs + indifference) ??
    voters[unpatchedMs.indexOf(leastMs)]!;
  const bestMs = unpatchedMs[voters.indexOf(best)]!;
  const slowLeaders = voters
    .map((member, i) => ({ member, latencyMs: unpatchedMs[i]!, bestMs, best }))
    .filter(({ latencyMs }) => latencyMs >= Math.max(SLOW_FACTOR * bestMs, bestMs + indifference))
    .sort((a, b) => b.latencyMs - a.latencyMs);
  return { changes, slowLeaders };
}

async function latencyByLeader(
  voters: readonly string[],
  step: Checked,
  { runner, check }: NextElectionOptions,
): Promise<number[]> {
  const trials = voters.flatMap((leader) => {
    const led = check(changed(step.document, { 'cluster.leader': leader })) ?? step;
    return REPLICATIONS.map((replication) => ({ ...led, replication }));
  });
  // A run in which no request ends counts as slow.
  const all = (await measureLatencies(runner, trials)).map((ms) => ms ?? step.scenario.stop.afterUs / 1000);
  return voters.map(() => mean(all.splice(0, REPLICATIONS.length)));
}
