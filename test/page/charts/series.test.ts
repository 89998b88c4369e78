import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { cpuBusy, diskBusy } from '../../../src/page/charts/busy-chart.ts';
import { leaderless, leaderships } from '../../../src/page/charts/leadership.ts';
import { latencyLines, latencyQuantile, visibleRequests } from '../../../src/page/charts/request-dots.ts';
import { errorRates, requestRates, totalRates } from '../../../src/page/charts/request-rates.ts';
import { faultStretches, lengthSec, secondsAt } from '../../../src/page/charts/time.ts';
import { usualWays } from '../../../src/page/charts/usual-hops.ts';
import { QUESTIONS } from '../../../src/page/lessons/questions.ts';
import { simulate } from '../../../src/page/simulate.ts';
import { countedIn } from '../../../src/run/recording/counted.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';

function played(text: string) {
  const answer = simulate({ text, replication: 0, version: 'test', record: true });
  if (answer.kind !== 'ran' || answer.recording === undefined) throw new Error(JSON.stringify(answer));
  return { ...answer, recording: answer.recording };
}

const shipped = (name: string) =>
  played(readFileSync(new URL(`../../../scenarios/${name}.yaml`, import.meta.url), 'utf8'));
const hello = shipped('hello');
const crash = shipped('leader-crash');

const sumOf = (values: Iterable<number>) => [...values].reduce((sum, value) => sum + value, 0);

describe('the dots of the latency chart', () => {
  const area = { width: 60, height: 20, endSec: lengthSec(crash.recording), limitMs: 200 };
  const dots = visibleRequests(crash.recording, area);
  const { issuedUs, endedUs, member } = crash.recording.requests.columns;
  const isCounted = countedIn(crash.recording);
  const placeOf = (row: number) => ({
    x: (secondsAt(crash.recording, issuedUs[row]!) / area.endSec) * area.width,
    y: (Math.min((endedUs[row]! - issuedUs[row]!) / 1000, area.limitMs) / area.limitMs) * area.height,
  });

  test('represent all completed requests with fewer than half as many dots', () => {
    const ended = endedUs.filter((us, row) => isCounted(row) && !Number.isNaN(us)).length;
    expect(dots.length).toBeLessThan(ended / 2);
    expect(sumOf(dots.map(({ count }) => count))).toBe(ended);
  });

  test('cover every request to within one pixel, in the colour of its member', () => {
    const lonely = Array.from(issuedUs.keys()).filter((row) => {
      if (!isCounted(row) || Number.isNaN(endedUs[row]!)) return false;
      const { x, y } = placeOf(row);
      return !dots.some((dot) => {
        const place = placeOf(dot.row);
        return Math.abs(place.x - x) <= 1 && Math.abs(place.y - y) <= 1 && member[dot.row] === member[row];
      });
    });
    expect(lonely).toEqual([]);
  });

  test('include the slowest request', () => {
    const latencies = endedUs.map((us, row) => us - issuedUs[row]!);
    const slowest = latencies.reduce((most, us, row) => (us > latencies[most]! ? row : most), 0);
    expect(dots.map(({ row }) => row)).toContain(slowest);
  });
});

