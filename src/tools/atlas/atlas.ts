/*
 * The *liveness atlas*: a table that says, for every partial network partition of a small cluster, whether Raft finds a stable
 * leader.
 *
 * A partition is a directed graph of the links that still work. A *setting* is one combination of PreVote and CheckQuorum. Each
 * run elects a leader, cuts the other links, and then sends a *round* of writes, one to each member, twice per second.
 */

import { sum } from 'd3-array';
import { mean } from '../../run/statistics/statistics.ts';
import { BareCluster, type BareSettings } from './bare-cluster.ts';
import { ableToLead, connectedDigraphs, type Digraph, describeEdges, undirected } from './digraphs.ts';

/** The results of one graph with one setting. */
export interface AtlasRow extends BareSettings {
  readonly graph: string;
  readonly members: number;
  /** `1-2 1>3`: a link in both directions, and one in a single direction. */
  readonly edges: string;
  /** Members that could lead, because they exchange messages with a majority. */
  readonly ableToLead: readonly number[];
  readonly runs: number;
  /** Runs in which one leader stayed to the end and kept committing. */
  readonly stableRuns: number;
  /** The initial leaders, counted from 1, with which all runs were stable. */
  readonly stableFrom: readonly number[];
  /** Time until the stable leader was elected; undefined if no run was stable. */
  readonly settledMeanSec: number | undefined;
  readonly settledMaxSec: number | undefined;
  /** Share of the writes that at least one member could carry out within a second, as for a client that tries every member. */
  readonly availability: number;
  /** The share of all writes that succeeded within a second, as for a client that picks a member at random. */
  readonly share: number;
  /** New terms per minute, mean. */
  readonly termsPerMin: number;
}

export interface AtlasOptions {
  readonly seed: string;
  /** Numbers of members. */
  readonly sizes: readonly number[];
  /** Runs for each member that leads before the links are cut. */
  readonly replications: number;
}

const SETTINGS: readonly BareSettings[] = [
  { preVote: false, checkQuorum: false },
  { preVote: false, checkQuorum: true },
  { preVote: true, checkQuorum: false },
  { preVote: true, checkQuorum: true },
];

/**
 * Three connected members, two of which have one more neighbour each. Without PreVote the campaigns of these two outer members
 * depose every leader.
 *
 * Source: Howard and Abraham, "Raft does not guarantee liveness in the face of network faults", 2020.
 */
export const PARTIAL_PARTITION: Digraph = {
  ...undirected('5-partial', 5, [
    [1, 2],
    [1, 3],
    [2, 3],
    [2, 4],
    [3, 5],
  ]),
  // If an outer member led before, it would never hear of a new term without CheckQuorum, and disturb nobody.
  leaders: [1, 2, 3],
};

/** Length of a run after the links were cut. A stable leader leads through its whole second half. */
const RUN_US = 300_000_000;
/** A run ends early once a leader has kept committing for this long without a new term: no member is left to depose it. */
const QUIET_US = 30_000_000;
/** The time allowed for the first election, before the links are cut. */
const HEALTHY_US = 3_000_000;
const WRITE_EVERY_US = 500_000;
const TIMEOUT_US = 1_000_000;

/** The graph and setting of each row of an atlas, in order. */
export function atlasCells({ sizes }: Pick<AtlasOptions, 'sizes'>) {
  const graphs = [...sizes.flatMap(connectedDigraphs), PARTIAL_PARTITION];
  return graphs.flatMap((graph) => SETTINGS.map((settings) => ({ graph, settings })));
}

/** Runs one graph with one setting, starting from each initial leader. */
export function rowOf(
  graph: Digraph,
  settings: BareSettings,
  { seed, replications }: Omit<AtlasOptions, 'sizes'>,
): AtlasRow {
  const leaders = graph.leaders ?? Array.from({ length: graph.members }, (_, i) => i + 1);
  const runsByLeader = leaders.map((leader) =>
    Array.from({ length: replications }, (_, i) =>
      runOnce(graph, settings, leader - 1, `${seed}/${graph.name}/${leader}/${i}`),
    ),
  );
  const runs = runsByLeader.flat();
  const settled = runs.flatMap(({ settledUs }) => (settledUs === undefined ? [] : [settledUs / 1e6]));
  return {
    graph: graph.name,
    members: graph.members,
    edges: describeEdges(graph),
    ableToLead: ableToLead(graph),
    ...settings,
    runs: runs.length,
    stableRuns: settled.length,
    stableFrom: leaders.filter((_, i) => runsByLeader[i]!.every(({ settledUs }) => settledUs !== undefined)),
    settledMeanSec: settled.length === 0 ? undefined : mean(settled),
    settledMaxSec: settled.length === 0 ? undefined : Math.max(...settled),
    availability: mean(runs.map(({ availability }) => availability)),
    share: mean(runs.map(({ share }) => share)),
    termsPerMin: mean(runs.map(({ termsPerMin }) => termsPerMin)),
  };
}

