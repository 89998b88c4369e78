// @module-tag long
/* Compares the writes that fail after a leader's pause with the trials in measurements/long-pause/. */
import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { measured } from '../../measurements.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const read = (name: string) => readFileSync(measured('long-pause', name), 'utf8');
const rows: Record<'scenario' | 'etcd' | 'trials', string>[] = parse(read('failed-writes.csv'), { columns: true });

test.each(rows)(
  'in $scenario on etcd $etcd, as many writes fail as in most real trials',
  ({ scenario, etcd, trials }) => {
    const parsed = resolved(read(`${scenario}.yaml`).replace('cluster: {', `cluster: { version: ${etcd},`));
    const errorsIn = (replication: number) =>
      runScenario(parsed, { ...OPTIONS, replication }).result.metrics['errors']!.value;
    const simulated = [0, 1, 2, 3, 4].map(errorsIn).sort((a, b) => a - b)[2];

    // The simulated median lies between the lower median and the maximum of the trials, or at most 20 % below.
    const real = trials
      .split(' ')
      .map(Number)
      .sort((a, b) => a - b);
    expect(simulated).toBeGreaterThanOrEqual(0.8 * real[Math.floor((real.length - 1) / 2)]!);
    expect(simulated).toBeLessThanOrEqual(real.at(-1)!);
  },
);
