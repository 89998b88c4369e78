import { describe, expect, test } from 'vitest';
import { thinnedRecording } from '../../../src/explain/recording/thinned.ts';
import { fullRingUs, Scenes } from '../../../src/page/stage/scene.ts';
import { Ways } from '../../../src/page/stage/ways.ts';
import { recorded } from '../recorded.ts';

function ringsOf(faults: string, { raft = '{}', after = '12s' } = {}) {
  const run = recorded(`
name: rings
cluster: { members: 3, leader: m1, raft: ${raft} }
network: { members: { egress: { delay: 20ms } } }
workload: { kind: idle }
faults: [${faults}]
allow-quorum-loss: true
stop: { after: ${after} }
`);
  const { recording } = run;
  const scenes = new Scenes(recording, new Ways(recording));
  const at = (atUs: number) => scenes.at({ atUs, sinceUs: atUs }).members.map(({ timerLeftUs }) => timerLeftUs);
  return { ...run, at, second: (s: number) => at(recording.startUs + s * 1e6) };
}

const TWO_DIE = '{ at: 2s, action: crash, target: m1 }, { at: 2s, action: crash, target: m2 }';

describe("a member's election timer ring", () => {
  test.each([
    ['counts ticks', TWO_DIE, '{}'],
    ['draws a new timeout for each term', TWO_DIE, '{ pre-vote: false }'],
    ['has a timer without ticks', TWO_DIE, '{ election-timer: continuous }'],
    ['has a fast clock', `${TWO_DIE}, { at: 1s, action: clock-drift, target: m3, rate: 1.5 }`, '{}'],
  ])('predicts the next campaign if the member %s', (_, faults, raft) => {
    const { recording, settings, at } = ringsOf(faults, { raft });
    const campaigns = recording.moments.filter(({ kind, atUs }) => kind === 'campaigned' && atUs > recording.startUs);
    expect(campaigns.length).toBeGreaterThan(3);
    for (const { atUs } of campaigns) {
      expect(Math.abs(at(atUs - 500_000)[2]! - 500_000)).toBeLessThan(3000);
      expect(at(atUs + 1000)[2]).toSatisfy((us: number) => us > 600_000 && us <= fullRingUs(settings));
    }
  });

  test('is refilled by heartbeats, and shows which member will campaign first', () => {
    const { recording, second } = ringsOf('{ at: 2s, action: crash, target: m1 }');
    for (let s = 0; s < 2; s += 0.013) expect(Math.min(second(s)[1]!, second(s)[2]!)).toBeGreaterThan(790_000);
    const [, m2, m3] = second(2.3);
    const first = recording.moments.find(({ kind, atUs }) => kind === 'campaigned' && atUs > recording.startUs);
    expect(first).toMatchObject({ member: m2! < m3! ? 'm2' : 'm3' });
  });

  test('is hidden for a leader or a crashed member, and frozen for a paused member', () => {
    const { second } = ringsOf(
      '{ at: 1s, action: crash, target: m2, for: 1s }, { at: 4s, action: pause, target: m3, for: 3s }',
    );
    expect(second(1.5).map((us) => us !== undefined)).toEqual([false, false, true]);
    expect(second(3.5)[1]).toBeGreaterThan(0);
    expect(second(6.9)[2]).toBe(second(4.1)[2]);
    expect(second(6.9)[2]).toBeGreaterThan(790_000);
  });

  test('is hidden in the thinned parts of a long recording', () => {
    const { recording, second } = ringsOf('{ at: 2s, action: crash, target: m1 }', { after: '20s' });
    const thinned = thinnedRecording(recording, 1);
    const scenes = new Scenes(thinned, new Ways(thinned));
    const thin = (s: number) =>
      scenes.at({ atUs: recording.startUs + s * 1e6, sinceUs: 0 }).members.map(({ timerLeftUs }) => timerLeftUs);
    expect(thin(2.5)).toEqual(second(2.5));
    expect(thin(15)).toEqual([undefined, undefined, undefined]);
  });
});
