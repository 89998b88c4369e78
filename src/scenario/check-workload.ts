/*
 * Checks a scenario's workload, which is what the clients send, against the rest of the scenario.
 *
 * In a `CheckContext`, `file` has the scenario's parsed values, `isInvalid` says whether a key could not be parsed, and `add`
 * reports a problem.
 */

import { type OptionValues, optionProblems, optionValues } from '../engine/index.ts';
import { fullVersionOf, patchOf } from '../model/etcd/release.ts';
import {
  ELECTION_OPTIONS,
  type LeaderElectionConfig,
  RETRY_JITTER_RATIO,
} from '../model/workload/apiserver/leader-elector.ts';
import { KUBERNETES_RELEASES } from '../model/workload/apiserver/release.ts';
import { MAX_EXISTING_KEYS } from '../model/workload/existing-keys.ts';
import type { OPTIONS as KUBERNETES_OPTIONS } from '../model/workload/kubernetes/options.ts';
import { mixed } from '../model/workload/mixed/index.ts';
import { OPERATIONS } from '../model/workload/mixed/operations.ts';
import { STREAM_OPTIONS, type StreamChoice } from '../model/workload/mixed/stream.ts';
import { OPERATION_OPTIONS } from '../model/workload/operation-source.ts';
import { durationText } from '../words/duration.ts';
import { countText } from '../words/number.ts';
import { type CheckContext, checkName } from './check-context.ts';
import { checkChoice, checkOptions } from './check-options.ts';
import { checkSharedKeys } from './check-shared-keys.ts';
import { checkStrayKeys } from './check-stray-keys.ts';
import { namesOf } from './choices.ts';
import { DEFAULT_VERSION } from './cluster.ts';
import { isMap, type KeyPath, valueAt } from './path.ts';
import { resolveRaft, resolveRelease } from './resolve.ts';

/** Checks the workload and the balancer with their options, and that the run ends. */
export function checkWorkload(context: CheckContext): void {
  const { client, workload } = context.file;
  const { workloads } = context.choices;
  if (client?.balancer !== undefined) checkChoice(context, 'balancer', client.balancer, ['client', 'balancer']);
  if (workload?.kind === undefined || workload.options === undefined) {
    checkStrayKeys(context, { path: ['workload'], by: 'kind', known: ['kind'], choices: workloads });
    return;
  }
  const { kind, options } = workload;
  const path = ['workload', 'kind'];
  if (!checkName(context, { path, name: kind, what: 'workload', known: namesOf(workloads) })) return;
  const { options: declared = {}, isEndless } = workloads.find(({ name }) => name === kind)!;
  if (declared === mixed.options) checkStreamsWithoutOperation(context, options['streams']);
  if (!checkOptions(context, declared, options, { path: ['workload'], others: ['kind'] })) return;
  const values = optionValues(declared, options);
  checkEnd(context, { isEndless: isEndless?.(values) ?? false, hasCount: 'count' in declared });
  checkValueSize(context, values['valueSizeBytes']);
  if (declared['existing-keys'] === OPERATION_OPTIONS['existing-keys']) checkExistingKeys(context, values);
  if (declared === mixed.options) {
    const streams = values['streams'] as Record<string, StreamChoice>;
    checkSharedKeys(context, streams);
    for (const [name, { atUs }] of Object.entries(streams)) checkStartTime(context, ['streams', name, 'at'], atUs);
  }
  if (kind === 'kubernetes') {
    checkApiserverNumbers(context, values);
    checkListsFromCache(context, values as OptionValues<typeof KUBERNETES_OPTIONS>);
    checkStartTime(context, ['roll-out-at'], values['rollOutAtUs'] as number | undefined);
  }
  if (Object.keys(ELECTION_OPTIONS).every((key) => key in declared))
    checkElection(context, values as LeaderElectionConfig);
}

function checkStreamsWithoutOperation(context: CheckContext, streams: unknown): void {
  const known = Object.keys(STREAM_OPTIONS);
  for (const [name, stream] of Object.entries(isMap(streams) ? streams : {})) {
    if (valueAt(stream, ['operation']) !== undefined) continue;
    checkStrayKeys(context, { path: ['workload', 'streams', name], by: 'operation', known, choices: OPERATIONS });
  }
}

