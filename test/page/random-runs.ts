import * as fc from 'fast-check';

/** A random fault, with the fields that it has in a scenario. */
const fault = fc.record({
  at: fc.integer({ min: 0, max: 3000 }),
  action: fc.constantFrom('crash', 'pause', 'partition', 'slow-disk', 'packet-loss', 'move-leader', 'torn-write'),
  target: fc.constantFrom('leader', 'follower', 'm1', 'm2'),
  for: fc.integer({ min: 100, max: 3000 }),
});

/** Settings that turn a small scenario into a random one, in which members fail and come back. */
export const randomSettings: fc.Arbitrary<Readonly<Record<string, string>>> = fc
  .record({
    members: fc.constantFrom(1, 3, 5),
    delayMs: fc.constantFrom(0, 5, 40),
    balancer: fc.constantFrom('round-robin', 'pick-leader', 'random'),
    faults: fc.array(fault, { maxLength: 3 }),
    seed: fc.integer({ min: 1, max: 1e6 }),
  })
  .map(({ members, delayMs, balancer, faults, seed }) => ({
    'cluster.members': String(members),
    'network.members.egress.delay': `${delayMs}ms`,
    'client.balancer': balancer,
    seed: String(seed),
    faults: `[${faults
      .filter(({ target }) => members > 1 || target !== 'm2')
      .map(({ at, action, target, for: forMs }) => {
        const isMove = action === 'move-leader';
        const to = isMove && target === 'leader' ? 'follower' : target;
        const extra = action === 'slow-disk' ? ', extra: 400ms' : '';
        return `{at: ${at}ms, action: ${action}, target: ${to}${isMove ? '' : `, for: ${forMs}ms`}${extra}}`;
      })
      .join(', ')}]`,
  }));

export const SMALL = `
name: random
cluster: { leader: m1 }
client: { request-timeout: 1s }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 40/s, count: 160 }
stop: { after: 20s }
`;
