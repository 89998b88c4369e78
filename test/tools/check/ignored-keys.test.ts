import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { searchSpace } from '../../../src/tools/check/search-space.ts';
import { emptyFolder } from '../../empty-folder.ts';

const REGIONS = 'network: { zones: { rtt: 70ms, spread: [us, eu, ap] } }';

afterEach(() => vi.restoreAllMocks());

/** The notices about ignored keys that a check of this scenario prints, each as its keys and its delay. */
async function noticesOf(sections: string, settings: Readonly<Record<string, string>> = {}): Promise<string[][]> {
  const scenario = join(emptyFolder(), 'mine.yaml');
  writeFileSync(scenario, `name: mine\nworkload: { kind: idle }\nstop: { after: 1s }\n${sections}\n`);
  const { calls } = vi.spyOn(process.stderr, 'write').mockImplementation(() => true).mock;
  const set = Object.entries(settings).map(([path, value]) => ({ path, value }));
  await searchSpace({ scenario, set, invariants: [] });
  const stderr = calls
    .map(([text]) => text)
    .join('')
    .replace(/\s+/g, ' ');
  return [...stderr.matchAll(/the scenario's (.*?) (?:is|are) ignored: .*? delay of (\d+ ms)/g)].map((match) =>
    match.slice(1),
  );
}

test.each([
  [`${REGIONS}\ncluster: { disk: slow, version: "3.7" }`, 'network.zones, cluster.disk and cluster.version', '0 ms'],
  [
    'network: { members: { egress: { delay: 5ms } }, links: [{ from: m1, to: m2, delay: 80ms }] }',
    'network.links',
    '5 ms',
  ],
  [
    'network: { hosts: { m1: { egress: { delay: 2ms } }, m3: { egress: { delay: 80ms } } } }',
    'network.hosts.m3.egress',
    '2 ms',
  ],
  ['cluster: { members: [m1, { name: m2, disk: slow }, { name: m3, disk: slow }] }', 'cluster.members[].disk', '0 ms'],
  ['client: { version: "3.5" }', 'client.version', '0 ms'],
])('one notice names what check ignores in %j, and the delay that it uses', async (sections, keys, delay) => {
  expect(await noticesOf(sections)).toEqual([[keys, delay]]);
});

test('the notice gives the delay of --set, but does not name a disk that only --set has chosen', async () => {
  expect(await noticesOf(REGIONS, { delay: '40ms', disk: 'slow' })).toEqual([['network.zones', '40 ms']]);
});

test.each([
  ['', {}],
  ['cluster: { members: 5 }\nnetwork: { members: { egress: { delay: 80ms } } }', {}],
  ['network: { links: [] }', {}],
  ['', { 'cluster.disk.fsync': '20ms', 'cluster.version': '3.7' }],
  ['cluster: { members: [m1, { name: m2, disk: slow }, m3] }', { members: '[m1, m2, m3]' }],
])('there is no notice for %j with the settings %j', async (sections, settings) => {
  expect(await noticesOf(sections, settings)).toEqual([]);
});