describe('the chart series of a run', () => {
  test("agree with the run's latency and CPU metrics", () => {
    const { recording, result } = hello;
    const slowest = Math.max(result.metrics['put_latency_max']!.value, result.metrics['lget_latency_max']!.value);
    expect(latencyQuantile(recording, 1)).toBe(slowest);
    expect(latencyQuantile(recording, 0.5)).toBeCloseTo(result.metrics['wait_median']!.value, 1);
    cpuBusy(recording, 1).perSec.forEach((cores, i) => {
      // The last tenth of a second is not published.
      const used = result.metrics[`cpu_${recording.members[i]}`]!.value;
      expect(sumOf(cores) / used).toBeGreaterThan(0.97);
      expect(sumOf(cores)).toBeLessThanOrEqual(used);
    });
  });

  test("match the per-member request rates in the run's result", () => {
    const { recording, result } = hello;
    const { perSec } = requestRates(recording, 1);
    result.series.forEach(({ points }, i) => {
      let ahead = 0;
      for (const [place, [, rate]] of points.entries()) {
        ahead += perSec[i]![place]! - rate;
        // A request may arrive in one second and be counted in the next.
        expect([0, 1]).toContain(ahead);
      }
    });
    const halves = requestRates(recording, 0.5);
    expect(sumOf(totalRates(halves)) * 0.5).toBeCloseTo(sumOf(totalRates({ widthSec: 1, perSec })), 6);
  });

  test('count every error once', () => {
    const { recording } = crash;
    const failed = recording.requests.columns.error.filter((error) => error >= 0).length;
    expect(failed).toBeGreaterThan(0);
    expect(sumOf(totalRates(errorRates(recording, 2))) * 2).toBeCloseTo(failed, 6);
  });

  test('account for all the time that the disks were busy', () => {
    const { recording } = crash;
    const { begunUs, endedUs } = recording.disks;
    const busyS = sumOf(endedUs.map((us, i) => Math.max(0, us - Math.max(begunUs[i]!, recording.startUs)) / 1e6));
    const shares = sumOf(diskBusy(recording, 1).perSec.map(sumOf));
    expect(shares).toBeGreaterThan(0);
    expect(shares).toBeCloseTo(busyS, 2);
  });

  test('never show a median above the p99', () => {
    const { medianMs, p99Ms } = latencyLines(hello.recording, { bucketCount: 5 });
    expect(medianMs).toHaveLength(5);
    expect(medianMs.every((ms, i) => ms <= p99Ms[i]!)).toBe(true);
  });
});

describe('the leader timeline', () => {
  const { recording, result } = crash;

  test('covers the whole run with periods with and without a leader', () => {
    const stretches = [...leaderships(recording), ...leaderless(recording)];
    expect(sumOf(stretches.map(({ fromSec, toSec }) => toSec - fromSec))).toBeCloseTo(lengthSec(recording), 6);
  });

  test('shows a gap after the crash that matches after_fault_new_leader', () => {
    expect(faultStretches(recording)).toEqual([{ fromSec: 12, toSec: 22 }]);
    const [gap, ...others] = leaderless(recording);
    expect(others).toEqual([]);
    expect((gap!.toSec - gap!.fromSec) * 1000).toBeCloseTo(result.metrics['after_fault_new_leader']!.value, 3);
    const [first, second] = leaderships(recording);
    expect([first!.member, second!.member === first!.member, second!.term > first!.term]).toEqual([0, false, true]);
  });

  test('does not mark a leader transfer as an ongoing fault', () => {
    const handOver = {
      kind: 'fault-struck',
      fault: 'move-leader',
      index: 0,
      effect: 'leader-transfer',
      member: 'm2',
      atUs: 3e6,
    } as const;
    expect(faultStretches({ ...recording, moments: [handOver] })).toEqual([]);
  });

  test('shows the member with the higher term when two members claim to be the leader', () => {
    const steps = (...pairs: [number, number][]) => ({
      atUs: Float64Array.from(pairs, ([atUs]) => atUs),
      values: Float64Array.from(pairs, ([, value]) => value),
    });
    const states = [
      { role: steps([0, 4], [8e6, 1]), term: steps([0, 1], [8e6, 2]) },
      { role: steps([0, 1], [5e6, 4]), term: steps([0, 1], [4e6, 2]) },
    ];
    const split = { startUs: 0, endUs: 10e6, members: ['m1', 'm2'], states } as unknown as Recording;
    expect(leaderships(split)).toEqual([
      { member: 0, term: 1, fromSec: 0, toSec: 5 },
      { member: 1, term: 2, fromSec: 5, toSec: 10 },
    ]);
  });
});

describe('the typical path of a request', () => {
  test('has three hops through the leader and five through a follower', () => {
    const usual = usualWays(crash)!;
    expect(usual.hopMs).toBe(15);
    expect(usual.ways.map(({ asked, hops }) => [asked, hops.length])).toEqual([
      ['a follower', 5],
      ['the leader', 3],
    ]);
    for (const { hops, ms } of usual.ways) expect(ms / (hops.length * 15)).toBeCloseTo(1, 0);
  });

  test('ignores the few requests that pick leader sends before it finds the leader', () => {
    const { scenario } = QUESTIONS.find(({ name }) => name === 'leader-only')!;
    expect(usualWays(played(scenario))!.ways.map(({ asked }) => asked)).toEqual(['the leader']);
  });

  test('is omitted if the network has no delay', () => {
    const text = 'name: near\nworkload: { kind: sequential, operations: put, count: 20 }\nstop: { after: 10s }\n';
    expect(usualWays(played(text))).toBeUndefined();
  });
});
