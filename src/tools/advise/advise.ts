/*
 * The steps of `etcdsim advise`, which simulates changes to a cluster and recommends the ones that help.
 *
 * A *document* is a scenario's parsed YAML, and `today` is the cluster with its current settings. A *fix* (`cure`) is a set of
 * changes that makes an unhealthy cluster healthy. *Placement* is the choice of leader, endpoints and balancer. `tails` holds
 * the longest stalls that the cluster is known to have. A *rollout* is the simulated procedure that applies a change.
 */

import { timeoutsChange } from '../../analysis/resources.ts';
import { confidenceInterval, mean } from '../../run/index.ts';
import { limitWarnings } from '../../run/release-limits.ts';
import { changed, type Document, pathsWithKey } from '../../scenario/change.ts';
import { type Choices, parseScenario, type ResolvedScenario } from '../../scenario/index.ts';
import { differingTimeoutsText, votersOf } from '../../scenario/voters.ts';
import type { Advice, Change, Goal } from './advice.ts';
import { balancerForReleasedEtcd, choosePlacement } from './choose-placement.ts';
import { type ChosenTimeouts, chooseTimeouts, isShorter } from './choose-timeouts.ts';
import { type AdvisedCluster, adjusted, type Diagnosis, diagnose, healthWith, isHealthy } from './diagnose.ts';
import { type Health, keepsLeader } from './health.ts';
import { chooseRunSec } from './latency.ts';
import { endpointsRollout, type Rollout, restartRollout, transferRollout, withRaftChange } from './rollout.ts';
import { compareRoutings } from './routing.ts';
import type { Runner } from './runner.ts';
import { type Situation, situationOf } from './situation.ts';
import { hasEvidence, measureStalls, type Tails, tailsOf } from './stalls.ts';
import { type Checked, calmDocument, type Timeouts, withRunTime } from './variant.ts';

interface AdviceOptions {
  readonly runner: Runner;
  /** The scenario, with `--set` applied. */
  readonly document: Document;
  /** The workloads, balancers and faults that a scenario may name. */
  readonly choices: Choices;
  readonly goal: Goal;
  readonly observer?: AdviceObserver;
}

/** Learns of each step's result, long before the advice is complete. */
export interface AdviceObserver {
  /** Receives the health of the unchanged cluster after a short run, and again after longer runs. */
  observed(health: Health): void;
  diagnosed(diagnosis: Diagnosis): void;
  /** Receives a change whose effect has been measured, but whose rollout has not been simulated yet. */
  tried(change: Change): void;
}

/** Two members cannot elect anybody while one of them is dead. */
const MIN_FOR_ELECTIONS = 3;

/** A cluster is not worth tuning if this share of its requests fails or stays unanswered, and nothing fixes that. */
const MAX_BAD_RATIO = 0.01;

/** With fewer requests in its runs, no difference in latency would show. */
const MIN_REQUESTS = 30;

