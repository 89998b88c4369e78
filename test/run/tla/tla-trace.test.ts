// @module-tag long

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Observations } from '../../../src/model/observations.ts';
import { runScenario, UntraceableError } from '../../../src/run/index.ts';
import { TlaTrace } from '../../../src/run/tla/tla-trace.ts';
import { numbered } from '../../../src/run/tla/trace-line.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { schedules } from '../../../src/tools/check/arbitraries.ts';
import type { Schedule } from '../../../src/tools/check/index.ts';
import { runSchedule } from '../../../src/tools/check/index.ts';
import { SEEDS } from '../../seeds.ts';
import { checkTrace } from './trace-checker.ts';

function traceOf(yaml: string): { text: string; end: TlaTrace['end'] } {
  const parsed = parseScenario(new TextEncoder().encode(yaml), 'trace.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { tla } = runScenario(parsed.scenario, { replication: 0, document: {}, version: 'test', tla: true });
  return { text: numbered(tla!.lines).join('\n'), end: tla!.end };
}

const WRITES = `
name: trace
description: some writes
workload: { kind: sequential, operations: { put: 1 }, count: 20, value-size: 16B }
stop: { after: 60s }
`;

describe('a trace for the TLA+ specification', () => {
  it('records an election, replication and commits', () => {
    const { text, end } = traceOf(WRITES);
    expect(end).toBeUndefined();
    const { names } = checkTrace(text);
    for (const name of ['InitState', 'BecomeLeader', 'Replicate', 'Commit', 'ReceiveAppendEntriesResponse']) {
      expect(names.get(name), name).toBeGreaterThan(0);
    }
  });

  it.each<[string, (line: string) => string | undefined]>([
    ['a Ready event is missing', (line) => (/"Ready","nid":"\d","state":{"term":2/.test(line) ? undefined : line)],
    ['the vote responses are missing', (line) => (line.includes('"ReceiveRequestVoteResponse"') ? undefined : line)],
    ['an entry is missing', (line) => (line.includes('"Replicate"') ? undefined : line)],
    [
      'a commit has the wrong term',
      (line) =>
        line
          .replace('"Commit","nid":"1","state":{"term":2', '"Commit","nid":"1","state":{"term":3')
          .replace('"Commit","nid":"2","state":{"term":2', '"Commit","nid":"2","state":{"term":3')
          .replace('"Commit","nid":"3","state":{"term":2', '"Commit","nid":"3","state":{"term":3'),
    ],
    [
      'a message is received twice',
      (line) => (line.includes('"ReceiveAppendEntriesRequest"') ? `${line}\n${line}` : line),
    ],
  ])('is rejected by the checker if %s', (_what, spoil) => {
    const lines = traceOf(WRITES).text.split('\n');
    expect(() => checkTrace(lines.flatMap((line) => spoil(line) ?? []).join('\n'))).toThrow(/expected/);
  });

  it('keeps its order when its lines are sorted lexicographically', () => {
    const lines = traceOf(WRITES).text.split('\n');
    expect([...lines].sort()).toEqual(lines);
  });

  it('contains only integers that are small enough for TLC', () => {
    const numbers = traceOf(WRITES).text.match(/(?<=:)-?[\d.]+(?=[,}])/g)!;
    expect(numbers.length).toBeGreaterThan(1000);
    for (const number of numbers) expect(Number.isInteger(Number(number)) && Number(number) < 2 ** 31).toBe(true);
  });

  it('records a restart as one InitState event with the persisted state', () => {
    const { text, end } = traceOf(`${WRITES.replace('count: 20', 'count: 20, think-time: 40ms')}
faults: [{ at: 20ms, action: crash, target: follower, for: 100ms }]
`);
    expect(end).toBeUndefined();
    expect(checkTrace(text).restarts).toBe(1);
  });

  it('records a membership change', () => {
    const { text, end } = traceOf(`${WRITES}
faults: [{ at: 10ms, action: change-members, target: follower, change: remove }]
`);
    expect(end).toBeUndefined();
    const { names } = checkTrace(text);
    expect(names.get('ChangeConf')).toBe(1);
    expect(names.get('ApplyConfChange')).toBeGreaterThanOrEqual(2);
  });

  it('is valid when each message carries only one entry', () => {
    const { text } =
      traceOf(`${WRITES.replace('sequential, operations: { put: 1 }, count: 20', 'closed-loop, operations: { put: 1 }, clients: 20, count: 200')}
cluster: { raft: { max-size-per-msg: 1B, max-inflight-msgs: 2 } }
`);
    expect(checkTrace(text).lines).toBeGreaterThan(500);
  });

  it('cannot be produced for a run that sends a snapshot', () => {
    const yaml = `${WRITES.replace('count: 20', 'count: 400, dial-first: true')}
cluster: { raft: { snapshot-count: 10, snapshot-catchup-entries: 1 } }
faults: [{ at: 10ms, action: crash, target: follower, for: 200ms }]
`;
    expect(() => traceOf(yaml)).toThrow(UntraceableError);
    expect(() => traceOf(yaml)).toThrow(/snapshot/);
  });

  const FOUND = [
    // A candidate asks for pre-votes before its own vote has arrived, and a vote omitted from the trace elects a leader.
    1_022_580_618,
    // The response to a duplicated message tells the leader which entries a follower has, but commits nothing.
    969_977_973,
    // A leader applies its predecessor's removal of a member, and adds that member again.
    391_088_743,
  ];

  /** The schedules for those seeds are stored, so that changes to the generator do not affect them. */
  const stored = JSON.parse(String(gunzipSync(readFileSync(new URL('found-schedules.json.gz', import.meta.url)))));

  it.each([...SEEDS, ...FOUND])('is accepted by the checker for random schedules (seed %i)', async (seed) => {
    let whole = 0;
    let refused = 0;
    for (const schedule of stored[seed] ??
      (await fc.sample(schedules(fc, { settings: { spares: 0 } }), { seed, numRuns: 12 }))) {
      const trace = traced(schedule);
      if (trace === undefined) refused++;
      else if (trace.end === undefined) whole++;
      if (trace !== undefined) checkTrace(numbered(trace.lines).join('\n'));
    }
    expect(whole, `${refused} refused`).toBeGreaterThan(0);
  });
});

/** Returns undefined if the run does something that a trace cannot express. */
function traced(schedule: Schedule): TlaTrace | undefined {
  const observations = new Observations();
  const trace = new TlaTrace(observations);
  try {
    runSchedule(schedule, { observations });
  } catch (error) {
    if (!(error instanceof UntraceableError)) throw error;
    return undefined;
  }
  return trace;
}
