// @module-tag slow
/*
 * Checks the limits of drawn searches on seeds that the search has not seen. To check other or more searches, and to keep the counts:
 *
 *     DRAWN_CASES=1..20 DRAWN_TABLE=table.txt npx vitest run test/tools/limit/limits-hold.test.ts
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { drawnCases, recordCase } from '../../drawn-cases.ts';

const FRESH_RUNS = 100;
const MIN_PASSES = 90;

/** A small scenario and a search in it. Chance decides each kind of search in another way. */
function drawnSearch(seed: number) {
  const draws = new Streams(`limit/${seed}`).stream('all');
  const between = (low: number, high: number): number => Math.round(low + (high - low) * draws.uniform());
  const writes = (seconds: number) => ({ kind: 'open-loop', operations: 'put', rate: '10/s', count: 10 * seconds });
  const crash = { workload: writes(7), faults: [{ at: `${between(500, 1000)}ms`, action: 'crash', target: 'leader' }] };
  const [changes, vary, assertion] = (
    [
      [crash, 'network.zones.rtt=5ms..400ms', `after_fault_new_leader < ${between(2000, 2800)}ms`],
      [{ workload: writes(4) }, 'network.zones.loss=0.01%..30%', `put_latency_max < ${between(300, 900)}ms`],
      [{ workload: writes(2) }, 'network.zones.rtt=5ms..200ms', `put_latency_mean < ${between(80, 200)}ms`],
      [
        { workload: { ...writes(4), timeout: `${between(300, 700)}ms` } },
        'network.zones.loss=0.01%..30%',
        'errors = 0',
      ],
      [
        { workload: { ...writes(4), count: 60 }, cluster: { cpu: { cores: 1, speed: 0.02 } } },
        'workload.rate=10/s..1000/s',
        `put_latency_p95 < ${between(150, 300)}ms`,
      ],
    ] as const
  )[seed % 5]!;
  const scenario = {
    name: `search-${seed}`,
    seed,
    cluster: { members: draws.pickFrom([3, 3, 5]), leader: 'm1' },
    network: { zones: { rtt: `${between(5, 25)}ms`, spread: ['a', 'b', 'c'] } },
    ...changes,
  };
  return { scenario, vary, assertion };
}

test.each(drawnCases('5..7'))(
  `the limit of drawn search %i passes ${MIN_PASSES} of ${FRESH_RUNS} fresh runs`,
  async (seed) => {
    const { scenario, vary, assertion } = drawnSearch(seed);
    const file = join(emptyFolder(), 'scenario.yaml');
    writeFileSync(file, JSON.stringify(scenario));
    const searched = await invoke(
      'limit',
      file,
      '--vary',
      vary,
      '--expect',
      assertion,
      '--jobs',
      '1',
      '--format',
      'json',
    );
    expect(searched.exitCode, searched.stderr).toBe(0);
    const { path, passes, fails, unit } = JSON.parse(searched.stdout);
    expect([passes, fails]).not.toContain(null);

    const value = `${path}=${passes}${{ ms: 'ms', '1/s': '/s' }[unit as string] ?? ''}`;
    const fresh = ['--seed', `fresh-${seed}`, '--replications', `${FRESH_RUNS}`, '--jobs', '1'];
    const gate = `${assertion} in ${MIN_PASSES}% of runs`;
    const { exitCode, stderr } = await invoke('sweep', file, '--set', value, '--expect', gate, ...fresh);
    recordCase(`${seed}: ${assertion}, ${value}: ${/\d+\s+of\s+\d+\s+runs/.exec(stderr)?.[0]}`);
    expect(exitCode, stderr).toBe(0);
  },
);
