/* `npm run types` verifies that no function of any view drops an argument. These tests check optional arguments at run time. */

import { expect, test } from 'vitest';
import { anything } from '../../../src/host/plug-ins/arguments.ts';
import { Guard } from '../../../src/host/plug-ins/guard.ts';
import { parseScenario, runScenario } from '../../../src/library.ts';
import type { WorkloadEnv } from '../../../src/model/workload/index.ts';

function resultOf(start: (env: WorkloadEnv) => void, more = '') {
  const text = `name: test\nworkload: { kind: mine }\nstop: { after: 20s }\n${more}`;
  return runScenario(parseScenario(text, { plugIns: [{ kind: 'mine', summary: 'a test', start }] })).result;
}

test('a view that would drop an argument does not compile', () => {
  const guard = new Guard({ isBalancer: false, file: 'mine.js', nowUs: () => 0 });
  const inner = { pair: (a: number, b?: number) => [a, b] };
  // @ts-expect-error: the second parameter has no check
  expect(guard.view(inner, { pair: { takes: [anything] } }).pair(1, 2)).toEqual([1, undefined]);
  expect(guard.view(inner, { pair: { takes: [anything, anything] } }).pair(1, 2)).toEqual([1, 2]);
});

test('report() and observe() pass on isLowerBound and meaning, and an invalid meaning gets a warning', () => {
  const meaning = { better: 'lower', isSpeed: true } as const;
  const { metrics, timeline } = resultOf((env) => {
    env.report('batch', 's', 2, { isLowerBound: true, meaning });
    env.observe('step', 'ms', 1, { meaning });
    env.report('odd', 's', 1, { meaning: { better: 'less' } } as never);
  });
  expect(metrics).toMatchObject({ batch: { isLowerBound: true, meaning }, step_mean: { meaning }, odd: { value: 1 } });
  expect(timeline.at(-1)!.text).toContain('better is "less"');
});

test('newClient() applies per-client keepalive settings', () => {
  const endsWith = (changes: object) => {
    const start = (env: WorkloadEnv) => {
      const client = env.programs[0].newClient('one', { name: 'fixed', options: { to: 'm1' } }, changes);
      const put = () =>
        client.request(
          { kind: 'put', key: 'k', value: { text: 'v', sizeBytes: 1 } },
          () => env.report('ended', 'count', 1),
          0,
        );
      client.dial(() => env.simulator.schedule(2e6, put, undefined));
    };
    return 'ended' in resultOf(start, 'faults: [{ at: 1s, action: pause, target: m1 }]').metrics;
  };
  expect([endsWith({}), endsWith({ keepaliveTimeUs: 10e6, keepaliveTimeoutUs: 1e6 })]).toEqual([false, true]);
});
