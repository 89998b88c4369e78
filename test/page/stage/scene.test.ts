import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { simulate } from '../../../src/page/simulate.ts';
import { diagramOf } from '../../../src/page/stage/diagram.ts';
import { decisiveVoteUs, electionsOf, openingUs } from '../../../src/page/stage/elections.ts';
import { EventTimes } from '../../../src/page/stage/event-times.ts';
import { followRequest } from '../../../src/page/stage/followed-request.ts';
import { Scenes } from '../../../src/page/stage/scene.ts';
import { Ways } from '../../../src/page/stage/ways.ts';

const answer = simulate({
  text: readFileSync('scenarios/leader-crash.yaml', 'utf8').replace('after: 10m', 'after: 24s'),
  replication: 0,
  version: 'test',
  record: true,
});
if (answer.kind !== 'ran') throw new Error(JSON.stringify(answer));
const recording = answer.recording!;
const { startUs, endUs, messages, requests, members } = recording;
const stage = new Scenes(recording, new Ways(recording));
const at = (atUs: number) => stage.at({ atUs, sinceUs: atUs });
const elections = electionsOf(recording);

describe('the scene at a given time', () => {
  test('shows exactly the messages that are in flight', () => {
    const { sentUs, arrivedUs } = messages.columns;
    let seen = 0;
    for (let atUs = startUs; atUs < endUs; atUs += 97_003) {
      const onTheWay = Array.from(sentUs.keys()).filter((row) => sentUs[row]! <= atUs && arrivedUs[row]! > atUs);
      const shown = at(atUs).flights.filter(
        ({ way, isLost }) => way.key.startsWith('m') && way.arrivedUs > 0 && !isLost,
      );
      expect(shown.map(({ way }) => Number(way.key.slice(1))).sort((a, b) => a - b)).toEqual(onTheWay);
      for (const { progress } of shown) expect(progress).toSatisfy((share: number) => share >= 0 && share < 1);
      seen += shown.length;
    }
    expect(seen).toBeGreaterThan(100);
  });

  test('counts the pending requests', () => {
    const { issuedUs, endedUs } = requests.columns;
    const atUs = startUs + 13_000_000;
    const open = issuedUs.filter((us, row) => us <= atUs && !(endedUs[row]! <= atUs)).length;
    expect(open).toBeGreaterThan(0);
    expect(at(atUs).waiting).toEqual([open]);
  });

  test("shows each member's role, and when a crashed member went down", () => {
    const [before, during, after] = [11.9, 13, 16].map((s) => at(startUs + s * 1e6).members);
    expect(before!.map(({ role }) => role)).toEqual(['leader', 'follower', 'follower']);
    expect(during![0]).toMatchObject({ role: 'down', downSinceUs: startUs + 12e6, conditions: [{ text: 'killed' }] });
    expect(after!.filter(({ role }) => role === 'leader')).toHaveLength(1);
  });
});

describe('stepping through a run', () => {
  const times = new EventTimes(recording);

  test('visits the same events forward and back', () => {
    const forward = [startUs + 13.3e6];
    for (let i = 0; i < 500; i++) forward.push(times.after(forward.at(-1)!));
    const back = [forward.at(-1)!];
    for (let i = 0; i < 499; i++) back.push(times.before(back.at(-1)!));
    expect(back.reverse()).toEqual(forward.slice(1));
    expect(new Set(forward).size).toBe(501);
  });

  test('stops at the start and the end of the run', () => {
    expect(times.before(startUs)).toBe(startUs);
    expect(times.after(endUs)).toBe(endUs);
  });
});

test("the arrow of a message that never arrives ends on nobody's line", () => {
  const crashUs = recording.moments.find(({ kind }) => kind === 'fault-struck')!.atUs;
  const { arrows } = diagramOf(recording, new Ways(recording), {
    fromUs: crashUs - 100_000,
    toUs: crashUs + 2_000_000,
    scale: 0.001,
    rowHeight: 100,
    yOf: ({ kind, number }) => (kind === 'client' ? 0 : 100 + 100 * number),
  });
  const undelivered = arrows.filter(({ way }) => Number.isNaN(way.arrivedUs));
  expect(undelivered.some(({ y1, y2 }) => Math.abs(y2 - y1) > 100)).toBe(true);
  expect(new Set(undelivered.map(({ y2 }) => Math.round(y2) % 100))).toEqual(new Set([50]));
});

test('playback starts just before the leader is killed', () => {
  const openedUs = openingUs(recording, elections);
  expect(at(openedUs).members[0]!.role).toBe('leader');
  expect(at(openedUs + 100_000).members[0]!.role).toBe('down');
});

test('decisiveVoteUs returns a time at which the deciding vote is in flight', () => {
  expect(elections).toMatchObject([{ winner: 'm2', campaigns: 1 }]);
  const { flights, members: seen } = at(decisiveVoteUs(recording, elections));
  expect(flights.map(({ way }) => way.label)).toContain('vote for m2');
  expect(seen[members.indexOf('m2')]!.role).toBe('candidate');
});

describe('following a request', () => {
  const { kind, member, proposedUs, begunUs } = requests.columns;
  const ways = new Ways(recording);
  const caused = (row: number) => {
    const { fromUs, toUs, includes } = followRequest(recording, row);
    const found = [...ways.between(fromUs, toUs, 10_000), ...ways.ofClients(fromUs, toUs, 10_000).ways].filter(
      includes,
    );
    return found
      .sort((a, b) => a.sentUs - b.sentUs)
      .map(({ from, to, label }) => {
        const name = (place: typeof from): string => (place.kind === 'client' ? 'client' : members[place.number]!);
        return `${name(from)} to ${name(to)}: ${label}`;
      });
  };

  test('shows a write being forwarded by a follower, replicated and acknowledged', () => {
    const row = proposedUs.findIndex(
      (us, i) => us > startUs + 7e6 && us < startUs + 7.7e6 && members[member[i]!] === 'm2',
    );
    const steps = caused(row);
    expect(steps.slice(0, 2)).toEqual([`client to m2: ${requests.kinds[kind[row]!]}`, 'm2 to m1: a write']);
    expect(steps).toContain('m3 to m1: stored');
    expect(steps.at(-1)).toBe('m2 to client: response');
    expect(steps.at(-2)).toMatch(/^m1 to m2: /);
  });

  test('shows the heartbeats that the leader sends to confirm a read', () => {
    const read = requests.kinds.indexOf('read');
    const row = begunUs.findIndex((us, i) => kind[i] === read && us > startUs + 7e6 && members[member[i]!] === 'm1');
    const steps = caused(row);
    expect(steps[0]).toBe('client to m1: read');
    expect(steps.slice(1, 3).sort()).toEqual(['m1 to m2: heartbeat', 'm1 to m3: heartbeat']);
    expect(steps.at(-1)).toBe('m1 to client: response');
  });
});
