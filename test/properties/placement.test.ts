// @module-tag long
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { type Bench, property } from './property.ts';
import { NAMES, type Written, ZONES } from './scenarios.ts';

const FAULT_SEC = 1;
const zone = fc.constantFrom(...ZONES);

/** A Kubernetes cluster in which zones, leader, endpoints and the fault's target are explicit, and another order of its members. */
const designs = fc.integer({ min: 2, max: NAMES.length }).chain((size) => {
  const names = NAMES.slice(0, size);
  return fc.record({
    zones: fc.array(zone, { minLength: size, maxLength: size }),
    /** The API servers' zones. If the list is empty, one API server runs on each member's machine. */
    apiserverZones: fc.array(zone, { maxLength: 3 }),
    leader: fc.constantFrom(...names),
    target: fc.constantFrom(...names),
    isZoneWide: fc.constantFrom(true, true, false),
    order: fc.shuffledSubarray(names, { minLength: size }),
  });
});

type Design = typeof designs extends fc.Arbitrary<infer Each> ? Each : never;

const zoneOf = ({ zones }: Design, member: string): string => zones[NAMES.indexOf(member as never)]!;

function scenarioOf(design: Design, order: readonly string[]): Written {
  const { apiserverZones, leader, target, isZoneWide } = design;
  const isStacked = apiserverZones.length === 0;
  return {
    name: 'placed',
    cluster: {
      members: order.map((name) => ({ name, zone: zoneOf(design, name) })),
      leader,
      topology: isStacked ? 'stacked' : 'external',
      apiservers: isStacked ? order.length : apiserverZones.length,
    },
    network: {
      zones: { rtt: '2ms', of: Object.fromEntries(apiserverZones.map((each, i) => [`client${i + 1}`, each])) },
    },
    client: { endpoints: [...order].sort() },
    workload: { kind: 'kubernetes', version: '1.20', nodes: 1 },
    faults: [{ at: `${FAULT_SEC}s`, action: 'power-off', target, zone: isZoneWide }],
    'allow-quorum-loss': true,
    // Each API server has a controller manager, which requests its lease every few seconds.
    stop: { after: '7s' },
  };
}

/** A stacked API server is identified by its member's name, because its number depends on the order of the members. */
function apiserversOf(design: Design, order: readonly string[]): readonly { id: string; zone: string }[] {
  if (design.apiserverZones.length > 0) return design.apiserverZones.map((zone, i) => ({ id: `${i + 1}`, zone }));
  return order.map((name) => ({ id: name, zone: zoneOf(design, name) }));
}

/** The members that are down at the end, and the API servers that send nothing after the fault. */
async function hitIn(bench: Bench, design: Design, order: readonly string[]) {
  const { members, requests } = await bench.run(scenarioOf(design, order));
  const later = requests.filter((request) => Number(request['issued_ms']) > 1000 * FAULT_SEC);
  const isSilent = (_: unknown, i: number): boolean =>
    !later.some(({ client }) => client!.startsWith(`apiserver${i + 1}`));
  return {
    members: members.flatMap(({ name, role }) => (role === 'down' ? name : [])).sort(),
    apiservers: apiserversOf(design, order)
      .filter(isSilent)
      .map(({ id }) => id)
      .sort(),
  };
}

property('a power loss affects exactly the target zone or machine, regardless of member order', {
  isSlow: true,
  of: designs,
  cases: 5,
  sometimes: ['several members were hit', 'an API server was hit', 'an API server was spared'],
  async holds(design, bench, saw) {
    const { target, isZoneWide, order } = design;
    const isHit = (id: string, zone: string): boolean => (isZoneWide ? zone === zoneOf(design, target) : id === target);
    const sorted = [...order].sort();
    const apiservers = apiserversOf(design, sorted);
    const expected = {
      members: sorted.filter((name) => isHit(name, zoneOf(design, name))),
      apiservers: apiservers.filter(({ id, zone }) => isHit(id, zone)).map(({ id }) => id),
    };
    // requests.csv lists only completed requests. Without a quorum, even a running API server may complete none.
    const hasQuorum = 2 * expected.members.length < order.length;
    for (const each of [sorted, order]) {
      const hit = await hitIn(bench, design, each);
      expect(hit.members).toEqual(expected.members);
      expect(hit.apiservers).toEqual(hasQuorum ? expected.apiservers : expect.arrayContaining(expected.apiservers));
    }
    saw('several members were hit', expected.members.length > 1);
    saw('an API server was hit', expected.apiservers.length > 0);
    saw('an API server was spared', hasQuorum && expected.apiservers.length < apiservers.length);
  },
});

property('`run` prints the zones of members and API servers, regardless of member order', {
  of: designs,
  cases: 3,
  sometimes: ['a zone had an API server'],
  async holds(design, bench, saw) {
    const scenario = { ...scenarioOf(design, design.order), workload: { kind: 'idle' } };
    const { stdout } = await bench.etcdsim('run', bench.save(scenario));
    const apiservers = apiserversOf(design, design.order);
    for (const zone of ZONES) {
      const said = new RegExp(`zone ${zone}: ([^;\\n]*)`).exec(stdout)?.[1] ?? '';
      const here = apiservers.filter((each) => each.zone === zone);
      expect(said.match(/\bm\d/g) ?? []).toEqual(design.order.filter((name) => zoneOf(design, name) === zone));
      expect(said.match(/client/g) ?? []).toHaveLength(here.length);
      saw('a zone had an API server', here.length > 0);
    }
  },
});
