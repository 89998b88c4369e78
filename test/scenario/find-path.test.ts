import { expect, test } from 'vitest';
import { fullPath } from '../../src/scenario/find-path.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { invoke } from '../cli/invoke.ts';

const PLAIN = 'name: a\nworkload: { kind: open-loop, operations: put, rate: 1/s }\n';

test.for([
  ['cluster: { nodes: 5 }', 'cluster.members'],
  ['cluster: { electionTimeout: 1000 }', 'cluster.raft.election-timeout'],
  ['pre_vote: true', 'cluster.raft.pre-vote'],
  ['network: { delay: 20ms }', 'network.members.egress.delay'],
  ['network: { jitter: 2ms }', 'network.members.egress.jitter'],
  ['network: { hosts: { m2: { delay: 2ms } } }', 'network.hosts.m2.egress.delay'],
  ['balancer: pick_leader', 'client.balancer'],
  ['client.balancer: pick-leader', 'client.balancer'],
  ['duration: 60s', 'stop.after'],
  ['faults: [{ at: 1s, action: pause, target: m1, duration: 1s }]', 'for'],
  ['client: { valueSize: 1kB }', 'workload.value-size'],
])('the error for %s suggests %s', ([line, path]) => {
  const parsed = parseScenario(PLAIN + line, 'a.yaml');
  expect(parsed.ok || parsed.errors.map(({ hint }) => hint).join('\n')).toContain(`did you mean ${path}?`);
});

test('the error for a partial workload name suggests the full name', () => {
  const parsed = parseScenario('name: a\nworkload: { kind: apiserver-init }', 'a.yaml');
  expect(parsed).toMatchObject({ errors: [{ hint: 'did you mean kube-apiserver-init?' }] });
});

test.for([
  ['delay', PLAIN, 'network.members.egress.delay'],
  ['delay', `${PLAIN}sweep: { axes: { network.clients.egress.delay: [1ms] } }`, 'network.clients.egress.delay'],
  ['raft.pre-vote', PLAIN, 'cluster.raft.pre-vote'],
  ['rate', PLAIN, 'workload.rate'],
  ['seed', PLAIN, 'seed'],
  ['version', 'workload: { kind: kube-apiserver-init }', 'version'],
] as const)('fullPath() expands the name %s if it is an unambiguous short name', ([short, text, path]) => {
  expect(fullPath(short, text)).toBe(path);
});

test('a sweep prints the same output for short names as for full paths', { tags: 'long' }, async () => {
  const sweep = (delay: string, balancer: string, count: string) =>
    invoke(
      ...`sweep hello --vary ${delay}=0ms,5ms --vary ${balancer}=round-robin,pick-leader --set ${count}=3 --jobs 1 --format json`.split(
        ' ',
      ),
    );
  const { stdout } = await sweep('delay', 'balancer', 'count');
  expect(stdout).toContain('"client.balancer"');
  expect(stdout).toBe((await sweep('network.members.egress.delay', 'client.balancer', 'workload.count')).stdout);
});
