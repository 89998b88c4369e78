import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { SIMULATED_CALL_MS, slowedCallers, withOverhead } from '../../../src/analysis/verify/allowance.ts';
import { valuesOf } from '../../../src/analysis/verify/observed.ts';
import { simulatedValues } from '../../../src/analysis/verify/simulated.ts';
import type { RecordedOperation } from '../../../src/checking/history/index.ts';
import { CLIENT_ERRORS } from '../../../src/model/api/index.ts';
import { colors } from '../../../src/report/table.ts';
import { shippedScenario } from '../../../src/tools/reproduce/runner.ts';
import { allowanceFor, compare, hasPassed, judgeTrial } from '../../../src/tools/verify/comparison.ts';
import { trialFiles } from '../../../src/tools/verify/files.ts';
import { judgeRealHistory } from '../../../src/tools/verify/history.ts';
import type { Trial } from '../../../src/tools/verify/real/trial.ts';
import { conclusionOf, verifyText } from '../../../src/tools/verify/text.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const CALM = { stallMs: 3, diskStallMs: 1, saturatedRatio: 0, clientBusyRatio: 0.1, packetLatenessMs: 0.05 };

/** A put every 100 ms for 10 s. */
function trialOf(latencyMs: number, more: Partial<Trial> = {}): Trial {
  const requests = Array.from({ length: 100 }, (_, i) => {
    const times = { sentUs: i * 1e5, endedUs: i * 1e5 + 1000 * latencyMs };
    return { client: 'c', kind: 'put', isWrite: true, bytes: 0, ...times, member: 'm1', error: undefined };
  });
  const rest = { electedUs: [], injectionsUs: [], timeline: [], failures: [], files: {}, history: [] };
  return { requests, endUs: 10e6, conditions: CALM, overhead: { overheadMs: 0, overheadsMs: {} }, ...rest, ...more };
}

const compared = (...trials: readonly Trial[]) => comparedWith([], trials);

function comparedWith(assertions: readonly string[], trials: readonly Trial[], simulatedMs = [49, 50, 51]) {
  const judged = trials.map((trial) => judgeTrial(trial, undefined));
  const simulated = simulatedMs.map((ms, replication) => {
    const values = valuesOf(withOverhead(trialOf(ms), allowanceFor(judged)), undefined);
    return { replication, values, moments: [], timeline: [], endUs: 10e6 };
  });
  const comparison = compare({ scenario: shippedScenario('hello'), expect: assertions }, judged, simulated);
  const text = verifyText(comparison, { warning: undefined, notes: [] }, colors(false));
  return { ...comparison, ...conclusionOf(comparison), passed: hasPassed(comparison), text };
}

