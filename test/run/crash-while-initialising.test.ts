// @module-tag long
import { describe, expect, it } from 'vitest';
import { Streams } from '../../src/engine/index.ts';
import { runScenario } from '../../src/run/index.ts';
import { SEEDS } from '../seeds.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const INIT = `
name: init
description: a control plane comes up
cluster: { members: 3, leader: m1, disk: ssd }
network: { members: { egress: { delay: 1ms } } }
client: { balancer: round-robin, request-timeout: 7s }
workload: { kind: kube-apiserver-init }
stop: { after: 10m }
`;

describe.each(SEEDS)('a leader crash during control plane start-up (seed %d)', (seed) => {
  const draws = new Streams(String(seed)).stream('test/crash');
  const run = (balancer: string, faults: string) => {
    const scenario = resolved(INIT, { seed: String(seed), 'client.balancer': balancer, faults });
    const { result, history = [] } = runScenario(scenario, { ...OPTIONS, history: true });
    const written = history.flatMap(({ request }) => (request.kind === 'txn' ? request.success : []));
    return { ...result, objects: new Set(written.filter(({ kind }) => kind === 'put').map(({ key }) => key)).size };
  };

  it.each(['round-robin', 'pick-leader'])(
    'delays the start-up but loses no acknowledged writes with %s',
    (balancer) => {
      const seconds = ({ metrics }: ReturnType<typeof run>, name: string) => metrics[name]!.value;
      const calm = run(balancer, '[]');
      expect(calm.objects).toBeGreaterThan(0);
      const busyFrom = seconds(calm, 'serving') + 1.2;
      const busyTo = seconds(calm, 'readyz') - 0.2;
      // Start-up completes whenever the crash happens, even if the leader loses its last disk writes or never returns.
      const anywhere = Math.round(1e3 * seconds(calm, 'total') * draws.uniform());
      const action = draws.chance(0.5) ? 'crash' : 'torn-write';
      const back = draws.chance(0.5) ? '' : `, for: ${1 + draws.below(9)}s`;
      const hit = run(balancer, `[{at: ${anywhere}ms, action: ${action}, target: leader${back}}]`);
      // The hooks send their requests sequentially, so they stall until a new leader is elected.
      const busy = Math.round(1e3 * (busyFrom + (busyTo - busyFrom) * draws.uniform()));
      const stalled = run(balancer, `[{at: ${busy}ms, action: crash, target: leader, for: 5s}]`);
      for (const result of [hit, stalled]) {
        expect(result.timeline.at(-1)!.text).toBe('total');
        expect(seconds(result, 'acknowledged_writes_lost')).toBe(0);
        // How often objects are updated depends on timing. But each is created, and that write is acknowledged or its response is lost.
        const answered = seconds(result, 'acknowledged_writes') + seconds(result, 'errors');
        expect(answered).toBeGreaterThanOrEqual(calm.objects);
      }
      expect(seconds(stalled, 'leader_changes')).toBeGreaterThanOrEqual(1);
      expect(seconds(stalled, 'readyz')).toBeGreaterThan(seconds(calm, 'readyz') + 0.4);
    },
  );
});