/** Looks at a cluster as it is, fixes it if it is unhealthy, and then evaluates further changes. */
export async function advise({ runner, document, choices, goal, observer }: AdviceOptions): Promise<Advice> {
  /** Validates a changed scenario; undefined if it is invalid. */
  const check = (candidate: Document): Checked | undefined => {
    const parsed = parseScenario(JSON.stringify(candidate), 'advice', { choices, sweep: 'ignored' });
    return parsed.ok ? { document: candidate, scenario: parsed.scenario } : undefined;
  };
  const cluster = { runner, check, today: check(changed(document, { faults: undefined, sweep: undefined }))! };
  const { scenario } = cluster.today;
  const situation = situationOf(scenario);
  const tails = tailsOf(check(document)?.scenario ?? scenario);

  // Run the cluster without faults, and look for a fix if it is unhealthy.
  const diagnosis = await diagnose(cluster, observer?.observed);
  observer?.diagnosed(diagnosis);
  const isUnfixable = diagnosis.status === 'not-cured' && !isMild(diagnosis.before);
  const documentWithFix = fixedDocument(document, diagnosis);
  const runSec = isUnfixable ? undefined : await chooseRunSec(runner, documentWithFix);
  const fixed = check(withRunTime(documentWithFix, runSec ?? 10))!;

  // Starting from the fixed cluster, try the kinds of change that serve the goal.
  const { timeouts, finalDiagnosis } =
    isUnfixable || goal === 'latency' || votersOf(scenario).length < MIN_FOR_ELECTIONS
      ? { timeouts: undefined, finalDiagnosis: diagnosis }
      : await tuneTimeouts({ cluster, diagnosis, fixed, situation, tails, goal });
  if (timeouts?.change) observer?.tried(timeouts.change.change);
  const isAboutLatency = goal === 'latency' || goal === 'mix';
  const placement =
    !isAboutLatency || runSec === undefined
      ? undefined
      : await choosePlacement({ runner, today: fixed, situation: situationOf(fixed.scenario), check });
  for (const { change } of placement?.tried ?? []) observer?.tried(change);
  const routings = goal === 'mix' && !isUnfixable ? await compareRoutings(runner, fixed) : [];

  // Simulate the risks of each worthwhile change, and rate it.
  const byRating: Record<Rating, Change[]> = { advised: [], 'trade-off': [], rejected: [] };
  const candidates = [...(timeouts?.change ? [timeouts.change] : []), ...(placement?.tried ?? [])];
  for (const { change, isWorthIt } of candidates) {
    const assessed = isWorthIt ? await withRisks(change, { runner, fixed, situation, tails }) : change;
    byRating[isWorthIt ? ratingOf(assessed, situation, tails) : 'rejected'].push(assessed);
  }
  /** Changes that need no patched client come first, then the larger gains. */
  const ranked = (changes: readonly Change[]): readonly Change[] =>
    changes.toSorted(
      (a, b) => Number(a.needsPatchedClient ?? 0) - Number(b.needsPatchedClient ?? 0) || b.gain - a.gain,
    );
  const fixRollout = await rolloutOfFix(cluster, finalDiagnosis);
  const { outlook, errors } = finalDiagnosis.status === 'cured' ? finalDiagnosis.after! : finalDiagnosis.before;
  return {
    scenario: scenario.name,
    goal,
    members: votersOf(scenario).length,
    situation,
    health: finalDiagnosis,
    fixRollout,
    changes: [...timeoutsOfFix(finalDiagnosis, fixRollout), ...ranked(byRating.advised)],
    tradeOffs: byRating['trade-off'],
    rejected: ranked(byRating.rejected),
    // Without enough requests, "no change helps" would be misleading.
    ...(isAboutLatency &&
      !isUnfixable &&
      (placement === undefined || finalDiagnosis.before.requests < MIN_REQUESTS) && { hasTooFewRequests: true }),
    ...(routings.length > 0 && { routings }),
    slowLeaders: placement?.slowLeaders ?? [],
    ...(placement?.assumedLeader !== undefined && { assumedLeader: placement.assumedLeader }),
    timeouts: timeouts?.rows ?? [],
    measuredFsyncs: tails.fsyncs,
    warnings: [
      ...outlook,
      ...limitWarnings(scenario, errors),
      ...defaultsWarning(cluster.today),
      ...timeoutsWarning(scenario),
    ],
    runs: runner.runs,
  };
}

type Rating = 'advised' | 'trade-off' | 'rejected';

/**
 * Judges a worthwhile change by its risks. Shorter timeouts need evidence that the cluster's stalls (`tails`) are
 * shorter still.
 */
function ratingOf(
  { timeouts, stalls = [], rollout }: Change,
  { today: currentTimeouts }: Situation,
  tails: Tails,
): Rating {
  if (rollout?.isSafe === false) return 'rejected';
  return timeouts && isShorter(timeouts, currentTimeouts) && !hasEvidence(tails, stalls) ? 'trade-off' : 'advised';
}

interface RiskOptions {
  readonly runner: Runner;
  /** The scenario with its fix, if it needs one. */
  readonly fixed: Checked;
  readonly situation: Situation;
  readonly tails: Tails;
}

/** Adds the rollout of a change, and for timeouts the stalls that the leader survives. */
async function withRisks(change: Change, { runner, fixed, situation, tails }: RiskOptions): Promise<Change> {
  const { kind, to, timeouts } = change;
  if (kind === 'leader') return { ...change, rollout: await transferRollout(runner, fixed, to) };
  if (kind === 'endpoints') return { ...change, rollout: await endpointsRollout(runner, fixed, to.split(',')) };
  if (timeouts === undefined) return change;
  return {
    ...change,
    stalls: await measureStalls(runner, fixed.document, { before: situation.today, after: timeouts, tails }),
    rollout: await restartRollout(runner, fixed, { timeouts, keepsLeader: true }),
  };
}

/** Only the timeouts matter while members run with different flags, so the rest of the fix is applied before the rollout. */
async function rolloutOfFix(cluster: AdvisedCluster, { cure, before }: Diagnosis): Promise<Rollout | undefined> {
  if (!cure.some(({ flags }) => flags)) return undefined;
  const others = cure.filter(({ timeouts }) => !timeouts);
  return restartRollout(cluster.runner, cluster.check(calmDocument(adjusted(cluster.today.document, others)))!, {
    timeouts: cure.find(({ timeouts }) => timeouts)?.timeouts,
    keepsLeader: keepsLeader(before),
  });
}

