import { describe, expect, test } from 'vitest';
import { PUZZLES } from '../../../src/page/puzzles/index.ts';
import { arrange } from '../../../src/page/stage/arrange.ts';
import type { Layout } from '../../../src/page/stage/layout.ts';
import { parseScenario } from '../../../src/scenario/parse.ts';

const CARD = { width: 612, height: 350 };
const PHONE = { width: 314, height: 430 };

function layout(cluster: string, { network = '{}', size = CARD, look = {} } = {}): Layout {
  const text = `name: t\ncluster: ${cluster}\nnetwork: ${network}\nworkload: { kind: idle }\nstop: { after: 1m }\n`;
  const parsed = parseScenario(text, 't.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return arrange(parsed.scenario, size, look);
}

function expectClear({ members, clients, clientSize, radius, width, height }: Layout): void {
  const half = { x: clientSize.width / 2, y: clientSize.height / 2 };
  for (const { x, y, reach } of [
    ...members.map((spot) => ({ ...spot, reach: { x: radius, y: radius } })),
    ...clients.map((spot) => ({ ...spot, reach: half })),
  ]) {
    expect(Math.min(x, width - x)).toBeGreaterThanOrEqual(reach.x);
    expect(Math.min(y, height - y)).toBeGreaterThanOrEqual(reach.y);
  }
  for (const [i, one] of members.entries()) {
    for (const other of members.slice(i + 1)) {
      expect(Math.hypot(one.x - other.x, one.y - other.y)).toBeGreaterThanOrEqual(2 * radius);
    }
    for (const { x, y } of clients) {
      const isApart = Math.abs(one.x - x) >= half.x + radius || Math.abs(one.y - y) >= half.y + radius;
      expect(isApart, JSON.stringify([one, { x, y }])).toBe(true);
    }
  }
  for (const [i, one] of clients.entries()) {
    for (const other of clients.slice(i + 1)) {
      expect(Math.abs(one.x - other.x) >= 2 * half.x || Math.abs(one.y - other.y) >= 2 * half.y).toBe(true);
    }
  }
}

describe.each([
  ['a card', CARD],
  ['a phone', PHONE],
])('the cluster layout on %s', (_, size) => {
  test.each([1, 2, 3, 5, 7, 9, 15])('fits %i members and one apiserver without overlap', (members) => {
    expectClear(layout(`{ members: ${members} }`, { size }));
  });

  test('fits five members and six apiservers without overlap', () => {
    expectClear(layout('{ members: 5, apiservers: 6 }', { size }));
  });

  test.each([3, 5])('fits %i members with stacked apiservers without overlap', (members) => {
    expectClear(layout(`{ members: ${members}, topology: stacked, apiservers: ${members} }`, { size }));
  });

  test('fits five members in three zones without overlap', () => {
    const zones = 'm1: a, m2: a, m3: b, m4: b, m5: c, client1: a';
    const network = `{ zones: { rtt: { a: { b: 2ms, c: 60ms }, b: { c: 61ms } }, of: { ${zones} } } }`;
    expectClear(layout('{ members: 5 }', { network, size }));
  });
});

test.each([
  ['a card', { width: 598, height: 430 }],
  ['a phone', PHONE],
])('the three zones of the zone puzzle never overlap on %s', (_, size) => {
  const puzzle = PUZZLES.find(({ name }) => name === 'lost-zone')!;
  const counts = ['0', '1', '2', '3'];
  const choices = counts.flatMap((a) => counts.flatMap((b) => counts.map((c) => ({ a: [a], b: [b], c: [c] }))));
  for (const { scenario } of choices.flatMap(puzzle.cases)) {
    const parsed = parseScenario(scenario, 't.yaml');
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
    const found = arrange(parsed.scenario, size, puzzle);
    expectClear(found);
    expect(found.zones.map(({ name }) => name)).toEqual(['a', 'b', 'c']);
    for (const [i, one] of found.zones.entries()) {
      const other = found.zones[(i + 1) % 3]!;
      const freeX = Math.abs(one.x - other.x) - (one.width + other.width) / 2;
      const freeY = Math.abs(one.y - other.y) - (one.height + other.height) / 2;
      expect(Math.max(freeX, freeY), scenario).toBeGreaterThan(10);
    }
  }
});

test('members that would touch each other are drawn small, unless a lesson is about their logs', () => {
  const size = { width: 598, height: 270 };
  expect(layout('{ members: 3 }', { size }).isRoomy).toBe(true);
  expect(layout('{ members: 7 }', { size }).isRoomy).toBe(false);
  expect(layout('{ members: 7 }', { size, look: { staysLarge: true } }).isRoomy).toBe(true);
});

test('the distances between zones in the layout are roughly proportional to their RTTs', () => {
  const network =
    '{ zones: { rtt: { a: { b: 30ms, c: 60ms }, b: { c: 30ms } }, of: { m1: a, m2: b, m3: c, client1: b } } }';
  const { members, zones } = layout('{ members: 3 }', { network, size: { width: 1200, height: 600 } });
  const distance = (i: number, j: number) => Math.hypot(members[i]!.x - members[j]!.x, members[i]!.y - members[j]!.y);
  expect(zones.map(({ name }) => name).sort()).toEqual(['a', 'b', 'c']);
  expect(distance(0, 2) / distance(0, 1)).toBeGreaterThan(1.6);
  expect(distance(0, 2) / distance(0, 1)).toBeLessThan(2.4);
});
