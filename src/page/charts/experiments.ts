/*
 * Measurements of real clusters, bundled from results/reproduce/. The page shows a measured value beside a run that has
 * the same settings. "The thesis" is the study of etcd load balancing whose experiment etcdsim reproduces.
 */
import type { ReproduceRow } from '../../run/result.ts';
import { SHIPPED } from '../navigation/shipped.ts';
import type { Experiment } from './measured.ts';

const RESULTS = import.meta.glob<readonly ReproduceRow[]>(
  ['../../../results/reproduce/latency.json', '../../../results/reproduce/thesis-init.json'],
  { import: 'rows', eager: true },
);

function rowsOf(suite: string): readonly ReproduceRow[] {
  return RESULTS[`../../../results/reproduce/${suite}.json`] ?? [];
}

const OPERATIONS: Readonly<Record<string, string>> = {
  put: 'for a write',
  txn: 'for a transaction',
  lget: 'for a linearizable read',
  sget: 'for a serializable read',
};

/** Each entry pairs a built-in scenario with the measurements of the experiment that it models. */
export const EXPERIMENTS: readonly Experiment[] = [
  {
    text: SHIPPED.get('thesis-init-time')!,
    rows: rowsOf('thesis-init'),
    describe: ({ name }) => (name === 'initialisation time' ? 'to start' : undefined),
    source: 'thesis, table 6.1',
  },
  {
    text: SHIPPED.get('latency-sequential')!,
    rows: rowsOf('latency'),
    describe({ name }) {
      const [operation = '', statistic] = name.split(' ');
      // Only rows such as `put median` apply. The other rows were measured with additional settings.
      if (!(operation in OPERATIONS) || !/^\w+ (median|mean)$/.test(name)) return undefined;
      return `${OPERATIONS[operation]} (${statistic})`;
    },
    source: 'etcd 3.4, three members',
  },
];
