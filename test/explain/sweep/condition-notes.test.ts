import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { runSweep } from '../../../src/library.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { DISK, madeUpSweep } from './made-up-sweep.ts';

/** The note of a sweep in which m1 differs from m2 and m3. @param leaders by disk, then by replication */
function noteWith(leaders: Readonly<Record<string, readonly string[]>>): string {
  const swept = madeUpSweep({ [DISK]: Object.keys(leaders) }, () => ({ wait_mean: 1 }));
  const cells = swept.cells.map((run) => {
    const leader = leaders[run.cell[DISK]!]![run.replication];
    return leader ? { ...run, conditions: { election: { leader, kinds: [['m1'], ['m2', 'm3']] } } } : run;
  });
  return sweepAnswer({ ...swept, cells }).remarks;
}

test('if each kind of member led each cell equally often, the summary names the leaders without a warning', () => {
  expect(noteWith({ ssd: ['m1', 'm2', 'm2'], slow: ['m1', 'm2', 'm3'] })).toBe(
    'The members differ, and the initial leader was m1 in two runs, m2 in three runs and m3 in one run.',
  );
});

test('the summary warns if one kind of member never led, and names the affected cells', () => {
  expect(noteWith({ ssd: [], slow: ['m1', 'm1', 'm1'] })).toBe(
    'Warning: the members differ, and m2 and m3 never began as leader with disk = slow. The initial leader was m1. Set cluster.leader, or vary it.',
  );
});

test('the summary warns if the mix of initial leaders differs between cells', () => {
  expect(noteWith({ ssd: ['m1', 'm2', 'm2'], slow: ['m1', 'm1', 'm3'] })).toMatch(
    /^Warning: .* different leaders\. With disk = ssd, .* m1 in one run .* With disk = slow, .* m1 in two runs/,
  );
});

test('runs that were stored without their start conditions get no note', () => {
  expect(noteWith({ ssd: [], slow: [] })).toBe('');
});

describe('notes on start conditions in simulated runs', { tags: ['long'] }, () => {
  const DISTANT = `name: distant
network: { zones: { rtt: 60ms, of: { m1: west, m2: east, m3: east, client1: east } } }
workload: { kind: open-loop, operations: put, rate: 20/s }
stop: { after: 1s }`;
  const WARNING = 'the members differ, and m1 never began as leader';
  const BALANCERS = ['--vary', 'balancer=round-robin,pick-leader'];

  async function printed(command: string, ...args: readonly string[]): Promise<string> {
    const file = join(emptyFolder(), 'distant.yaml');
    writeFileSync(file, DISTANT);
    const { stdout, stderr, exitCode } = await invoke(command, file, '--replications', '3', '--jobs', '1', ...args);
    expect(exitCode, stderr).toBe(0);
    return (stdout + stderr).replace(/\s+/g, ' ');
  }

  test.each([
    ['sweep', []],
    ['sweep', BALANCERS],
    ['sweep', [...BALANCERS, '--format', 'csv']],
    ['compare', BALANCERS],
    ['compare', ['--vary', 'cluster.disk=ssd,nvme']],
    ['limit', ['--vary', 'workload.rate=10/s..20/s', '--expect', 'errors = 0']],
  ])('%s %j warns of a distant member that never led, unless the leader is named', async (command, args) => {
    expect(await printed(command, ...args)).toContain(WARNING);
    expect(await printed(command, ...args, '--set', 'leader=m2')).not.toContain('members differ');
  });

  test('limit advises a --set that removes its warning about the leader', async () => {
    const args = ['--vary', 'workload.rate=10/s..20/s', '--expect', 'errors = 0'];
    const [, setting] = /--set\s+(leader=m\d)/.exec(await printed('limit', ...args))!;
    expect(await printed('limit', ...args, '--set', setting!)).not.toContain('members differ');
  });

  test('the report and a merge of the stored sweep repeat the warning about the leader', async () => {
    const [out, report] = [join(emptyFolder(), 'out'), join(emptyFolder(), 'report.html')];
    await printed('sweep', ...BALANCERS, '--out', out, '--report', report);
    expect(readFileSync(report, 'utf8').includes(WARNING)).toBe(true);
    expect((await invoke('merge', out)).stdout).toContain(WARNING);
  });

  test("runSweep emits the warning about the leader, and returns each run's initial leader", async () => {
    const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => emitWarning.mockRestore());
    const { cells } = await runSweep(DISTANT, { replications: 3, jobs: 1 });
    expect(cells.map(({ conditions }) => conditions?.election?.leader)).toEqual(['m3', 'm3', 'm2']);
    expect(String(emitWarning.mock.lastCall)).toContain(WARNING);
  });

  test('a single endpoint is pointed out only where balancers are compared', async () => {
    const one = ['--set', 'client.endpoints=[m2]'];
    expect(await printed('sweep', ...BALANCERS, ...one)).toContain('only one endpoint');
    expect(await printed('sweep', ...BALANCERS)).not.toContain('only one endpoint');
    expect(await printed('sweep', '--vary', 'cluster.disk=ssd,nvme', ...one)).not.toContain('only one endpoint');
  });
});
