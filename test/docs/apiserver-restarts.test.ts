/* Tests the script that compares restarts of a real kube-apiserver with the simulator. */

import { expect, test } from 'vitest';
import { comparisonOf, type Measurement, measure, refusalOf } from '../../scripts/measure-apiserver-restarts.ts';

const costs = (seconds: number) => ({ cpuSec: seconds, readySec: seconds, listCpuSec: seconds });
const measurement = (pods: number, ...seconds: number[]): Measurement => ({
  pods,
  podBytes: 10_000,
  cores: 2,
  versions: { etcd: '3.6.18', kubernetes: 'v1.34.3' },
  trials: seconds.map(costs),
});

test('the held-out amount is compared with its stored prediction, and the others with the present model', () => {
  const measured = {
    empty: measurement(0, 2),
    large: measurement(10_000, 9, 5, 6),
    'held-out': measurement(20_000, 10),
  };
  const rows = comparisonOf({ measured, predicted: costs(7) }, ({ pods }) => costs(2 + pods / 3333.3));
  expect(rows).toMatchObject([
    { value: 'cpuSec', amount: 'empty', aim: 'met' },
    { real: 6, simulated: 5, error: '-17 %', aim: 'met', 'real ns/B': 40, 'simulated ns/B': 30 },
    { amount: 'held-out', simulated: 7, error: '-30 %', aim: 'missed' },
    ...['empty', 'large', 'held-out'].map((amount) => ({ value: 'readySec', amount, aim: 'met' })),
    ...['empty', 'large', 'held-out'].map((amount) => ({ value: 'listCpuSec', amount })),
  ]);
});

test('the held-out amount is measured once, after its prediction', () => {
  const calibrated = { measured: { empty: measurement(0, 2) } };
  const predicted = { ...calibrated, predicted: costs(7) };
  const scored = { ...predicted, measured: { ...predicted.measured, 'held-out': measurement(20_000, 10) } };
  const allowed = (command: string, amounts: string[]) =>
    [calibrated, predicted, scored].map((records) => refusalOf(records, command, amounts) === undefined);
  expect(allowed('measure', ['held-out'])).toEqual([false, true, false]);
  expect(allowed('predict', [])).toEqual([true, true, false]);
});

test('a real API server restarts on copies of a pod, and lists them all', {
  tags: ['etcd', 'kubernetes', 'slow'],
}, async () => {
  const { podBytes, trials } = await measure('etcd', { pods: 250, restarts: 1 });
  expect(podBytes).toBeGreaterThan(5000);
  expect(trials[0]!.cpuSec).toBeGreaterThan(trials[0]!.listCpuSec);
});
