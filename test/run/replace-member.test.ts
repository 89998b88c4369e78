import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CLUSTER = `
name: replace
allow-quorum-loss: true
cluster: { members: 3, leader: m1 }
workload: { kind: open-loop, operations: put, rate: 20/s }
stop: { after: 14s }
`;

function run(faults: readonly string[], set: Readonly<Record<string, string>> = {}) {
  const { timeline, members } = runScenario(resolved(CLUSTER, { faults: `[${faults}]`, ...set }), OPTIONS).result;
  return { timeline: timeline.map(({ text }) => text), roles: members.map(({ role }) => role) };
}

describe('a replacement member', () => {
  it.each([2, 4, 6])('does not help elect a stale member that missed the replacement (seed %i)', (seed) => {
    const faults = ['{ at: 1s, action: crash, target: m3, for: 6s }', '{ at: 2s, action: replace-member, target: m2 }'];
    const { timeline } = run(faults, { seed: String(seed), 'cluster.raft.strict-reconfig-check': 'false' });
    // m3 lacks the entries that were committed while it was down.
    expect(timeline.filter((text) => text.startsWith('m3 leads'))).toEqual([]);
    expect(timeline).toContain('end of replace-member m2');
  });

  it('joins despite delayed messages to and from its predecessor', () => {
    const late = (target: string) =>
      `{ at: 1s, action: message-duplication, target: ${target}, ratio: 100%, delay: 3s }`;
    const slow = '{ at: 0s, action: egress-delay, target: m2, delay: 300ms }';
    const { timeline } = run([late('m1'), late('m2'), slow, '{ at: 2s, action: replace-member, target: m2 }']);
    expect(timeline).toContain('end of replace-member m2');
  });

  it("keeps running when it applies its predecessor's removal", () => {
    // With one entry per round trip, the entry that adds the new member arrives more than a second later.
    const faults = [
      '{ at: 200ms, action: replace-member, target: m2 }',
      '{ at: 0s, action: egress-delay, target: m2, delay: 700ms }',
    ];
    const set = { 'cluster.raft': '{ max-size-per-msg: 1B, max-inflight-msgs: 1 }', workload: '{ kind: idle }' };
    expect(run(faults, set).roles).toEqual(['leader', 'follower', 'follower']);
  });

  it('is a learner if it replaces a learner', () => {
    const faults = ['{ at: 1s, action: add-learner, target: m4 }', '{ at: 2s, action: replace-member, target: m4 }'];
    const { timeline, roles } = run(faults, { 'cluster.members': '[m1, m2, m3, { name: m4, spare: true }]' });
    expect(timeline).toContain('end of replace-member m4');
    expect(roles[3]).toBe('learner');
  });
});