describe('the conclusion of verify', () => {
  it('is a pass if the trial is close to the simulation', () => {
    expect(compared(trialOf(52))).toMatchObject({
      passed: true,
      answer: expect.stringContaining('agree on two metrics'),
      reason: 'Not counted: 6 that are 0 on both sides.',
    });
  });

  it('is a failure if the trial has unexpected elections, errors and unanswered requests', () => {
    const requests = trialOf(50).requests.map((request, i) => {
      if (i < 10) return { ...request, endedUs: undefined };
      return i < 20 ? { ...request, error: 'Unavailable' } : request;
    });
    const { passed, rows } = compared(trialOf(50, { requests, electedUs: Array.from({ length: 10 }, (_, i) => i) }));
    expect(passed).toBe(false);
    expect(rows.filter(({ status }) => status === 'miss').map(({ name }) => name)).toEqual(
      expect.arrayContaining(['errors', 'unanswered', 'leader_changes']),
    );
  });

  it('is a failure if all real requests fail, so that only the simulation has a latency', () => {
    const requests = trialOf(50).requests.map((request) => ({ ...request, error: 'Unavailable' }));
    const { passed, reason } = compared(trialOf(50, { requests }));
    expect(passed).toBe(false);
    expect(reason).toContain('put_latency_median: measured none, simulated 49 to 51 ms.');
  });

  it('is not a pass if linearizability is undecided', () => {
    const agreed = compared(trialOf(50));
    const undecided = { ...agreed, trials: [{ ...agreed.trials[0]!, history: 'undecided' as const }] };
    expect(hasPassed(undecided)).toBe(false);
    expect(conclusionOf(undecided).answer).toContain('undecided');
  });

  it('fails a latency bound that leaves out too many requests, unless failures are bounded too', () => {
    const requests = trialOf(50).requests.map((request, i) =>
      i < 20 ? { ...request, error: 'Unavailable' } : request,
    );
    const textOf = (trial: Trial, ...others: string[]) =>
      comparedWith(['put_latency_p99 < 1s', ...others], [trial]).text.replace(/\s+/g, ' ');
    const lost = '20 % of the requests failed or stayed unanswered';
    expect(textOf(trialOf(50))).toContain('put_latency_p99 < 1s: passed.');
    expect(textOf(trialOf(50, { requests }))).toMatch(new RegExp(`failed.{1,3}${lost}; if that is acceptable`, 'i'));
    expect(textOf(trialOf(50, { requests }), 'failed_request_share <= 20%')).toContain(`passed, but ${lost}.`);
  });

  it('counts missing watch events against a bound on late events', () => {
    const reported = { watch_events_late_w: { value: 0 }, watch_events_missing_w: { value: 30 } };
    const { assertions } = comparedWith(['watch_events_late_w = 0'], [trialOf(50, { reported })]);
    expect(assertions).toMatchObject([{ status: 'failed' }]);
  });

  it('is a failure if real etcd fails an assertion, and lists skipped assertions', () => {
    const texts = ['errors = 0', 'put_latency_p99 < 40ms', 'member_memory_peak < 1GB', 'drill.leader-dies.p99 < 1s'];
    const { passed, assertions, answer, text } = comparedWith(texts, [trialOf(50)]);
    expect(assertions.map(({ status }) => status)).toEqual(['passed', 'failed', 'skipped', 'skipped']);
    expect({ passed, answer }).toEqual({ passed: false, answer: 'Real etcd fails put_latency_p99 < 40ms.' });
    expect(text.replace(/\s+/g, ' ')).toContain('member_memory_peak < 1GB: skipped');
    expect(comparedWith(['put_latency_p99 < 60ms'], [trialOf(50)]).passed).toBe(true);
  });

  it('names the metric that disagrees, with its measured and simulated values', () => {
    const { passed, answer, reason, text } = compared(trialOf(50), trialOf(70), trialOf(80));
    expect({ passed, answer }).toEqual({
      passed: false,
      answer: expect.stringMatching(/disagree on put_latency_median\.$/),
    });
    expect(reason).toContain('measured 50 to 80 ms, simulated 49 to 51 ms');
    expect(text.split('\n').filter((line) => line.length > 100)).toEqual([]);
  });

  it("does not blame the model for the harness's own latency", () => {
    expect(compared(trialOf(58)).passed).toBe(false);
    expect(compared(trialOf(58, { overhead: { overheadMs: 1, overheadsMs: { put: 2 } } })).passed).toBe(true);
  });

  it.for([
    { stallMs: 900 },
    { diskStallMs: 900 },
    { saturatedRatio: 0.8 },
    { clientBusyRatio: 1 },
    { packetLatenessMs: 2 },
  ])('is "Inconclusive" under the machine conditions %j', (trouble) => {
    for (const latencyMs of [50, 90]) {
      const { passed, answer, rows } = compared(trialOf(latencyMs, { conditions: { ...CALM, ...trouble } }));
      expect({ passed, answer }).toEqual({ passed: false, answer: expect.stringMatching(/^Inconclusive/) });
      expect(new Set(rows.map(({ status }) => status))).toEqual(new Set(['inconclusive']));
    }
  });

  it('is based on the remaining trials if one is inconclusive', () => {
    const { passed, text } = compared(trialOf(90, { conditions: { ...CALM, stallMs: 900 } }), trialOf(50));
    expect(passed).toBe(true);
    expect(text.replace(/\s+/g, ' ')).toContain('Trial 1 does not count: the machine stalled');
  });

  it('reports a stale read as a linearizability violation', () => {
    const header = (revision: number) => ({ member: 'm1', revision, raftTerm: 2 });
    const put = { kind: 'put', key: 'a', value: { text: 'x', sizeBytes: 1 } } as const;
    const nothing = { kind: 'range', header: header(1), kvs: [], count: 0, more: false } as const;
    const history: RecordedOperation[] = [
      { client: 'c', request: put, invokedUs: 0, returnedUs: 1, outcome: { kind: 'put', header: header(2) } },
      { client: 'c', request: { kind: 'range', key: 'a' }, invokedUs: 2, returnedUs: 3, outcome: nothing },
    ];
    expect(compared(trialOf(50, { history }))).toMatchObject({
      passed: false,
      answer: expect.stringContaining('not linearizable'),
      text: expect.stringContaining('violated: Linearizability'),
    });
  });
});

describe('the files of a trial', () => {
  const header = (revision: number) => ({ member: 'm1', revision, raftTerm: 2 });
  const put = { kind: 'put', key: 'a', value: { text: 'x', sizeBytes: 1 } } as const;
  const nothing = { kind: 'range', header: header(1), kvs: [], count: 0, more: false } as const;
  // The prefill happens before the trial's clock starts.
  const history: RecordedOperation[] = [
    { client: 'prefill', request: put, invokedUs: -9, returnedUs: -5, outcome: { kind: 'put', header: header(2) } },
    { client: 'c', request: put, invokedUs: 1 },
    { client: 'c', request: { kind: 'range', key: 'a' }, invokedUs: 2, returnedUs: 3, outcome: nothing },
  ];
  const filesOf = (history: RecordedOperation[]) => trialFiles(judgeTrial(trialOf(50, { history }), undefined));

  it('include a non-linearizable history, in which check --history finds the violation again', async () => {
    const path = join(emptyFolder(), 'history.jsonl');
    writeFileSync(path, filesOf(history)['history.jsonl']!);
    expect(await invoke('check', '--history', path)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/not-linearizable: 3 operations.*violated: Linearizability/s),
    });
  });

  it('leave out a history that is linearizable', () => {
    expect(Object.keys(filesOf(history.slice(0, 2)))).toEqual(['requests.csv', 'trial.json']);
  });
});

