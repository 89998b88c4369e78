// @module-tag long
/* Tests what a *failed gate* prints: a sweep in which an assertion fails. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder } from '../../cli/invoke.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';

const sweep = (scenario: string, ...options: readonly string[]) =>
  invokeOn('sweep', scenario, ...options, '--jobs', '1');
const timesIn = (text: string, phrase: string): number => text.split(phrase).length - 1;

describe('a gate that fails in one cell', () => {
  const BALANCERS = `
name: balancers
cluster: { members: 3, disk: ssd, leader: m1 }
workload: { kind: sequential, operations: put, count: 400, timeout: 1s }
faults: [{ at: 310ms, action: crash, target: m2, for: 1s }]
sweep:
  replications: 3
  axes: { delay: [0ms, 15ms], balancer: [round-robin, pick-leader] }
expect: [errors = 0]
`;
  const LATENCY_TABLE = 'Request latency, compared with round robin';

  test('prints the means and the verdict, but no comparison', async () => {
    const { exitCode, stdout, text } = await sweep(BALANCERS);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^Failed: errors = 0, [^.]*\.\n\nmetric /);
    expect(text).toContain('errors (count)');
    expect(text).toContain('Shown by experiment');
    expect(text).not.toMatch(/compared with|For more|stop\.after/);
  });

  test('names the option that shows the comparisons', { tags: 'slow' }, async () => {
    const [, option, metric] = /To compare the cells, add (\S+) (\S+)\./.exec((await sweep(BALANCERS)).text)!;
    const { exitCode, text } = await sweep(BALANCERS, option!, metric!);
    expect(exitCode).toBe(1);
    expect(text).toContain(LATENCY_TABLE);
    expect(text).not.toContain('To compare the cells');
  });

  test('prints the comparisons with --baseline', async () => {
    expect((await sweep(BALANCERS, '--baseline', 'balancer=round-robin')).text).toContain(LATENCY_TABLE);
  });

  test('prints the comparisons once it passes', async () => {
    const { exitCode, text } = await sweep(BALANCERS, '--set', 'expect=[errors < 5]');
    expect(exitCode).toBe(0);
    expect(text).toContain(LATENCY_TABLE);
  });

  test('still says so if it is only a shard', async () => {
    const { text } = await sweep(BALANCERS, '--expect', 'errors > 5', '--shard', '1/2', '--out', emptyFolder());
    expect(text).toContain('run etcdsim merge on all shards for the complete result');
  });
});

describe('a gate with runs that could not be checked', () => {
  /** The leader's disk stalls 0.9 s before the end. */
  const LATE_STALL = `
name: late-stall
cluster: { members: 3, leader: m1 }
workload: { kind: open-loop, operations: put, rate: 20/s, timeout: 2s }
faults: [{ at: 3s, action: slow-disk, target: m1, extra: 20s }]
stop: { after: 3900ms }
expect: [no_writes < 3s]
`;
  const TWO_CELLS = ['--vary', 'faults[0].target=m1,m2'];
  const LONGER_RUN = 'Raise stop.after';

  test('gives the reason and the advice once each, and no verdict', async () => {
    const junit = join(emptyFolder(), 'junit.xml');
    const { text } = await sweep(LATE_STALL, ...TWO_CELLS, '--replications', '1', '--junit', junit);
    expect(timesIn(text, 'had not ended when the run did')).toBe(1);
    expect(timesIn(text, LONGER_RUN)).toBe(1);
    expect(text).toMatch(/no_writes, [^:]*: 1 of 1 did not finish (?!\(over)/);
    for (const output of [text, readFileSync(junit, 'utf8')]) {
      expect(output).toMatch(/in 1 of 2 runs\sin [^:]*: not checked, since [^:]*\srepeat: etcdsim run/);
    }
  });

  test('gives the advice for an assertion that is not the first to fail', async () => {
    const { text } = await sweep(LATE_STALL, ...TWO_CELLS, '--set', 'expect=[errors > 0, no_writes < 3s]');
    expect(timesIn(text, LONGER_RUN)).toBe(1);
  });

  test('offers no comparison if it has only one cell', async () => {
    const { text } = await sweep(LATE_STALL, '--replications', '2');
    expect(text).toContain(LONGER_RUN);
    expect(text).not.toContain('To compare');
  });

  test.each([
    ['faults[0].at=9s', 'Check that each fault is due before the run ends'],
    ['expect=[after_fault_new_leader < 3s]', LONGER_RUN],
    [
      'faults=[{ at: 0s, action: crash, target: m3 }, { at: 1s, action: change-members, target: m2 }]',
      'assert operations_refused = 1',
    ],
    [
      'faults=[{ at: 0s, action: crash, target: m3 }, { at: 1s, action: change-members, target: m2 }, { at: 2s, action: change-members, target: m2 }]',
      'assert operations_refused = 2',
    ],
  ])('with %s, advises: %s', async (setting, advice) => {
    const { text } = await sweep(LATE_STALL, '--set', setting, '--replications', '2');
    expect(text).toContain('not checked');
    expect(timesIn(text, advice)).toBe(1);
  });

  test('warns that a longer run does not help while the database is full', async () => {
    const { text } = await sweep(
      `name: full
cluster: { members: 3, raft: { quota-backend-bytes: 4MiB } }
workload: { kind: open-loop, operations: put, rate: 0.1/s, arrivals: even, value-size: 200kB }
faults: [{ at: 5s, action: slow-disk, target: follower, extra: 5ms, for: 5s }]
stop: { after: 5m }
expect: [no_writes < 5m]`,
      '--replications',
      '2',
    );
    expect(text).toContain('That will not help if the database is still full');
  });

  test('advises more writes, and no longer run, if too few were sent to see an outage', async () => {
    const rare = ['workload={ kind: sequential, operations: put, think-time: 22s }', 'stop.after=30s'];
    const settings = [...rare, 'client.endpoints=[m2]', 'faults=[{ at: 3s, action: pause, target: m2, for: 4s }]'];
    const { text } = await sweep(LATE_STALL, ...settings.flatMap((each) => ['--set', each]), '--replications', '2');
    expect(text).toContain("Raise the workload's write rate");
    expect(text).not.toContain(LONGER_RUN);
  });

  test('gives a verdict, and advises no longer run, if the lower bound already exceeds the limit', async () => {
    const noQuorum = 'faults=[{ at: 0s, action: crash, target: m2 }, { at: 0s, action: crash, target: m3 }]';
    const { text } = await sweep(LATE_STALL, '--set', noQuorum, '--set', 'allow-quorum-loss=true');
    expect(text).toMatch(/it was still going on when the run ended.* Observed: /);
    expect(text).not.toContain(LONGER_RUN);
  });

  test('keeps the verdict in `run`, which prints no command that would lead to it', async () => {
    const { stderr } = await invokeOn('run', LATE_STALL, '--format', 'json', '--jobs', '1');
    expect(stderr).toMatch(/not checked, since [\s\S]*m1's slow disk/);
  });
});
