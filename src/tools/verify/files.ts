/*
 * The files that `etcdsim verify --out` writes: the comparison of the simulation with real etcd, and one folder per trial.
 * A trial's *history* is every request with its response, as the linearizability checker reads it.
 */

import type { RecordedOperation } from '../../checking/history/index.ts';
import { manifestJson } from '../../cli/output/manifest.ts';
import { version } from '../../cli/package-info.ts';
import { log } from '../../engine/index.ts';
import { AGREEMENT_COLUMNS } from '../../report/agreement-columns.ts';
import { csvOf } from '../../report/csv.ts';
import { toJson } from '../../report/json.ts';
import { colors } from '../../report/table.ts';
import { quantile } from '../../run/statistics/statistics.ts';
import { changed } from '../../scenario/change.ts';
import type { JudgedTrial, TrialComparison, VerifyRow } from './comparison.ts';
import { dataRows } from './data-rows.ts';
import type { Machine } from './machine.ts';
import type { VerifyPlan } from './plan.ts';
import { verifyText } from './text.ts';

export function verifyCsv(rows: readonly VerifyRow[]): string {
  return csvOf(rows, {
    name: ({ name }) => name,
    ...AGREEMENT_COLUMNS,
    outcome: ({ outcome }) => outcome,
    accepted_low: ({ acceptedLow }) => acceptedLow,
    accepted_high: ({ acceptedHigh }) => acceptedHigh,
    lower_bound: ({ isLowerBound = false }) => isLowerBound,
  });
}

/** The content of each file, by its path in the output folder. */
export function verifyFiles(plan: VerifyPlan, comparison: TrialComparison, machine: Machine): Record<string, string> {
  const { trials, simulated } = comparison;
  const rows = dataRows(comparison, plan.scenario.name);
  const ofTrials = trials.flatMap((trial, i) =>
    Object.entries(trialFiles(trial)).map(([name, text]) => [`trial-${i + 1}/${name}`, text]),
  );
  return {
    'verify.txt': verifyText(comparison, plan, colors(false)),
    'verify.csv': verifyCsv(rows),
    'verify.json': toJson(rows),
    'assertions.json': toJson(comparison.assertions),
    ...(comparison.steps.length > 0 && { 'steps.json': toJson(comparison.steps) }),
    'scenario.yaml': plan.text,
    ...(plan.calibration && { 'cpu-calibration.json': toJson(plan.calibration) }),
    ...Object.fromEntries(ofTrials),
    'manifest.json': manifestJson('verification', {
      version: version(),
      seed: plan.scenario.seed,
      replications: simulated.length,
      trials: trials.length,
      etcd: machine.etcd.version,
      clientv3: machine.driver?.version,
      kubernetes: machine.kubernetes?.version,
      network: machine.network,
      congestionControl: machine.congestionControl,
      // Scripts expect a median and a sigma for the disk in the manifest. The simulation itself draws from the samples.
      scenario: changed(plan.document, { 'cluster.disk': { fsync: { lognormal: lognormalOf(machine.fsync) } } }),
      fsyncSamplesUs: machine.fsync.samplesUs,
    }),
  };
}

/** The p90 of a normal distribution, in standard deviations. */
const P90 = 1.2816;

/** The lognormal distribution with the median and the p90 of the samples. */
function lognormalOf({ medianUs, samplesUs }: Machine['fsync']): { readonly median: string; readonly sigma: number } {
  const sigma = Number((log(quantile(samplesUs, 0.9) / medianUs) / P90).toFixed(2));
  return { median: `${medianUs}us`, sigma: Math.max(0.01, sigma) };
}

/** The files of one trial, by name. Its history is among them unless it is linearizable. */
export function trialFiles({ trial, values, trouble, history }: JudgedTrial): Record<string, string> {
  const { requests, conditions, timeline, failures, files, overhead } = trial;
  const isHistoryInDoubt = trial.history !== undefined && history !== 'linearizable';
  return {
    ...files,
    ...(isHistoryInDoubt && { 'history.jsonl': historyJsonl(trial.history) }),
    'requests.csv': csvOf(requests, {
      issued_ms: ({ sentUs }) => sentUs / 1000,
      latency_ms: ({ sentUs, endedUs }) => (endedUs === undefined ? undefined : (endedUs - sentUs) / 1000),
      client: ({ client }) => client,
      request: ({ kind }) => kind,
      member: ({ member }) => member,
      error: ({ error }) => error,
    }),
    'trial.json': toJson({
      values,
      inconclusive: trouble,
      conditions: { ...conditions, ...overhead },
      history,
      failures,
      timeline,
    }),
  };
}

/**
 * A history in the format of `etcdsim check --history`. Requests of the setup have negative times, which that format does not
 * allow, so all times are shifted.
 */
function historyJsonl(history: readonly RecordedOperation[]): string {
  const originUs = history.reduce((earliest, { invokedUs }) => Math.min(earliest, invokedUs), 0);
  const lines = history.map(({ invokedUs, returnedUs, ...operation }) => {
    const times = {
      invokedUs: invokedUs - originUs,
      returnedUs: returnedUs === undefined ? undefined : returnedUs - originUs,
    };
    return `${JSON.stringify({ ...operation, ...times })}\n`;
  });
  return lines.join('');
}