describe('a history with hundreds of timed-out writes', () => {
  const header = (revision: number) => ({ member: 'm1', revision, raftTerm: 2 });
  const value = (text: string) => ({ text, sizeBytes: 4 });
  const lost = Array.from({ length: 300 }, (_, i): RecordedOperation => {
    const request = { kind: 'put', key: `k${i}`, value: value(`v${i}`) } as const;
    return { client: 'c', request, invokedUs: i, returnedUs: i + 1000, outcome: CLIENT_ERRORS.deadlineExceeded };
  });
  const reads = (texts: (i: number) => string) =>
    lost.slice(0, 40).map((_, i): RecordedOperation => {
      const kv = {
        key: `k${i}`,
        value: value(texts(i)),
        createRevision: 150 - i,
        modRevision: 150 - i,
        version: 1,
        leaseId: 0,
      };
      const outcome = { kind: 'range', header: header(150), kvs: [kv], count: 1, more: false } as const;
      return {
        client: 'c',
        request: { kind: 'range', key: kv.key },
        invokedUs: 5000 + 2 * i,
        returnedUs: 5001 + 2 * i,
        outcome,
      };
    });

  it('is linearizable if some of the writes took effect', () => {
    expect(judgeRealHistory([...lost, ...reads((i) => `v${i}`)]).verdict).toBe('linearizable');
  });

  it('is not linearizable if a read returns a value that was never written', () => {
    expect(judgeRealHistory([...lost, ...reads((i) => (i === 39 ? 'none' : `v${i}`))]).verdict).toBe(
      'not-linearizable',
    );
  });
});

describe('the simulated side of verify', () => {
  it('takes SIMULATED_CALL_MS for a call without any delay', () => {
    const set = {
      network: '{}',
      'workload.operations': 'sget',
      'workload.think-time': '200ms',
      'workload.count': '30',
    };
    expect(simulatedValues(shippedScenario('hello', set), 0)['sget_latency_median']).toBeCloseTo(
      SIMULATED_CALL_MS,
      0.7,
    );
  });

  it('does not count extra latency within the stall allowance towards the recovery time', () => {
    // Until its next poll, pick leader sends to the old leader, which adds an RTT of 10 ms.
    const scenario = shippedScenario('hello', {
      'network.members.egress.delay': '5ms',
      'cluster.disk': 'memory',
      'cluster.leader': 'm1',
      'client.balancer': 'pick-leader',
      workload: '{kind: open-loop, operations: put, rate: 40/s}',
      faults: '[{at: 1s, action: move-leader, target: m2}]',
      stop: '{after: 12s}',
    });
    const recoveryWith = (stallMs: number) => simulatedValues(scenario, 0, { overheadMs: 0, stallMs })['recovery'];
    expect(recoveryWith(0)).toBeGreaterThan(3);
    expect(recoveryWith(20)).toBeLessThan(0.5);
  });

  it("adds the harness's overhead to the think time of closed-loop callers", () => {
    const allowance = { overheadMs: 1, overheadsMs: { put: 3, lget: 2 }, stallMs: 0 };
    const slowed = (workload: object) => slowedCallers({ workload }, allowance);
    expect(slowed({ kind: 'sequential', 'think-time': '20ms' })).toEqual([
      { path: 'workload.think-time', value: '22500us' },
    ]);
    expect(slowed({ kind: 'open-loop', rate: '5/s' })).toEqual([]);
    expect(slowed({ kind: 'mixed', streams: { paced: { rate: '5/s' }, busy: {} } })).toEqual([
      { path: 'workload.streams.busy.think-time', value: '2500us' },
    ]);
  });

  it('reports the same metrics as `etcdsim run`', async () => {
    const names = ['put_latency_median', 'operations', 'errors', 'leader_changes', 'no_writes', 'recovery'];
    const { stdout } = await invoke('run', 'slow-return', '--metrics', names.join(), '--format', 'json');
    const values = simulatedValues(shippedScenario('slow-return'), 0);
    for (const name of names) expect(values[name], name).toBeCloseTo(JSON.parse(stdout).metrics[name].value, 1);
  });
});

it('verify shows both ranges if the simulated runs fall into two groups', () => {
  const simulatedMs = [40, 40.5, 41, 40.2, 40.7, 60, 60.5, 61, 60.2, 60.7];
  expect(comparedWith([], [trialOf(40)], simulatedMs).text).toMatch(/40 ms +40 to 41 ms or 60 to 61 ms/);
});
