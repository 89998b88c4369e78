/* The hints for a flag that is meant to set a key in an item of a list, such as `fault.at`. Each test follows the hint. */

import { describe, expect, test } from 'vitest';
import { invokeOn } from '../cli/invoke-scenario.ts';

const NO_FAULTS = `name: mine
cluster: { members: [{ name: m1 }, { name: m2 }, { name: m3 }], leader: m1 }
workload: { kind: open-loop, operations: put, rate: 5/s }
stop: { after: 3s }
`;
const CRASH = '{ at: 1s, action: crash, target: m2 }';
const TWO_FAULTS = `${NO_FAULTS}faults: [${CRASH}, { at: 2s, action: egress-delay, target: m3, delay: 5ms }]\n`;
const SWEPT_FAULTS = `${NO_FAULTS}faults: [${CRASH}]\nsweep: { axes: { faults: [[], [${CRASH}]] } }\n`;
const SCENARIOS = { 'no faults': NO_FAULTS, 'two faults': TWO_FAULTS, 'an axis of faults': SWEPT_FAULTS };

/** The flags in the lines to paste of a refused command. */
async function hintedFlags(command: string, scenario: string, ...flags: readonly string[]): Promise<readonly string[]> {
  const { exitCode, stderr } = await invokeOn(command, scenario, ...flags);
  expect(exitCode).toBe(2);
  return [...stderr.matchAll(/^ {2}(--\w+) "?(.*?)"?$/gm)].flatMap(([, flag, value]) => [flag!, value!]);
}

describe('the hint for --vary', () => {
  test.each([
    ['fault.at', 'two faults', 'faults[0].at'],
    ['faults.at', 'two faults', 'faults[0].at'],
    ['fault[1].at', 'two faults', 'faults[1].at'],
    ['fault.delay', 'two faults', 'faults[1].delay'],
    ['fault.at', 'no faults', 'faults[0].at'],
    ['faults[0].at', 'no faults', 'faults[0].at'],
    ['fault.at', 'an axis of faults', 'faults[0].at'],
    ['faults[0].at', 'an axis of faults', 'faults[0].at'],
    ['network.link.delay', 'no faults', 'network.links[0].delay'],
    ['network.links.delay', 'no faults', 'network.links[0].delay'],
  ] as const)('%s, in a scenario with %s, sweeps %s', async (typed, name, meant) => {
    const flags = await hintedFlags('sweep', SCENARIOS[name], '--vary', `${typed}=100ms,200ms`);
    const options = ['--replications', '1', '--jobs', '1', '--metrics', 'errors', '--format', 'json'];
    const { stdout } = await invokeOn('sweep', SCENARIOS[name], ...flags, ...options);
    const rows: { cell: object }[] = JSON.parse(stdout);
    expect(rows.map(({ cell }) => cell)).toEqual([{ [meant]: '100ms' }, { [meant]: '200ms' }]);
  });

  test('cluster.member.zone does not lead into the list of members without a position', async () => {
    const flags = await hintedFlags('sweep', NO_FAULTS, '--vary', 'cluster.member.zone=a,b');
    expect(flags.join(' ')).not.toContain('cluster.members.zone');
  });
});

test.each(['fault.at', 'faults.at', 'fault[0].at'])('the hint for --set %s changes only that key', async (typed) => {
  const flags = await hintedFlags('run', TWO_FAULTS, '--set', `${typed}=2s`);
  expect(flags).toEqual(['--set', 'faults[0].at=2s']);
  expect((await invokeOn('run', TWO_FAULTS, ...flags, '--format', 'json', '--jobs', '1')).exitCode).toBe(0);
});
