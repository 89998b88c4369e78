import { ALL_NODES_READY } from '../../model/workload/notes.js';
import { sentences } from '../../words/list.js';
import { type Absence, absencesOf } from '../why/component-shifts.js';
import { lasted, leasesLost, struck, tookOver, wentWithMachine } from '../words/cause-words.js';
import * as say from '../words/verdict-words.js';
import type { Verdict } from './answer.js';
import { backgroundCause } from './background.js';
import { causesText, faultBehind, faultsOfMissing, harmlessText, missingMajority, strikesOf } from './cause.js';
import type { Facts } from './facts.js';

/** A lease is lost when it could not be renewed for so long. client-go: RenewDeadline. */
const RENEW_DEADLINE_US = 10_000_000;

/** What a Kubernetes cluster noticed of its etcd, from the worst to the mildest. */
export function kubernetesVerdict(facts: Facts): Verdict | undefined {
  if (facts.settings.workload.kind !== 'kubernetes') return undefined;
  const judges = [absenceVerdict, silentNodesVerdict, rollOutVerdict, callsVerdict, latePodsVerdict];
  for (const judge of judges) {
    const verdict = judge(facts);
    if (verdict !== undefined) return verdict;
  }
  const load = say.kubernetesLoad(facts.metric('etcd_requests') ?? 0, facts.databaseBytes);
  return {
    answer: 'The cluster notices nothing.',
    reason: sentences(facts.faults.length === 0 ? '' : causesText(facts), load, emptinessText(facts)),
    figure: undefined,
  };
}

/** What an empty cluster does not notice says little about a real one. */
function emptinessText({ settings: { cluster, workload } }: Facts): string {
  const isEmpty = cluster.prefill === undefined && Number(workload.options['deployments'] ?? 0) === 0;
  return isEmpty ? say.hardlyAnyPods() : '';
}

/** Nobody watches the controllers' leases closely, but new pods wait while one has no holder. */
function absenceVerdict(facts: Facts): Verdict | undefined {
  const absences = absencesOf(facts.recording);
  const [longest] = [...absences].sort((a, b) => lengthUs(b) - lengthUs(a));
  if (longest === undefined) return undefined;
  // The other component usually goes at the same time, for the same reason.
  const together = absences.filter(({ fromUs, toUs }) => fromUs < longest.toUs && toUs > longest.fromUs);
  const names = [...new Set(together.map(({ component }) => component))].sort();
  const failed = say.callsFailed(facts.metric('api_calls_failed') ?? 0);
  return {
    answer: say.noComponents(names, lengthUs(longest)),
    reason: sentences(say.leftUndone(names), causeOf(facts, longest, names), failed, latePods(facts)),
    figure: undefined,
  };
}

function causeOf(facts: Facts, { cause, fromUs, isOver }: Absence, names: readonly string[]): string {
  if (cause === 'stopped') {
    // The machine on which it ran.
    const fault = facts.faults.findLast((each) => each.fromUs <= fromUs && each.toUs >= fromUs && facts.silences(each));
    const stopped = wentWithMachine(fault && strikesOf(facts, fault), names);
    return sentences(stopped, missingMajority(facts, fromUs), tookOver(names.length, isOver));
  }
  const lost = sentences(leasesLost(names), isOver ? '' : tookOver(names.length, false));
  const fault = faultBehind(facts, { fromUs: fromUs - RENEW_DEADLINE_US, toUs: fromUs });
  if (fault === undefined) return sentences(backgroundCause(facts), lost);
  const middleUs = fromUs - RENEW_DEADLINE_US / 2;
  const missing = missingMajority(facts, middleUs);
  if (missing === undefined) return sentences(lasted(strikesOf(facts, fault)), lost, harmlessText(facts, [fault]));
  return sentences(
    ...faultsOfMissing(facts, middleUs, fault).map((each) => struck(strikesOf(facts, each))),
    missing,
    lost,
  );
}

function lengthUs({ fromUs, toUs }: Absence): number {
  return toUs - fromUs;
}

/** Pods that took this many times as long as most others are late. */
const MUCH_LONGER = 3;

function latePods(facts: Facts): string {
  const [most, usual] = [facts.metric('pod_start_max') ?? 0, facts.metric('pod_start_median') ?? 0];
  return most < MUCH_LONGER * usual || most < 1 ? '' : say.podWaited(most * 1e6);
}

function silentNodesVerdict(facts: Facts): Verdict | undefined {
  const silent = facts.metric('nodes_not_ready') ?? 0;
  if (silent === 0) return undefined;
  const ready = say.nodesReadyAgain(silent, (facts.metric('nodes_not_ready_time') ?? 0) * 1e6, isOver(facts));
  return { answer: say.nodesNotReady(silent), reason: sentences(causesText(facts), ready), figure: undefined };
}

/** Whether all nodes were Ready at the end. */
function isOver({ recording }: Facts): boolean {
  return recording.moments.some((moment) => moment.kind === 'milestone-reached' && moment.text === ALL_NODES_READY);
}

function rollOutVerdict(facts: Facts): Verdict | undefined {
  const { options } = facts.settings.workload;
  if (options['roll-out-at'] === undefined) return undefined;
  const tookSec = facts.metric('rollout');
  return {
    answer: say.rolledOut(tookSec && tookSec * 1e6),
    reason: sentences(
      say.deploymentsGetIt(Number(options['deployments'] ?? 0)),
      facts.faults.length === 0 ? '' : causesText(facts),
      say.callsFailed(facts.metric('api_calls_failed') ?? 0),
      latePods(facts),
    ),
    figure: undefined,
  };
}

function callsVerdict(facts: Facts): Verdict | undefined {
  const [failed, slow, all] = ['api_calls_failed', 'api_calls_over_1s', 'api_calls'].map(
    (name) => facts.metric(name) ?? 0,
  ) as [number, number, number];
  if (failed === 0 && slow === 0) return undefined;
  const slowText = say.callsSlow(slow, all);
  return {
    answer: failed === 0 ? slowText : say.callsFailed(failed),
    reason: sentences(causesText(facts), failed === 0 ? '' : slowText, latePods(facts)),
    figure: failed === 0 ? undefined : { metric: 'api_calls_failed', unit: 'count' },
  };
}

/** All went well but for some pods. */
function latePodsVerdict(facts: Facts): Verdict | undefined {
  const late = latePods(facts);
  return late === '' ? undefined : { answer: late, reason: causesText(facts), figure: undefined };
}
