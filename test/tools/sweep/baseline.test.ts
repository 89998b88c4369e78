import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { describe, expect, test } from 'vitest';
import { runSweep } from '../../../src/index.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const words = (text: string) => text.split(' ');
const PUTS = words(
  'hello --set workload.operations=put --set workload.count=30 --replications 3 --jobs 1 --metrics put_latency_mean',
);
const AXES = words('--vary delay=50ms,100ms --vary balancer=pick-leader,round-robin');
const rowsOf = async (...args: string[]) =>
  parse<Record<string, string>>((await invoke(...args, '--format', 'csv')).stdout, { columns: true });

describe('ratios to a baseline', () => {
  test("use round robin by default, which needs 13 one-way delays per three writes to pick leader's 9", async () => {
    const [first] = await rowsOf('sweep', ...PUTS, ...AXES);
    expect(first).toMatchObject({ balancer: 'pick-leader', baseline: 'client.balancer=round-robin' });
    expect(Number(first!['speedup'])).toBeCloseTo(13 / 9, 1);
  });

  test.each(['delay=50ms', 'network.members.egress.delay=0.05s'])(
    'are the same in sweep and compare, in the same columns: %s',
    async (baseline) => {
      const args = [...PUTS, ...AXES, '--baseline', baseline];
      const [swept, compared] = [await rowsOf('sweep', ...args), await rowsOf('compare', ...args)];
      const columns = (row: Record<string, string>) =>
        words('delay_ms balancer ratio_to_baseline ratio_ci_low ratio_ci_high').map((name) => row[name]);
      expect(compared.map(columns)).toEqual(swept.slice(2).map(columns));
      expect(Number(compared[0]!['ratio_to_baseline'])).toBeCloseTo(2, 1);
    },
  );

  test('are included in the rows that runSweep returns', async () => {
    const text = 'name: a\nworkload: { kind: sequential, operations: put, count: 3 }';
    const { rows } = await runSweep(text, { vary: { 'workload.count': [3, 12] }, baseline: 'count=3', jobs: 1 });
    expect(rows.filter(({ metric }) => metric === 'operations').map(({ ratio }) => ratio?.value)).toEqual([1, 4]);
  });
});

test.each([
  ['--baseline balancer=round-robbin', 'did you mean round-robin?'],
  ['--baseline members=3', 'this sweep varies'],
  ['--x balancer --log x', 'expected numbers on the x axis'],
  ['--x delay --panels delay', 'twice'],
  ['--heat-map', 'expected two numeric axes'],
  ['--x time --log x', 'leave out --log'],
  ['--x throughput --heat-map', 'expected lines of one metric'],
  ['--vary jitter=0ms,1ms,2ms --log x', 'above 0, found 0ms'],
])('sweep refuses %s before it writes anything', async (flags, message) => {
  const out = join(emptyFolder(), 'out');
  const { exitCode, stderr } = await invoke('sweep', ...PUTS, ...AXES, ...words(flags), '--out', out);
  expect([exitCode, stderr, existsSync(out)]).toEqual([2, expect.stringContaining(message), false]);
});

test.each([
  ['--baseline 50ms', 'use --axis network.members.egress.delay'],
  ['--axis delay --baseline balancer=round-robin', 'use --axis client.balancer'],
  ['--baseline dely=50ms', 'network.members.egress.delay'],
  ['--baseline round-robbin', 'did you mean round-robin?'],
])('compare rejects %s and suggests a correction', async (flags, message) => {
  const { exitCode, stderr } = await invoke('compare', ...PUTS, ...AXES, ...words(flags));
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test('merge redraws the figures of a finished sweep exactly as sweep would draw them', { tags: 'slow' }, async () => {
  const [plain, direct] = [emptyFolder(), emptyFolder()];
  const figures = (folder: string) =>
    ['paper.svg', 'ratio.svg'].map((name) => readFileSync(join(folder, name), 'utf8'));
  await invoke('sweep', ...PUTS, ...AXES, '--out', plain);
  for (const flags of [
    '--x throughput --title Mine',
    '--panels balancer --log xy --baseline 50ms',
    '--heat-map --series balancer',
  ].map(words)) {
    const before = figures(plain);
    await invoke('sweep', ...PUTS, ...AXES, ...flags, '--out', direct);
    await invoke('merge', plain, '--metrics', 'put_latency_mean', ...flags, '--out', plain);
    expect(figures(plain)).toEqual(figures(direct));
    expect(figures(plain)).not.toEqual(before);
    expect(figures(plain).join()).not.toMatch(/NaN|undefined|Infinity/);
  }
});
