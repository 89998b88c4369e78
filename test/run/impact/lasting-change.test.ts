import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explainRun, parseScenario } from '../../../src/index.ts';
import { lastingChangeOf } from '../../../src/run/impact/lasting-change.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

describe('a lasting change in latency', () => {
  /** Ten requests per second for 20 s after the fault. */
  const changeWith = (latencyMs: (sec: number) => number, failsAtSec?: number) => {
    const groups = Array.from({ length: 20 }, (_, sec) => ({
      sentUs: sec * 1e6,
      count: 10,
      waitUs: 10 * 1000 * latencyMs(sec),
      hasFailure: sec === failsAtSec,
    }));
    return lastingChangeOf(10, groups, { fromUs: 0, endUs: 20e6 });
  };

  it('is detected if latency settles at a higher or lower level', () => {
    expect(changeWith((sec) => (sec < 3 ? 900 : 50), 1)).toEqual({ beforeMs: 10, afterMs: 50 });
    expect(changeWith(() => 4)).toEqual({ beforeMs: 10, afterMs: 4 });
  });

  it('is not detected for a recovery, a changing backlog, a small shift, or a period with errors', () => {
    expect(changeWith((sec) => (sec < 8 ? 50 : 10))).toBeUndefined();
    expect(changeWith((sec) => 10 + 10 * sec)).toBeUndefined();
    expect(changeWith((sec) => 220 - 10 * sec)).toBeUndefined();
    expect(changeWith(() => 12)).toBeUndefined();
    expect(changeWith(() => 50, 18)).toBeUndefined();
  });
});

describe('a permanent latency rise after a stretched cluster loses one of its two nearby members', {
  tags: 'long',
}, () => {
  const STRETCHED = `name: stretched
cluster: { members: [{ name: m1, zone: a }, { name: m2, zone: b }, { name: m3, zone: c }], leader: m1 }
network: { zones: { rtt: { a: { b: 8ms, c: 92ms }, b: { c: 85ms } }, of: { client1: b } } }
client: { endpoints: [m1, m2] }
workload: { kind: open-loop, operations: put, rate: 20/s }
stop: { after: 25s }
`;
  // One RTT of 85 ms if m2 leads, and two if m3 does.
  const PERMANENT = /permanent: mean latency rises from 18 ms to (8\d|17\d) ms/;
  const textAfter = async (fault: string) =>
    JSON.stringify(await explainRun(parseScenario(`${STRETCHED}faults: [{ at: 5s, target: m1, ${fault} }]`)));

  it('is reported by `run` unless the member is scheduled to return', async () => {
    expect(await textAfter('action: crash')).toMatch(PERMANENT);
    expect(await textAfter('action: crash, for: 60s')).not.toContain('permanent');
  });

  it('is reported by `drill` instead of a recovery time', async () => {
    const file = join(emptyFolder(), 'stretched.yaml');
    writeFileSync(file, STRETCHED);
    const { stdout } = await invoke('drill', file, '--failures', 'leader-dies', '--replications', '1', '--jobs', '1');
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /permanent Leader crash: mean latency changes permanently, from 18 ms to (8\d|17\d) ms/,
    );
    expect(stdout).not.toContain('Full recovery takes');
  });

  it('is reported by `compare` for the affected design', async () => {
    const [far, near] = ['far.yaml', 'near.yaml'].map((name) => join(emptyFolder(), name));
    writeFileSync(far!, STRETCHED);
    writeFileSync(near!, STRETCHED.replace('stretched', 'near').replace(/92ms|85ms/g, '8ms'));
    const { stdout } = await invoke('compare', far!, near!, '--drills', 'leader-dies', '--replications', '1');
    const text = stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(
      /With stretched, a leader crash changes mean latency permanently, from 18 ms to (8\d|17\d) ms/,
    );
  });
});

describe('a latency change is not reported as permanent', { tags: 'long' }, () => {
  const CLUSTER = 'name: test\ncluster: { leader: m1 }\nnetwork: { members: { egress: { delay: 15ms } } }\n';
  const textOf = (rest: string) => JSON.stringify(explainRun(parseScenario(CLUSTER + rest)));

  it('if the workload itself changes', () => {
    const text = textOf(`workload:
  kind: mixed
  streams: { reads: { operation: get, consistency: serializable, rate: 20/s }, writes: { operation: put, rate: 40/s, at: 15s } }
faults: [{ at: 5s, action: slow-disk, target: m3, factor: 1, for: 1s }]
stop: { after: 40s }`);
    expect(text).not.toMatch(/permanent|Until the end/);
  });

  it("if the balancer's next poll undoes it", () => {
    const scenario = `client: { balancer: { name: leader-aware, headers: false } }
workload: { kind: open-loop, operations: put, rate: 20/s }
faults: [{ at: 5s, action: move-leader, target: m2 }]\n`;
    expect(textOf(`${scenario}stop: { after: 29s }`)).toContain(
      'Until the end of the run, mean latency rises from 47 ms to 77 ms',
    );
    expect(textOf(`${scenario}stop: { after: 90s }`)).not.toMatch(/permanent|Until the end/);
  });
});