/** Warns of a stream or rollout that is due when the run is over. @param option its path within the workload */
function checkStartTime({ file, add }: CheckContext, option: readonly string[], atUs: number | undefined): void {
  const endUs = file.stop?.afterUs;
  if (endUs === undefined || atUs === undefined || atUs < endUs) return;
  add({
    path: ['workload', ...option],
    message: 'would begin after the end of the run',
    hint: 'raise stop.after, or begin sooner',
    isWarning: true,
    isCorrected: true,
  });
}

function checkExistingKeys({ add }: CheckContext, { existingKeys, keySpace }: Readonly<Record<string, unknown>>): void {
  if (!existingKeys || Number(keySpace) <= MAX_EXISTING_KEYS) return;
  add({
    path: ['workload', 'key-space'],
    message: `expected at most ${countText(MAX_EXISTING_KEYS)} keys with existing-keys, found ${countText(Number(keySpace))}`,
    hint: 'lower key-space, or leave out existing-keys; cluster.prefill makes a database large',
  });
}

/** Checks the durations of Kubernetes' leader election. Source: client-go/tools/leaderelection (NewLeaderElector). */
function checkElection({ add }: CheckContext, election: LeaderElectionConfig): void {
  const { leaderElectLeaseDurationUs: leaseUs, leaderElectRenewDeadlineUs: deadlineUs } = election;
  const minDeadlineUs = RETRY_JITTER_RATIO * election.leaderElectRetryPeriodUs;
  if (deadlineUs > minDeadlineUs && deadlineUs < leaseUs) return;
  const expected =
    deadlineUs >= leaseUs
      ? `less than leader-elect-lease-duration (${durationText(leaseUs)})`
      : `more than ${RETRY_JITTER_RATIO} times leader-elect-retry-period (${durationText(minDeadlineUs)})`;
  add({
    path: ['workload', 'leader-elect-renew-deadline'],
    message: `expected ${expected}, found ${durationText(deadlineUs)}`,
    hint: 'the controller manager and the scheduler would not start; change the three durations together',
  });
}

/** Checks an option that selects an API server by its number, from 1. */
export function checkApiserverNumber({ file, add, isInvalid }: CheckContext, path: KeyPath, number: unknown): void {
  const apiservers = file.cluster?.apiservers ?? 1;
  if (isInvalid('cluster.apiservers') || typeof number !== 'number' || number <= apiservers) return;
  const message = `expected the number of an API server, at most ${apiservers}, found ${number}`;
  add({ path, message, hint: 'cluster.apiservers says how many there are' });
}

/** Checks the workload's options that select an API server. With `starts`, the control plane starts during the run. */
function checkApiserverNumbers(context: CheckContext, values: Readonly<Record<string, unknown>>): void {
  const { users, leaseHolders, starts } = values as OptionValues<typeof KUBERNETES_OPTIONS>;
  checkApiserverNumber(context, ['workload', 'users', 'apiserver'], users.apiserver);
  if (!starts) checkApiserverNumber(context, ['workload', 'lease-holders'], leaseHolders);
  else if (leaseHolders !== undefined && leaseHolders > 1) {
    const message = `expected 1, found ${leaseHolders}: a control plane that starts takes its leases there`;
    context.add({ path: ['workload', 'lease-holders'], message, hint: 'leave out lease-holders or starts' });
  }
}

/** The first patch releases whose progress notifications Kubernetes trusts. Source: apiserver/pkg/storage/feature/feature_support_checker.go. */
const TRUSTED_PROGRESS_SINCE: Readonly<Record<string, number>> = { '3.4': 31, '3.5': 13 };