/** Elects `leader` in a healthy cluster, then leaves only the graph's links. */
function runOnce(graph: Digraph, settings: BareSettings, leader: number, seed: string) {
  const cluster = new BareCluster(graph.members, settings, `atlas/${seed}`);
  const { simulator, nodes } = cluster;
  while (nodes[leader]!.state !== 'StateLeader') {
    cluster.campaign(leader);
    simulator.run(simulator.nowUs + HEALTHY_US);
  }
  cluster.cut(graph);

  // Write in rounds until the time is up or the cluster has settled. `atUs` counts from the cut.
  const startUs = simulator.nowUs;
  const highestTerm = (): number => Math.max(...nodes.map(({ term }) => term));
  const startTerm = highestTerm();
  const watch = new LeaderWatch();
  let atUs = 0;
  let latestTermAtUs = 0;
  let latestTerm = startTerm;
  while (atUs < RUN_US) {
    for (let member = 0; member < graph.members; member++) cluster.write(member);
    simulator.run(startUs + atUs + WRITE_EVERY_US);
    watch.sample(cluster, atUs);
    atUs += WRITE_EVERY_US;
    const term = highestTerm();
    if (term > latestTerm) latestTermAtUs = atUs;
    latestTerm = term;
    if (atUs - QUIET_US >= latestTermAtUs && watch.committingSinceUs(atUs - QUIET_US) !== undefined) break;
  }

  // Let the last writes finish.
  simulator.run(simulator.nowUs + TIMEOUT_US);
  return {
    settledUs: watch.committingSinceUs(Math.min(atUs, RUN_US / 2)),
    ...successShares(cluster, graph.members, atUs),
    termsPerMin: (latestTerm - startTerm) / (RUN_US / 60e6),
  };
}

/** Shares of the writes that succeeded. A run that ended early, because nothing changed any more, is taken to go on as it ended. */
function successShares({ writes }: BareCluster, members: number, endUs: number) {
  const done = writes.map(({ atUs, appliedUs }) => appliedUs !== undefined && appliedUs - atUs <= TIMEOUT_US);
  const rounds = Array.from({ length: endUs / WRITE_EVERY_US }, (_, i) => done.slice(i * members, (i + 1) * members));
  const skippedRounds = (RUN_US - endUs) / WRITE_EVERY_US;
  /** The mean of a value over all rounds. Each skipped round counts as the mean of the final quiet period. */
  const wholeRun = (of: (round: readonly boolean[]) => number): number => {
    const values = rounds.map(of);
    const tail = values.slice(-QUIET_US / WRITE_EVERY_US);
    return (sum(values) + (skippedRounds * sum(tail)) / tail.length) / (rounds.length + skippedRounds);
  };
  return {
    availability: wholeRun((round) => Number(round.includes(true))),
    share: wholeRun((round) => round.filter(Boolean).length / members),
  };
}

/** Tracks since when the same leader's commit index has grown at every sample. */
class LeaderWatch {
  private leader = '';
  private commitIndex = 0;
  private sinceUs: number | undefined;

  sample({ nodes }: BareCluster, atUs: number): void {
    const leaders = nodes.filter(({ state }) => state === 'StateLeader').sort((a, b) => b.term - a.term);
    const { id, term, commitIndex } = leaders[0] ?? { id: 0, term: 0, commitIndex: 0 };
    const leader = `${id}/${term}`;
    const isSame = leader === this.leader;
    if (commitIndex <= (isSame ? this.commitIndex : 0)) this.sinceUs = undefined;
    else if (!isSame || this.sinceUs === undefined) this.sinceUs = atUs;
    this.leader = leader;
    this.commitIndex = commitIndex;
  }

  /** The time since which the leader has kept committing; undefined if it is not committing, or began after `latestUs`. */
  committingSinceUs(latestUs: number): number | undefined {
    return this.sinceUs !== undefined && this.sinceUs <= latestUs ? this.sinceUs : undefined;
  }
}
