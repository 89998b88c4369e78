/*
 * The sections of `advise`'s report that say how to apply a change, with settings and scripts to paste.
 *
 * A *rollout* is that procedure, such as a rolling restart in one or two steps. Each step was simulated with several seeds. A
 * seed is *unsafe* if the cluster had no leader for longer than an election takes, or did not end with a stable leader.
 */

import {
  endpointsScript,
  moveLeaderScript,
  noSpaceScript,
  ROLLING_RESTART_SCRIPT,
} from '../../explain/etcdctl-scripts.ts';
import type { ReportSection } from '../../explain/report/section.ts';
import { significantDigitsText } from '../../report/numbers.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { millisecondsText } from '../../words/duration.ts';
import { sentences } from '../../words/list.ts';
import { countText } from '../../words/number.ts';
import type { Advice, Change } from './advice.ts';
import { type Flags, flagsIn, settingsSnippet } from './distributions.ts';
import type { Rollout, RolloutStep } from './rollout.ts';
import { timeoutsText } from './timeouts-sections.ts';

const ORDERS: Readonly<Record<Rollout['order'], string>> = {
  'leader-last': 'restart one member at a time, the leader last',
  operator: 'the operator restarts one member at a time',
  together: 'restart all members at once, since there is no quorum to keep',
  transfer: 'transfer the leadership',
  apiservers: 'restart one API server at a time',
};

interface RolloutOptions {
  readonly scenario: ResolvedScenario;
  /** Leaves out the shell scripts. */
  readonly isBrief?: boolean;
}

/** How to make a change, and what that costs clients; nothing for a change without a rollout. */
export function rolloutSection(
  { kind, to, timeouts, rollout }: Change,
  { scenario, isTradeOff, isBrief = false }: RolloutOptions & { readonly isTradeOff: boolean },
): readonly ReportSection[] {
  if (rollout === undefined) return [];
  if (timeouts) {
    const what = `${isTradeOff ? 'the trade-off' : 'timeouts'} ${timeoutsText(timeouts)}`;
    return [sectionOf(what, rollout, restartSnippets(rollout, {}, { scenario, isBrief }))];
  }
  const { members } = scenario.cluster;
  const names = to.split(',').map((name) => members.find((each) => each.name === name)?.etcdName ?? name);
  const snippet =
    kind === 'leader'
      ? `# Moves the leader:\n${moveLeaderScript({ name: names[0]! })}`
      : `# Prints the flag for every kube-apiserver:\n${endpointsScript(names)}`;
  return [sectionOf(`${kind} ${to}`, rollout, isBrief ? [] : [snippet])];
}

/** How to apply the fix (`health.cure`) of an unhealthy cluster; empty if the fix changes no flag. */
export function fixRolloutSection({ health, fixRollout }: Advice, options: RolloutOptions): readonly ReportSection[] {
  if (fixRollout === undefined) return [];
  // The timeouts are left out here, since the rollout's steps set them.
  const flags = flagsIn(health.cure.map(({ flags, timeouts }) => (timeouts ? '' : flags)).join(' '));
  const alarm = alarmSnippet(flags, options);
  return [sectionOf('the fix', fixRollout, [...restartSnippets(fixRollout, flags, options), ...alarm])];
}

/**
 * The script that disarms NOSPACE after a fix of the quota or of compaction, since no flag does. OpenShift has its own
 * procedure.
 */
function alarmSnippet(flags: Flags, { scenario: { cluster }, isBrief }: RolloutOptions): readonly string[] {
  const makesRoom = !('quota-backend-bytes' in flags);
  if (cluster.distribution === 'openshift' || (makesRoom && !('auto-compaction-mode' in flags))) return [];
  if (isBrief) return ['# Then, if NOSPACE is active, disarm it with the script in the report.'];
  const what = makesRoom ? 'saves a snapshot, discards the history, defragments and disarms' : 'disarms it';
  return [`# Then, if NOSPACE is active, this ${what}:\n${noSpaceScript({}, { makesRoom })}`];
}

function sectionOf(
  what: string,
  { order, isSafe, steps, inOneStep }: Rollout,
  snippets: readonly string[],
): ReportSection {
  const rows = [
    ...steps.map((step, i) => ({ name: steps.length > 1 ? `step ${i + 1}` : 'the rollout', step })),
    ...(inOneStep ? [{ name: 'in one step instead', step: inOneStep }] : []),
  ];
  const [first] = steps;
  const firstStep = first!.preVote ? 'enable PreVote first' : 'take two steps';
  return {
    question: ['How to roll out ', { setting: what }, '?'],
    answer: isSafe
      ? `To roll out ${what}: ${steps.length > 1 ? `${firstStep}, and in each step ` : ''}${ORDERS[order]}.`
      : `No safe way was found to roll out ${what}.`,
    reason: sentences(
      isSafe ? '' : harmText(first!, order),
      inOneStep && `Do not take it in one step. ${harmText(inOneStep, order)}`,
      steps.length > 1 ? 'Finish each step on all members before you begin the next.' : '',
    ),
    table: {
      head: [`in ${first!.seeds} seeds`, 'unsafe seeds', 'longest without a leader', 'failed requests', 'longest wait'],
      rows: rows.map(({ name, step }) => ({
        cells: [
          name,
          String(step.unsafeSeeds),
          millisecondsText(step.leaderlessMs),
          `${significantDigitsText(step.failed, 2)} of ${countText(step.writes)}`,
          millisecondsText(step.longestWaitMs),
        ],
      })),
    },
    commands: isSafe ? snippets : [],
    notes: [],
  };
}

/** Why a step is not recommended. */
function harmText({ unsafeSeeds, seeds, leaderlessMs, limitMs }: RolloutStep, order: Rollout['order']): string {
  if (unsafeSeeds === 0) return 'More requests would fail.';
  const what =
    order !== 'together' && leaderlessMs > limitMs
      ? `there was no leader for up to ${millisecondsText(leaderlessMs)}, where an election takes ${millisecondsText(limitMs)} at most`
      : 'it did not end with a steady leader';
  return `In ${unsafeSeeds} of ${seeds} seeds, ${what}.`;
}

/** The settings of each step, and the script that paces the restarts. @param others flags that come with the first step */
function restartSnippets(
  { order, steps }: Rollout,
  others: Flags,
  { scenario: { cluster }, isBrief }: RolloutOptions,
): readonly string[] {
  // kubeadm does not manage an external etcd, and rejects settings for it.
  const form = cluster.distribution === 'kubeadm' && cluster.topology !== 'stacked' ? undefined : cluster.distribution;
  let flags = others;
  const settings = steps.map(({ timeouts, preVote }, i) => {
    // Later steps repeat the earlier flags, since a list of them may replace the one before.
    flags = {
      ...flags,
      ...(preVote && { 'pre-vote': 'true' }),
      ...(timeouts && {
        'heartbeat-interval': String(timeouts.heartbeatMs),
        'election-timeout': String(timeouts.electionMs),
      }),
    };
    return `${steps.length > 1 ? `# Step ${i + 1}\n` : ''}${settingsSnippet(flags, form)}`;
  });
  settings[0] = `# Save a snapshot of etcd and a copy of its present settings first.\n${settings[0]}`;
  if (isBrief || order !== 'leader-last') return settings;
  const heading = `# Run this${steps.length > 1 ? ' for each step' : ''}. It names each member to restart, and checks the quorum and the restart:`;
  return [...settings, `${heading}\n${ROLLING_RESTART_SCRIPT}`];
}
