// @module-tag long
import { expect, it } from 'vitest';
import { compareRoutings, routingSection } from '../../../src/tools/advise/routing.ts';
import { clusterOf, printed, sharedRunner } from './advised.ts';

const runner = sharedRunner();

it('if one of three members hangs, a third of the requests are lost unless the proxy avoids that member', {
  tags: 'slow',
}, async () => {
  const stacked = clusterOf({ members: 3, apiservers: 3, topology: 'stacked', leader: 'm1', distribution: 'talos' });
  const rows = await compareRoutings(runner(), stacked);
  const [local, all, service, ...proxies] = rows.map(({ lostRatios }) => lostRatios);
  for (const each of [local, all, service]) expect(each!['pause']).toBeCloseTo(1 / 3, 1);
  expect(local!['crash']).toBeCloseTo(1 / 3, 1);
  // An election takes up to 2 s of the 20, and only one voter in three leads.
  for (const lost of [all!['crash'], ...proxies.flatMap(Object.values)]) expect(lost).toBeLessThan(0.1);
  expect(printed(routingSection(rows, stacked.scenario))).toMatch(/local member \(today\).*talos\s+sets/s);
});

it('routings are not compared without API servers or with a single member', async () => {
  expect(await compareRoutings(runner(), clusterOf({ members: 3 }))).toEqual([]);
  expect(await compareRoutings(runner(), clusterOf({ members: 1, topology: 'stacked' }))).toEqual([]);
});
