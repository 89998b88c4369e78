// @module-tag long
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { goldenResult, OPTIONS, resolved } from './scenarios.ts';

const SCENARIO = readFileSync('scenarios/overtaken-change.yaml', 'utf8');
const MISCOUNT = 'm3 applies an old membership change after a snapshot, and takes m1, m2 and m3 for the voters';

describe('a snapshot that overtakes a membership change', () => {
  it('lets a leader commit with two of four voters, as in etcd', () => {
    const { timeline, metrics, members } = goldenResult('overtaken-change');
    expect(timeline.map(({ text }) => text)).toContain(MISCOUNT);
    expect(members.map(({ role }) => role)).toEqual(['follower', 'down', 'leader', 'down']);
    expect(metrics['no_writes']?.value).toBe(0);
  });

  it('needs a pause of over 30 s if the leader keeps its log after a snapshot, as etcd does', { tags: 'slow' }, () => {
    const miscounts = (text: string): boolean => {
      const { timeline } = runScenario(
        resolved(text, { 'cluster.raft.keep-log-for-snapshots': 'true' }),
        OPTIONS,
      ).result;
      return timeline.some((each) => each.text === MISCOUNT);
    };
    // The pause and the early writes last 30 s longer, and everything after them comes 30 s later.
    const longer = SCENARIO.replace(/: (7|8|12|15|16|21)s\b/g, (_, sec) => `: ${Number(sec) + 30}s`);
    expect([miscounts(SCENARIO), miscounts(longer)]).toEqual([false, true]);
  });

  it('is harmless if skip-overtaken-entries is set, so writes stop without a quorum', () => {
    const scenario = resolved(SCENARIO, { 'cluster.raft.skip-overtaken-entries': 'true' });
    const { timeline, members, metrics } = runScenario(scenario, OPTIONS).result;
    expect(timeline.map(({ text }) => text)).not.toContain(MISCOUNT);
    expect(members.map(({ role }) => role)).not.toContain('leader');
    // Two of the four voters are down for the last 5 s.
    expect(metrics['no_writes']?.value).toBeCloseTo(5, 0);
  });

  it("crashes the member if the old change conflicts with the snapshot's configuration", () => {
    // m3 still has to leave a joint configuration, and the snapshot's configuration is not joint.
    const faults = `[
      { at: 900ms, action: egress-delay, target: m1, delay: 300ms, for: 2s },
      { at: 1s, action: change-members, change: replace, target: m2 },
      { at: 1700ms, action: defragment, target: m3 },
      { at: 1750ms, action: pause, target: m3, for: 7s } ]`;
    const restarts = (isSkipped: boolean): number => {
      const set = { faults, 'stop.after': '15s', 'cluster.raft.skip-overtaken-entries': String(isSkipped) };
      const { moments } = runScenario(resolved(SCENARIO, set), { ...OPTIONS, summary: {} }).summary!;
      return moments.filter((moment) => moment.kind === 'started' && moment.isRestart).length;
    };
    expect([restarts(false), restarts(true)]).toEqual([1, 0]);
  });
});