/** A rollout that is safe from etcd's defaults may not be from those of K3s and RKE2. Source: K3s, pkg/etcd/etcd.go. */
function defaultsWarning({ document, scenario }: Checked): readonly string[] {
  const { distribution } = scenario.cluster;
  if ((distribution !== 'k3s' && distribution !== 'rke2') || pathsWithKey(document, 'election-timeout').length > 0)
    return [];
  return ["The scenario has etcd's default timeouts, while K3s and RKE2 use 500 / 5000 ms. Set them in cluster.raft."];
}

/** A warning if the members have different timeouts. */
function timeoutsWarning(scenario: ResolvedScenario): readonly string[] {
  const differing = differingTimeoutsText(scenario);
  if (differing === undefined) return [];
  return [
    `The members have different timeouts: ${differing}. The shortest count as today's, since those members start an election first. Give all members the same.`,
  ];
}

/** Whether the only problem is that a few requests fail or stay unanswered. */
function isMild(health: Health): boolean {
  const { failed, unanswered, requests, symptoms } = health;
  return (
    symptoms.every((each) => each === 'failed' || each === 'unanswered') &&
    failed + unanswered < MAX_BAD_RATIO * requests
  );
}

interface Tuning {
  readonly cluster: AdvisedCluster;
  readonly diagnosis: Diagnosis;
  readonly fixed: Checked;
  readonly situation: Situation;
  readonly tails: Tails;
  readonly goal: Goal;
}

/**
 * Chooses the timeouts. Those of a fix keep the leader for some minutes, but may still cause rare spurious elections. Longer
 * timeouts then replace them in `finalDiagnosis`.
 */
async function tuneTimeouts(tuning: Tuning): Promise<{ timeouts: ChosenTimeouts; finalDiagnosis: Diagnosis }> {
  const { cluster, diagnosis, fixed, situation, tails, goal } = tuning;
  const { runner } = cluster;
  const fixTimeouts = diagnosis.cure.find((change) => change.timeouts)?.timeouts;
  let finalDiagnosis = diagnosis;
  /** Also updates `finalDiagnosis`, if these timeouts can replace those of the fix. */
  const isHealthyWith = async (timeouts: Timeouts): Promise<boolean> => {
    const adjustments = [
      timeoutsChange(cluster.today.document, timeouts),
      ...diagnosis.cure.filter((change) => !change.timeouts),
    ];
    const after = await healthWith(cluster, adjustments);
    if (fixTimeouts && isHealthy(after)) finalDiagnosis = { ...diagnosis, cure: adjustments, after };
    // Symptoms that nothing fixes are not the fault of these timeouts.
    const remaining = diagnosis.status === 'not-cured' ? diagnosis.before.symptoms : [];
    return after?.symptoms.every((symptom) => remaining.includes(symptom)) ?? false;
  };
  const timeouts = await chooseTimeouts({
    runner,
    ...fixed,
    situation,
    tails,
    goal,
    fixTimeouts,
    isHealthyWith,
  });
  return { timeouts, finalDiagnosis };
}

/** The timeouts of a fix as a change, for programs that read the changes alone. */
function timeoutsOfFix({ cure, before, after }: Diagnosis, rollout: Rollout | undefined): readonly Change[] {
  const timeouts = cure.find((change) => change.timeouts)?.timeouts;
  if (timeouts === undefined || after === undefined || !rollout?.isSafe) return [];
  // A healthy cluster is never without a leader.
  const percents = before.leaderlessRatios.map((ratio) => 100 * ratio);
  const difference = confidenceInterval(percents.map((percent) => -percent));
  const to = `${timeouts.heartbeatMs}/${timeouts.electionMs} ms`;
  return [
    {
      kind: 'timeouts',
      to,
      timeouts,
      measure: 'leaderless',
      before: mean(percents),
      after: 0,
      difference,
      gain: 1,
      rollout,
    },
  ];
}

/** The scenario without its faults and with its fix, if it needs one; see `calmDocument`. */
export function fixedDocument(document: Document, { cure }: Diagnosis): Document {
  return calmDocument(adjusted(document, cure));
}

/** The scenario with the changes applied. @param document the result of `fixedDocument` */
export function advisedDocument(document: Document, changes: readonly Change[]): Document {
  return changes.reduce((advised: Document, { kind, to, timeouts, rollout }) => {
    if (timeouts) return (rollout?.steps ?? [{ timeouts }]).reduce(withRaftChange, advised);
    if (kind === 'leader') return changed(advised, { 'cluster.leader': to });
    if (kind === 'endpoints') return changed(advised, { 'client.endpoints': to.split(',') });
    return kind === 'balancer' ? changed(advised, { 'client.balancer': balancerForReleasedEtcd(to) }) : advised;
  }, document);
}
