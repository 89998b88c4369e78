import { mean } from '../../run/index.js';
import { changed, type Document } from '../../scenario/change.js';
import type { Change, SlowLeader } from './advice.js';
import { measureLatencies } from './latency.js';
import type { Runner } from './runner.js';
import type { Situation } from './situation.js';
import type { Checked } from './variant.js';

/** Their random numbers are those of the intervals in the advice. */
const REPLICATIONS = [1000, 1001, 1002];
/** A leader is slow if requests take this many times as long as under the best one. */
const SLOW = 1.25;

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
  const lasting = advised.filter(({ change }) => change.kind !== 'leader');
  if (lasting.length === 0 && situation.kinds.length < 2) return { changes: [], slowLeaders: [] };
  const voters = today.scenario.cluster.members.filter(({ spare }) => !spare).map(({ name }) => name);
  const { leader: present } = (advised.at(-1)?.with ?? today).scenario.cluster;
  /** By step, then by voter, ms. */
  const latencies: (readonly number[])[] = [];
  for (const step of [today, ...lasting.map((each) => each.with)])
    latencies.push(await underEach(voters, step, options));
  const changes = lasting.map(({ change }, step) => ({
    ...change,
    afterElection: voters
      .map((leader, i) => ({ leader, before: latencies[step]![i]!, after: latencies[step + 1]![i]! }))
      .filter(({ leader }) => leader !== present),
  }));
  const applied = latencies[lasting.filter(({ change }) => !change.needsPatchedClient).length]!;
  const leastMs = Math.min(...applied);
  const best =
    voters.find((name, i) => name === present && applied[i]! < leastMs + indifference) ??
    voters[applied.indexOf(leastMs)]!;
  const bestMs = applied[voters.indexOf(best)]!;
  const slowLeaders = voters
    .map((member, i) => ({ member, latencyMs: applied[i]!, bestMs, best }))
    .filter(({ latencyMs }) => latencyMs >= Math.max(SLOW * bestMs, bestMs + indifference))
    .sort((a, b) => b.latencyMs - a.latencyMs);
  return { changes, slowLeaders };
}

async function underEach(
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
