/*
 * Compares the simulated client with Go's clientv3 under faults. A *situation* is a named scenario with a fault.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { LEASE_COUNTS } from '../../../analysis/verify/observed.ts';
import type { Operation } from '../../../model/client/index.ts';
import { Observations } from '../../../model/observations.ts';
import { isOfFamily, parseMetric } from '../../../run/measuring/metric-key.ts';
import { runScenario } from '../../../run/run.ts';
import { mean, median, quantile } from '../../../run/statistics/statistics.ts';
import type { ResolvedScenario } from '../../../scenario/index.ts';
import { measurements, RAW_MEASUREMENTS, yamlData } from '../measurements.ts';
import { average } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** One metric in one situation. `client` and `server` are versions; `trials` has one value per trial, separated by spaces. */
type Row = Readonly<Record<'situation' | 'client' | 'server' | 'metric' | 'trials', string>>;

const situations = yamlData<readonly Readonly<Record<string, unknown>>[]>('clientv3/situations');

/** The accepted error in a count of leases, out of nine. */
const LEASE_TOLERANCE = 1.5;
/** The margin around the simulated p10 to p90: this ratio of the measured value, but at least this count or these seconds. */
const SLACK = { ratio: 0.1, count: 3, s: 1 } as const;
/** In this situation, a race decides how many of 40 leases expire, so the mean of a few trials says little. */
const RACY_SITUATION = 'lease-leader-wakes';

function runsOf({ situation, client, server }: Row): Runs {
  const sections = Object.entries(situations().find(({ name }) => name === situation)!);
  return {
    scenario: 'reproduce/verify',
    set: {
      ...Object.fromEntries(sections.map(([section, value]) => [section, JSON.stringify(value)])),
      'cluster.version': server,
      'client.version': client,
    },
    replications: 20,
    simulate: (scenario, replication) => [simulate(scenario, replication)],
  };
}

/** Runs a situation once, and returns the metrics of its watches, leases and calls under the names of the measured table. */
function simulate(scenario: ResolvedScenario, replication: number): RunMetrics {
  const observations = new Observations();
  const calls: Operation[] = [];
  observations.subscribe('clients', (event) => {
    if (event.kind === 'operation-ended') calls.push(event.operation);
  });
  const { startUs, result } = runScenario(scenario, { replication, document: {}, version: '', observations });
  const ofStreams = Object.entries(result.metrics).flatMap(([name, { value }]) => {
    const { family, labels, statistic } = parseMetric(name);
    if (family === 'watch_event_latency_*' && statistic === 'max') return [[`${labels.subject}_late_s`, value / 1000]];
    return isOfFamily(name, ...LEASE_COUNTS) ? [[name, value]] : [];
  });
  const own = calls.filter(({ invokedUs }) => invokedUs >= startUs);
  return { ...Object.fromEntries(ofStreams), ...callMetrics(own, scenario, startUs) };
}

/**
 * Counts slow and failed calls. `last_failure_s` runs from the fault to the start of the last failed call. `back_s` runs from
 * the end of the fault to the first successful response of a member that it hit.
 */
function callMetrics(calls: readonly Operation[], { faults }: ResolvedScenario, startUs: number): RunMetrics {
  const injectionUs = startUs + faults[0]!.atUs;
  const healedUs = injectionUs + faults[0]!.forUs;
  const failed = calls.flatMap(({ outcome, ...call }) => (outcome.kind === 'error' ? { ...call, ...outcome } : []));
  const failures = (kind: string, atDeadline: boolean): number =>
    failed.filter(({ request, code }) => request.kind === kind && (code === 'DeadlineExceeded') === atDeadline).length;
  const firstAfterHealing = calls.find(
    ({ outcome, returnedUs }) =>
      returnedUs >= healedUs &&
      outcome.kind !== 'error' &&
      faults.some(({ target }) => target === outcome.header.member),
  );
  return {
    over_1s: calls.filter(({ invokedUs, returnedUs }) => returnedUs - invokedUs > 1e6).length,
    put_failed_deadline: failures('put', true),
    put_failed_other: failures('put', false),
    get_failed_deadline: failures('range', true),
    get_failed_other: failures('range', false),
    last_failure_s: Math.max(0, ...failed.map(({ invokedUs }) => invokedUs - injectionUs)) / 1e6,
    back_s: ((firstAfterHealing ?? calls.at(-1)!).returnedUs - healedUs) / 1e6,
  };
}

/** Compares counts of leases by their means, and all other metrics by their medians. */
function measurementOf({ metric: name, trials, ...cell }: Row, runs: Runs): Measurement {
  const values = trials.split(' ').map(Number);
  const unit = name.endsWith('_s') ? 's' : 'count';
  const common = { name, cell, unit, absolute: true };
  if (isOfFamily(name, ...LEASE_COUNTS) && cell.situation !== RACY_SITUATION) {
    return { ...common, measured: mean(values), simulated: average(runs, name), tolerance: LEASE_TOLERANCE };
  }
  const measured = median(values);
  const slack = Math.max(SLACK.ratio * measured, SLACK[unit]);
  return {
    ...common,
    measured,
    // So small a value is noise. This flag lifts the usual cap on the tolerance, which is half the measured value.
    isOneTrial: measured <= slack,
    simulated(results) {
      const all = results.values(runs, name);
      return { mean: median(all), ciLow: quantile(all, 0.1), ciHigh: quantile(all, 0.9), n: all.length };
    },
    tolerance: ({ mean: middle, ciLow, ciHigh }) => slack + (measured < middle ? middle - ciLow : ciHigh - middle),
  };
}

const rows = measurements<Row>('clientv3/measured', RAW_MEASUREMENTS);
const groups = [
  ...Map.groupBy(rows, ({ situation, client, server }) => `${situation} ${client} ${server}`).values(),
].map((own) => ({ own, runs: runsOf(own[0]!) }));

export const clientv3: Suite = {
  name: 'clientv3',
  summary: "Go's clientv3 under faults: failed calls, lost leases and late watch events",
  runs: groups.map(({ runs }) => runs),
  figures: groups.flatMap(({ own, runs }) => own.map((row) => measurementOf(row, runs))),
  notes: [
    `Of nine leases, the means are compared. Accepted: ${LEASE_TOLERANCE} leases.`,
    'Otherwise the medians are, and the interval is the p10 to p90 of the runs. Accepted: that interval, widened by 10 %, and by at least 3 or 1 s.',
    'measurements/README.md defines the metrics.',
  ],
};
