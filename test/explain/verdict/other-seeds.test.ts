// @module-tag long
import { expect, test } from 'vitest';
import { invokeOn } from '../../cli/invoke-scenario.ts';

const withFault = (fault: string): string => `
name: transfer
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 5ms } } }
workload: { kind: open-loop, operations: put, rate: 50/s }
faults: [${fault}]
stop: { after: 20s }
`;

test('a transfer that harms only other seeds is not blamed for a slowdown of this run', async () => {
  const { text } = await invokeOn('run', withFault('{ at: 5s, action: move-leader, target: m2 }'), '--jobs', '1');
  expect(text).toContain('No request failed');
  expect(text).not.toContain('caused');
  // Other seeds lose no more than a request or two, which is too little for blame, but is not nothing.
  expect(text).toContain('made no significant difference');
});

test('a fault that slows this run down is still blamed', async () => {
  const { text } = await invokeOn(
    'run',
    withFault('{ at: 1s, action: egress-delay, target: m1, delay: 15ms }'),
    '--jobs',
    '1',
  );
  expect(text).toContain('caused a higher latency');
});

test('a slow call long after the faults is not blamed on them, if the run without faults has such calls too', {
  tags: 'slow',
}, async () => {
  const scenario = JSON.stringify({
    name: 'stray',
    seed: 4,
    cluster: { members: 3, leader: 'm1', apiservers: 1 },
    network: { members: { egress: { delay: '5ms' } } },
    workload: { kind: 'kubernetes', nodes: 10, pods: '0.5/s' },
    faults: [
      { at: '5s', action: 'defragment', target: 'follower' },
      { at: '7s', action: 'defragment', target: 'm3' },
      { at: '19s', action: 'pause', target: 'follower', for: '500ms' },
    ],
    stop: { after: '54s' },
  });
  const { text } = await invokeOn('run', scenario, '--explain', '--jobs', '1');
  expect(text).toContain('Twelve API calls took over 100 ms');
  expect(text).toContain('No significant cause of the slow responses');
  expect(text).not.toMatch(/\) caused|would each have caused/);
});
