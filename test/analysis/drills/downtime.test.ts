import { describe, expect, test } from 'vitest';
import { downtimeOf, type FailureRate } from '../../../src/analysis/drills/downtime.ts';
import type { DrillImpact } from '../../../src/analysis/drills/index.ts';
import { invoke } from '../../cli/invoke.ts';
import { PUTS, resolved } from '../../run/scenarios.ts';

const YEAR_MIN = 365.25 * 1440;
const MEMBER: FailureRate = { kind: 'member', perYear: 12, repairSec: 86_400 };
const ZONE: FailureRate = { kind: 'zone', perYear: 1, repairSec: 7200 };
const downRatio = ({ perYear, repairSec }: FailureRate) => 1 / (1 + (YEAR_MIN * 60) / (perYear * repairSec));

const downtime = (set: Record<string, string>, ...rates: FailureRate[]) =>
  downtimeOf(resolved(PUTS, set), rates, () => [{ withoutWritesSec: 1 }, { withoutWritesSec: 2 }] as DrillImpact[]);

describe('the downtime per year', () => {
  const q = downRatio(MEMBER);
  const p = 1 - q;

  test.each([
    [1, q],
    [2, 1 - p ** 2],
    [3, 3 * q ** 2 * p + q ** 3],
    [5, 10 * q ** 3 * p ** 2 + 5 * q ** 4 * p + q ** 5],
  ])(
    'of %d independent members follows the binomial probability of quorum loss, plus failover time',
    (members, ratio) => {
      const { total, failover } = downtime({ 'cluster.members': String(members) }, MEMBER);
      expect(failover.member).toBe(members < 3 ? 0 : (12 * 1.5) / 60);
      expect((total - failover.member!) / (ratio * YEAR_MIN)).toBeCloseTo(1, 9);
    },
  );

  test('includes the full repair time of a zone that holds a majority', () => {
    const zones = (spread: string) => downtime({ 'network.zones': `{ rtt: 1ms, spread: ${spread} }` }, ZONE);
    expect(zones('[a, b]').untilRepair.zone).toBeCloseTo(downRatio(ZONE) * YEAR_MIN, 6);
    expect(zones('[a, b, c]').untilRepair.zone).toBe(0);
  });

  test("includes the full repair time of the clients' only endpoint", () => {
    expect(downtime({ 'client.endpoints': 'm2' }, MEMBER).untilRepair.member).toBeCloseTo(q * YEAR_MIN, 6);
  });
});

describe('--failure-rate', { tags: 'long' }, () => {
  const rate = ['--failure-rate', 'member=12/year,repair=24h', '--replications', '1', '--jobs', '1'];

  test("appends each design's yearly downtime and the assumed rates to a comparison", async () => {
    const { stdout } = await invoke(
      'compare',
      'hello',
      '--vary',
      'cluster.members=3,5',
      '--drills',
      'leader-dies',
      ...rate,
    );
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /per year: 1600 min with 3 members and 160 min with 5 members\. With your rates: each member fails 12 times per year, for 24 h\. $/,
    );
  });

  test.each([
    [['--failure-rate', 'member=2'], 'member=2/year,repair=4h'],
    [['--failure-rate', 'member=2/year,repair=4'], 'a duration'],
    [[...rate, ...rate], 'once'],
    [['--failure-rate', 'zone=1/year,repair=2h'], 'expected zones in hello'],
    [[...rate, '--failures', 'slow-disk'], 'expected the drill leader-dies'],
  ])('rejects %j', async (flags, message) => {
    const { exitCode, stderr } = await invoke('drill', 'hello', ...flags);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
