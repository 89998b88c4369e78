import { expect, test } from 'vitest';
import { parseScenario, runScenario, type Workload } from '../../../src/index.ts';

type Start = (env: Parameters<Workload['start']>[0], options?: { readonly size?: number }) => void;

/** Functions whose `Function.length` is 2, 1 and 0. */
const STARTS: [string, Start][] = [
  ['two parameters', (env, options) => env.report('size', 'count', options?.size ?? 1)],
  ['a default for its options', (env, { size = 1 } = {}) => env.report('size', 'count', size)],
  ['rest parameters', (...[env, options]) => env.report('size', 'count', options?.size ?? 1)],
];

function reportedSize(start: Start, workload: string): unknown {
  const text = `{ name: x, workload: ${workload}, stop: { after: 10ms } }`;
  const own: Workload = { kind: 'own', summary: 'reports its size', start };
  return runScenario(parseScenario(text, { plugIns: [own] })).result.metrics['size']?.value;
}

test.each(STARTS)('a workload receives undeclared options from the scenario if start() has %s', (_, start) => {
  expect(reportedSize(start, '{ kind: plug-in, name: own, options: { size: 20 } }')).toBe(20);
  expect(reportedSize(start, '{ kind: own, options: { size: 20 } }')).toBe(20);
  expect(reportedSize(start, '{ kind: own }')).toBe(1);
});
