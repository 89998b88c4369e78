/* Compares the metrics of a real cluster with those of its *twin*, the simulation that `import` built from it. */

import { histogramQuantile } from '../../../model/metrics/histogram-quantile.ts';
import { readExposition } from '../exposition.ts';
import { SIZE } from '../facts/database.ts';
import { isNearSaturation } from '../facts/leases.ts';
import type { ImportedCluster } from '../imported.ts';
import { FSYNC, type Labels, type Samples } from '../samples.ts';
import type { TwinResult } from './twin.ts';

/** The metrics of a real or a simulated member. */
interface Measured {
  /** The latest scrape. */
  readonly now: Samples;
  /** The increase of the counters during `seconds`. */
  readonly gained: Samples;
  readonly seconds: number | undefined;
}

/**
 * What a match of this metric proves. Only `predicted` metrics validate the twin: `copied` and `fitted` ones were its inputs,
 * and no client sees the `internal` ones.
 */
export type Role = 'predicted' | 'copied' | 'fitted' | 'internal';

interface TwinMetric {
  readonly name: string;
  readonly role: Role;
  readonly unit: string;
  /** A difference up to this, in `unit`, counts as alike even if it exceeds `RELATIVE_TOLERANCE`. */
  readonly margin: number;
  readonly dependsOnDisk?: boolean;
  /** @returns undefined if it was not measured */
  of(measured: Measured): number | undefined;
}

const COMMIT = 'etcd_disk_backend_commit_duration_seconds';
const HANDLING = 'grpc_server_handling_seconds';
const APPLY = 'etcd_server_apply_duration_seconds';

const TWIN_METRICS: readonly TwinMetric[] = [
  {
    name: 'fsync, mean',
    role: 'copied',
    unit: 'ms',
    margin: 0.2,
    dependsOnDisk: true,
    of: ({ gained }) => meanMs(gained, FSYNC),
  },
  {
    name: 'fsync, p99',
    role: 'copied',
    unit: 'ms',
    margin: 1,
    dependsOnDisk: true,
    of: ({ gained }) => quantileMs(gained, FSYNC, 0.99),
  },
  {
    name: 'backend commit, mean',
    role: 'internal',
    unit: 'ms',
    margin: 1,
    dependsOnDisk: true,
    of: ({ gained }) => meanMs(gained, COMMIT),
  },
  {
    name: 'applying a write, mean',
    role: 'internal',
    unit: 'ms',
    margin: 0.3,
    of: ({ gained }) => meanMs(gained, APPLY, { version: 'v3' }),
  },
  ...['Put', 'Txn', 'Range'].map((method) => ({
    name: `${method}, mean`,
    role: 'predicted' as const,
    unit: 'ms',
    margin: 0.3,
    of: ({ gained }: Measured) => meanMs(gained, HANDLING, { grpc_method: method }),
  })),
  {
    name: 'CPU',
    role: 'fitted',
    unit: 'cores',
    margin: 0.03,
    of: (measured) => perSec(measured, 'process_cpu_seconds_total'),
  },
  // The tolerance is wide, since the database grows during the run.
  { name: 'database', role: 'copied', unit: 'MB', margin: 20, of: ({ now }) => inMegabytes(now.value(SIZE)) },
  { name: 'fsyncs', role: 'internal', unit: '1/s', margin: 1, of: (measured) => perSec(measured, `${FSYNC}_count`) },
];

/** A metric of every member, and of its twin. */
export interface ComparedMetric {
  readonly name: string;
  readonly role: Role;
  readonly unit: string;
  readonly values: readonly ComparedValue[];
}

export interface ComparedValue {
  readonly member: string;
  /** The real member's value; undefined if it was not measured. */
  readonly own: number | undefined;
  readonly twin: number | undefined;
  /** Undefined unless both were measured, and under the same conditions. */
  readonly isAlike: boolean | undefined;
}

/** Metrics that differ by less count as alike. */
const RELATIVE_TOLERANCE = 0.25;

/** Metrics that both the cluster and its twin have. */
export function compareWithTwin(
  { members, slowAtTimes }: Pick<ImportedCluster, 'members' | 'slowAtTimes'>,
  { scrapes, seconds }: TwinResult,
): readonly ComparedMetric[] {
  const twins = new Map(
    Object.entries(scrapes).map(([name, scrape]) => {
      const now = readExposition(scrape);
      return [name, { now, gained: now, seconds }];
    }),
  );
  return TWIN_METRICS.map(({ name, role, unit, margin, dependsOnDisk = false, of }) => ({
    name,
    // Nothing is fitted to a cluster near saturation.
    role: role === 'fitted' && isNearSaturation(members) ? 'internal' : role,
    unit,
    values: members.map((member): ComparedValue => {
      const [own, twin] = [of(member), of(twins.get(member.name)!)];
      // The run is too short for the slow phases of a disk, which the cluster's metrics include.
      const isIncomparable = dependsOnDisk && slowAtTimes.includes(member.name);
      if (own === undefined || twin === undefined || isIncomparable)
        return { member: member.name, own, twin, isAlike: undefined };
      const isAlike = Math.abs(own - twin) <= Math.max(margin, RELATIVE_TOLERANCE * own);
      return { member: member.name, own, twin, isAlike };
    }),
  })).filter(({ values }) => values.some(({ isAlike }) => isAlike !== undefined));
}

/** Minimum number of observations for a mean. */
const MIN_OBSERVATIONS = 20;

function meanMs(gained: Samples, histogram: string, labels: Labels = {}): number | undefined {
  const count = gained.value(`${histogram}_count`, labels) ?? 0;
  const sumSec = gained.value(`${histogram}_sum`, labels);
  return count < MIN_OBSERVATIONS || sumSec === undefined ? undefined : (sumSec / count) * 1000;
}

/** Undefined if too few observations lie below the quantile. */
function quantileMs(gained: Samples, histogram: string, quantile: number): number | undefined {
  const buckets = gained.histogram(histogram);
  const rank = quantile * (buckets.at(-1)?.cumulativeCount ?? 0);
  if (rank < MIN_OBSERVATIONS) return undefined;
  const bucketsUs = buckets.map(({ upToUs, cumulativeCount }) => ({ upperBound: upToUs, cumulativeCount }));
  return histogramQuantile(quantile, bucketsUs)! / 1000;
}

const inMegabytes = (bytes: number | undefined): number | undefined => (bytes === undefined ? undefined : bytes / 1e6);

function perSec({ gained, seconds }: Measured, counter: string): number | undefined {
  const total = gained.value(counter);
  return total === undefined || seconds === undefined ? undefined : total / seconds;
}
