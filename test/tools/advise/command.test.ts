// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { contentOf, emptyFolder, interrupt, invoke } from '../../cli/invoke.ts';

/** Two members are near the client, but the distant third member is the leader. */
const FAR_LEADER = `
name: far-leader
cluster: { members: [m1, m2, m3], leader: m3, raft: { heartbeat-interval: 50ms, election-timeout: 500ms } }
network: { hosts: { m3: { egress: { delay: 20ms } } } }
workload: { kind: sequential, operations: put, count: 60 }
faults: [{ at: 1s, action: crash, target: leader, for: 2s }]
stop: { after: 20s }
`;

function file(text: string): string {
  const path = join(emptyFolder(), 'cluster.yaml');
  writeFileSync(path, text);
  return path;
}

describe('`advise`', () => {
  it('recommends moving the leader near the clients, and warns that faults are ignored', { tags: 'slow' }, async () => {
    const out = join(emptyFolder(), 'advice');
    const path = file(FAR_LEADER);
    const report = join(emptyFolder(), 'advice.html');
    const files = ['--out', out, '--report', report];
    const { exitCode, stdout, stderr } = await invoke('advise', path, '--goal', 'latency', '--jobs', '2', ...files);
    expect(readFileSync(report, 'utf8')).toMatch(/<strong>Let m[12] lead\.<\/strong>/);
    expect(exitCode).toBe(0);
    expect(stderr).toContain('faults are left out');
    expect(stdout).toMatch(/^Let m[12] lead/m);
    expect(stdout).not.toContain('etcdctl');
    expect(contentOf(out)['advice.txt']).toContain('move-leader "$next"');
    expect(Object.keys(contentOf(out))).toEqual([
      'advice.json',
      'advice.txt',
      'advised.yaml',
      'machine.json',
      'manifest.json',
    ]);
    expect((await invoke('lint', join(out, 'advised.yaml'))).exitCode).toBe(0);
  });

  it('with a distant witness, prefers new endpoints to a patched client and reports their effect under each other leader', {
    tags: 'slow',
  }, async () => {
    const path = file(`
name: witness
cluster: { members: [m1, m2, far], leader: m1 }
network: { zones: { rtt: { a: { b: 20ms, c: 60ms }, b: { c: 60ms } }, spread: [a, b, c] } }
workload: { kind: open-loop, operations: put, rate: 30/s }
stop: { after: 3s }
`);
    const { stdout } = await invoke('advise', path, '--goal', 'latency', '--jobs', '1', '--format', 'json');
    const { changes, slowLeaders } = JSON.parse(stdout);
    expect(changes).toMatchObject([
      { kind: 'endpoints', to: 'm1,m2', afterElection: [{ leader: 'm2' }, { leader: 'far' }] },
      { kind: 'balancer', needsPatchedClient: true },
    ]);
    const [underM2, underFar] = changes[0].afterElection;
    expect([underM2.after < underM2.before, underFar.after > 0.95 * underFar.before]).toEqual([true, true]);
    expect(slowLeaders[0]).toMatchObject({ member: 'far', best: 'm1' });
  });

  it('bases its advice on the leader with the highest latency if the scenario sets no leader', {
    tags: 'slow',
  }, async () => {
    const path = file(FAR_LEADER.replace('leader: m3, ', ''));
    const args = ['advise', path, '--goal', 'latency', '--jobs', '1'];
    const { changes, slowLeaders, assumedLeader } = JSON.parse((await invoke(...args, '--format', 'json')).stdout);
    expect([assumedLeader, changes[0].kind]).toEqual(['m3', 'leader']);
    const last = changes.findLast(({ needsPatchedClient }: never) => !needsPatchedClient);
    expect(slowLeaders[0].bestMs).toBeCloseTo(last.after, 6);
    expect((await invoke(...args)).stdout).toMatch(/^(Let m[12] lead|Name only)/);
  });

  it('advises keeping the leader off a distant member, with identical output for one and three workers', async () => {
    const path = file(
      FAR_LEADER.replace('leader: m3', 'leader: m1').replace('network:', 'client: { balancer: pick-leader }\nnetwork:'),
    );
    const withJobs = (jobs: string) => invoke('advise', path, '--goal', 'latency', '--jobs', jobs);
    const [one, two] = [await withJobs('1'), await withJobs('3')];
    expect(one.stdout).toMatch(/^Keep the leader away from m3\./);
    expect(one.stdout).not.toContain('--election-timeout=');
    expect(two.stdout).toBe(one.stdout);
  });

  it('recommends shorter timeouts that stay above the measured fsyncs, and warns of a database that fills up', {
    tags: 'slow',
  }, async () => {
    const path = file(`
name: measured
cluster:
  disk: { fsync: { histogram: [{ le: 2ms, count: 99999 }, { le: 256ms, count: 99999 }, { le: 512ms, count: 100000 }] } }
  raft: { heartbeat-interval: 200ms, election-timeout: 2s }
workload: { kind: open-loop, operations: put, rate: 10/s, value-size: 20KiB }
stop: { after: 5s }
`);
    const { stdout } = await invoke('advise', path, '--goal', 'outage', '--jobs', '1', '--format', 'json');
    const { changes, tradeOffs, warnings } = JSON.parse(stdout);
    expect(tradeOffs).toEqual([]);
    expect(changes).toMatchObject([{ timeouts: { electionMs: 750 }, rollout: { isSafe: true } }]);
    expect(changes[0].stalls[0]).toMatchObject({ kind: 'disk', measuredMs: 512, afterMs: 675 });
    expect(warnings).toEqual([expect.stringContaining('reaches its quota')]);
  });

  it('prints trade-offs as JSON, and exits with 2 on bad input and 130 on an interrupt', { tags: 'slow' }, async () => {
    const path = file(FAR_LEADER);
    const { stdout } = await invoke(
      'advise',
      path,
      '--goal',
      'outage',
      '--set',
      'cluster.raft.election-timeout=2s',
      ...['--jobs', '1', '--format', 'json'],
    );
    const { changes, tradeOffs } = JSON.parse(stdout);
    // The scenario has no measurements of its disks' tail latency.
    expect(changes).toEqual([]);
    expect(tradeOffs).toMatchObject([{ kind: 'timeouts', timeouts: { heartbeatMs: 50, electionMs: 500 } }]);
    expect(tradeOffs[0].difference.ciHigh).toBeLessThan(-1);
    expect((await invoke('advise', path, '--set', 'cluster.leader=m9')).exitCode).toBe(2);
    expect((await interrupt('advise', path)).exitCode).toBe(130);
  });
});

it('`advise` keeps the timeouts of a lossy cluster in which it counts no election, and fits on two screens', {
  tags: 'slow',
}, async () => {
  const lossy = `
name: lossy
cluster: { members: 3, leader: m1 }
network: { zones: { rtt: 32ms, jitter: 4ms, loss: 4%, spread: [a, b, c] } }
workload: { kind: open-loop, operations: put, rate: 10/s }
stop: { after: 8s }
`;
  const { stdout } = await invoke('advise', file(lossy), '--goal', 'stability', '--jobs', '1');
  expect(stdout).toMatch(/^Nothing to gain/);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/100 \/ 1000 ms [\d.]+ s none in \d+ min/);
  expect(stdout.split('\n').length).toBeLessThanOrEqual(50);
});
