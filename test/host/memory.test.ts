// @module-tag long
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder } from '../empty-folder.ts';
import { spawnSync } from '../processes.ts';

const FLOOD = `name: flood
workload: { kind: open-loop, operations: put, rate: 1000000/s, count: 100000000 }
stop: { after: 1h }`;
const MAIN = resolve('dist/main.js');
const WITH_PLUG_IN = ['sweep', '--jobs', '1', '--balancer', resolve('examples/sticky-balancer.js')];
const LATE_COMPILER = '--concurrent-recompilation-delay=400';
const LIBRARY = resolve('dist/program/library.cjs');

function withSmallHeap(...args: readonly string[]) {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, 'flood.yaml'), FLOOD);
  const env = { ...process.env, NODE_OPTIONS: '--max-old-space-size=80' };
  return spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
}

describe('a run that fills the heap', () => {
  test.each([
    ['in the main thread', [MAIN, 'run']],
    ['in a sweep with one job', [MAIN, 'sweep', '--jobs', '1']],
    ['in a sweep with two jobs', [MAIN, 'sweep', '--jobs', '2', '--replications', '2']],
    ['in a sweep with a well-behaved plug-in', [MAIN, ...WITH_PLUG_IN]],
    ["with a well-behaved plug-in while V8's compiler is behind", [LATE_COMPILER, MAIN, ...WITH_PLUG_IN]],
  ])('prints advice and exits with 2 %s', { tags: 'slow' }, (_, args) => {
    const { status, stdout, stderr } = withSmallHeap(...args, 'flood.yaml');
    expect([status, stdout], stderr).toEqual([2, '']);
    expect(stderr).toMatch(/^error: out of memory: .* 80 MB[\s\S]*rate[\s\S]*compact/m);
    expect(stderr).toContain('NODE_OPTIONS=--max-old-space-size=160');
  });

  test.each([
    ['', [], ''],
    [" while V8's compiler is behind, as on a busy machine", [LATE_COMPILER], ''],
    [' while the caller holds on to the error', [], 'globalThis.held = error;'],
  ])('throws OutOfMemory in the library, and a later run succeeds%s', { tags: 'slow' }, (_, flags, keep) => {
    const { status, stdout, stderr } = withSmallHeap(
      ...flags,
      '--eval',
      `const { parseScenario, runScenario } = require(${JSON.stringify(LIBRARY)});
      const run = (set) => runScenario(parseScenario(${JSON.stringify(FLOOD)}, { set }));
      try { run({}); } catch (error) { console.log(error.name); ${keep} }
      console.log(run({ 'workload.count': 500 }).result.metrics.errors.value);`,
    );
    expect([status, stdout], stderr).toEqual([0, 'OutOfMemory\n0\n']);
  });
});

test('the memory check ignores garbage, so a run succeeds even if the caller holds most of the heap', () => {
  const { status, stdout, stderr } = withSmallHeap(
    '--eval',
    `const { parseScenario, runScenario } = require(${JSON.stringify(LIBRARY)});
    const held = Array.from({ length: 50 }, () => new Array(2 ** 17).fill(0.5));
    const set = { 'workload.rate': '1000/s', 'workload.count': 5000 };
    console.log(runScenario(parseScenario(${JSON.stringify(FLOOD)}, { set })).result.metrics.errors.value, held.length);`,
  );
  expect([status, stdout], stderr).toEqual([0, '0 50\n']);
});

test('check --history prints advice and exits with 2 if the history fills the heap', { tags: 'slow' }, () => {
  const history = join(emptyFolder(), 'history.log');
  const write = (i: number) =>
    ['invoke', 'ok'].map((type) => `INFO  jepsen.util - 0\t:${type}\t:write\t${i}\n`).join('');
  writeFileSync(history, Array.from({ length: 400_000 }, (_, i) => write(i)).join(''));
  const { status, stdout, stderr } = withSmallHeap(MAIN, 'check', '--history', history);
  expect([status, stdout], stderr).toEqual([2, '']);
  expect(stderr).toMatch(/history\.log:\s+out\s+of\s+memory/);
  expect(stderr.match(/^hint: .*/gm)).toEqual(['hint: allow a larger heap: NODE_OPTIONS=--max-old-space-size=160']);
});
