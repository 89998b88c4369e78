// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { emptyFolder } from '../cli/invoke.ts';
import { property } from './property.ts';

/* A write takes three to five one-way delays, so 20 writes take under 0.3 s at 1 ms, and over 3 s at 50 ms. */

property('a cell that ends before its fault is injected is flagged in every output and never ranked best', {
  of: fc.record({
    action: fc.constantFrom('crash', 'pause', 'power-off'),
    atMs: fc.integer({ min: 1000, max: 2000 }),
    delays: fc.shuffledSubarray(['1ms', '50ms', '90ms'], { minLength: 3 }),
    metric: fc.constantFrom('no_writes', 'wait_mean', 'errors'),
    replications: fc.constantFrom('1', '2'),
  }),
  cases: 2,
  sometimes: ['the others are compared'],
  async holds({ action, atMs, delays, metric, replications }, bench, saw) {
    const faults = [{ at: `${atMs}ms`, action, target: 'leader', for: '3s' }];
    const file = bench.save({ name: 'late', workload: { kind: 'sequential', operations: 'put', count: 20 }, faults });
    const args = [file, '--vary', `delay=${delays}`, '--metrics', metric, '--replications', replications];
    const out = emptyFolder();
    const read = (name: string) => readFileSync(join(out, name), 'utf8');
    const { stdout } = await bench.etcdsim('sweep', ...args, '--baseline', '50ms', '--out', out);
    expect(stdout.replace(/\s+/g, ' ')).toContain('runs ended before faults[0]');
    expect(stdout).toMatch(/^1 ms .* not comparable/m);
    for (const name of ['sweep.svg', 'paper.svg']) expect(read(name)).toContain('>*<');
    expect(read('sweep.csv')).toMatch(new RegExp(`,not_injected$.*^1,[^\\n]*,${replications}$`, 'ms'));
    for (const { axes, notInjected, ratio } of JSON.parse(read('sweep.json'))) {
      if (axes.delay_ms === 1) expect([notInjected, ratio]).toEqual([Number(replications), undefined]);
      else expect(notInjected).toBeUndefined();
    }
    // Compare the cells first as separate designs, and then along the axis.
    for (const baseline of ['50ms', 'delay=50ms']) {
      const compared = await bench.etcdsim('compare', ...args, '--baseline', baseline, '--format', 'json');
      for (const { axes, hasUnequalFaults = false, best } of JSON.parse(compared.stdout)) {
        expect(hasUnequalFaults).toBe(axes.delay_ms === 1);
        expect(best).not.toBe('1 ms delay');
        saw('the others are compared', !hasUnequalFaults);
      }
    }
  },
});
