// @module-tag long
import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { mean } from 'd3-array';
import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { measured } from '../measurements.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const read = (file: string): string => readFileSync(measured('kubernetes-1.34-running', file), 'utf8');
const trials: { rtt_ms: number; machine: string; measured_s: number }[] = parse(read('rollouts.csv'), {
  columns: true,
  cast: true,
});

test.each(trials.filter(({ machine }) => machine === 'quiet'))(
  'a rollout at an RTT of $rtt_ms ms is within a tenth of the time that real controllers took',
  (trial) => {
    const scenario = resolved(read('rollout.yaml'), { 'network.zones.rtt': `${trial.rtt_ms}ms` });
    const rolloutSec = (replication: number): number =>
      runScenario(scenario, { ...OPTIONS, replication }).result.metrics['rollout']!.value;
    const value = mean([0, 1, 2], rolloutSec)!;
    expect(Math.abs(value / trial.measured_s - 1)).toBeLessThan(0.1);
  },
);
