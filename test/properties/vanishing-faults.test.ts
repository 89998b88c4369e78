// @module-tag slow
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { property } from './property.ts';
import type { Written } from './scenarios.ts';

const oneOf = fc.constantFrom;
const ONE_IN_A_BILLION = '0.0000001%';
/** The tolerance for noise: simultaneous events are ordered differently, which changes how requests are batched. */
const CHANCE = 0.06;

/** Negligible faults. The network faults make TCP simulate each packet instead of each message. */
const VANISHING: Readonly<Record<string, (egress: Written) => { egress?: Written; faults?: readonly Written[] }>> = {
  loss: () => ({ egress: { loss: ONE_IN_A_BILLION } }),
  duplicates: () => ({ egress: { duplicate: ONE_IN_A_BILLION } }),
  'loss at the leader, from some time on': () => ({
    faults: [{ at: '300ms', action: 'packet-loss', target: 'm1', ratio: ONE_IN_A_BILLION }],
  }),
  delay: ({ delay = '0us' }) => ({ egress: { delay: `${Number.parseInt(String(delay), 10) + 1}us` } }),
  'slow disk': () => ({ faults: [{ at: '0s', action: 'slow-disk', target: 'm1', factor: 1.000001 }] }),
  'slow clock': () => ({ faults: [{ at: '0s', action: 'clock-drift', target: 'm1', rate: 0.999999 }] }),
};

const cases = fc.record({
  fault: oneOf('loss', 'loss', ...Object.keys(VANISHING)),
  egress: oneOf<Written>(
    {},
    { delay: '2000us' },
    { delay: '15000us' },
    { delay: '15000us', jitter: '2ms' },
    { delay: '5000us', rate: '1Gbit' },
    { delay: '5000us', limit: 5000 },
  ),
  offload: oneOf<unknown>(1, 1, 'auto', 10),
  load: oneOf(
    { 'value-size': '256B', clients: 16, count: 400 },
    { 'value-size': '20KiB', clients: 4, count: 120 },
    { 'value-size': '200KiB', clients: 8, count: 48 },
    { 'value-size': '1MiB', clients: 1, count: 9 },
  ),
});

property('a negligible packet loss, delay or slowdown changes the mean latency by less than 6 %', {
  of: cases,
  cases: 5,
  examples: [{ fault: 'loss', egress: {}, offload: 1, load: { 'value-size': '200KiB', clients: 8, count: 48 } }],
  sometimes: ['large values were sent packet by packet'],
  async holds({ fault, egress, offload, load }, bench, saw) {
    const latencyWith = async (changes: ReturnType<(typeof VANISHING)[string]>): Promise<number> => {
      const { metrics } = await bench.run({
        name: 'vanishing',
        cluster: { leader: 'm1', disk: { fsync: '1ms' } },
        client: { balancer: { name: 'fixed', to: 'm2' } },
        network: { 'segment-offload': offload, members: { egress: { ...egress, ...changes.egress } } },
        workload: { kind: 'closed-loop', operations: 'put', ...load },
        faults: changes.faults ?? [],
      });
      expect(metrics['errors']!.value).toBe(0);
      return metrics['put_latency_mean']!.value;
    };
    const ratio = (await latencyWith(VANISHING[fault]!(egress))) / (await latencyWith({}));
    saw('large values were sent packet by packet', fault === 'loss' && load['value-size'] !== '256B');
    expect(Math.abs(ratio - 1)).toBeLessThan(CHANCE);
  },
});