/** Warns if the workload's lists are served from the watch cache, although a real API server would read them from so old an etcd. */
function checkListsFromCache(
  { file: { cluster }, members = [], add }: CheckContext,
  { version, podListsPerSec, probe, events }: OptionValues<typeof KUBERNETES_OPTIONS>,
): void {
  const listsPods = (podListsPerSec ?? probe?.listsPerSec) !== undefined && events !== 'only';
  if (!listsPods || !KUBERNETES_RELEASES[version].listsFromCache) return;
  const releases = members.map((member) =>
    resolveRelease(member, { version: cluster?.version ?? DEFAULT_VERSION, patch: cluster?.patch }),
  );
  const old = releases.find((release) => patchOf(release) < (TRUSTED_PROGRESS_SINCE[release.version] ?? 0));
  if (old === undefined) return;
  add({
    path: podListsPerSec === undefined ? ['workload', 'probe', 'lists'] : ['workload', 'pod-lists'],
    message:
      `these lists are served from the watch cache in the simulation, but with etcd ${fullVersionOf(old)} a real API server reads ` +
      'them from etcd, which is a much higher load',
    hint: `Kubernetes ${version} needs etcd ${old.version}.${TRUSTED_PROGRESS_SINCE[old.version]} or later to serve lists from its watch cache`,
    isWarning: true,
  });
}

function checkEnd(
  { file, add, isInvalid }: CheckContext,
  { isEndless, hasCount }: { readonly isEndless: boolean; readonly hasCount: boolean },
): void {
  if (isInvalid('stop.after') || isInvalid('stop.when-done') || file.stop?.afterUs !== undefined) return;
  const hint = 'write stop: {after: 60s}';
  if (file.stop?.whenDone === false) {
    const message = 'expected stop.after where when-done is false, found nothing: the run would never end';
    add({ path: ['stop', 'when-done'], message, hint });
  } else if (isEndless) {
    const message = `missing; expected ${hasCount ? 'count or stop.after' : 'stop.after'}: the run would never end`;
    add({ path: ['workload'], atKey: true, message, hint });
  }
}

/** @param sizeBytes undefined if the workload has no such option */
function checkValueSize({ file, add, isInvalid }: CheckContext, sizeBytes: unknown): void {
  if (typeof sizeBytes !== 'number' || isInvalid('cluster.raft')) return;
  const limit = resolveRaft(DEFAULT_VERSION, file.cluster?.raft).maxRequestBytes;
  if (sizeBytes <= limit) return;
  const message = `a value of ${sizeBytes} bytes exceeds max-request-bytes (${limit}): every write will be rejected`;
  add({ path: ['workload', 'value-size'], message, hint: 'see cluster.raft.max-request-bytes', isWarning: true });
}

/** Checks `warm-up`, the unmeasured start of a run. It needs a workload that reaches a steady state and never ends. */
export function checkWarmUp({ file, choices, add, isInvalid }: CheckContext): void {
  const { warmUp, workload, stop, faults = [] } = file as typeof file & { readonly warmUp?: number | 'auto' };
  if (warmUp === undefined || isInvalid('warm-up')) return;
  const complain = (message: string, hint: string) => add({ path: ['warm-up'], message, hint });
  const found = choices.workloads.find(({ name }) => name === workload?.kind);
  const { options: declared = {}, isEndless, beginsSteady } = found ?? {};
  if (found !== undefined && !isInvalid('workload') && optionProblems(declared, workload!.options ?? {}).length === 0) {
    const goesOn = isEndless?.(optionValues(declared, workload!.options ?? {})) ?? false;
    if (!goesOn) {
      const hint = 'count' in declared ? 'leave out count, and write stop: {after: 60s}' : 'leave out the warm-up';
      complain(`expected no warm-up before a workload that ends by itself, such as ${found.name}`, hint);
    } else if (beginsSteady) {
      complain(`expected no warm-up before ${found.name}, which begins in its steady state`, 'leave it out');
    }
  }
  if (typeof warmUp === 'number' && stop?.afterUs !== undefined && warmUp >= stop.afterUs) {
    complain('expected a warm-up that is over before the run ends', 'a larger stop.after leaves time to measure');
  }
  if (warmUp === 'auto' && faults.length > 0) {
    complain(
      'expected no faults with warm-up: auto, as they end the steady state',
      'give the warm-up a duration, such as 10s',
    );
  }
}
