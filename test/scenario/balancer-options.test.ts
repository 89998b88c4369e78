import { expect, test } from 'vitest';
import { parseScenario, runSweep, type SweepOptions } from '../../src/index.ts';
import { invoke } from '../cli/invoke.ts';

/** After the move, pick leader writes through a follower until its next poll. */
const TEXT = `
name: move
cluster: { leader: m1 }
network: { members: { egress: { delay: 20ms } } }
workload: { kind: sequential, operations: put, count: 40 }
faults: [{ at: 100ms, action: move-leader, target: m2 }]
`;
const balancer = ['round-robin', 'pick-leader'];

async function latencies(options: SweepOptions) {
  const { rows } = await runSweep(TEXT, { ...options, jobs: 1 });
  return rows.filter(({ metric }) => metric === 'put_latency_median').map(({ mean }) => Math.round(mean / 20));
}

test('a balancer option used as an axis applies to the balancers that support it, in either axis order', async () => {
  const values = ['500ms', '30s'];
  expect(await latencies({ vary: { balancer, 'poll-interval': values } })).toEqual([5, 5, 3, 5]);
  expect(await latencies({ vary: { 'client.balancer.poll-interval': values, balancer } })).toEqual([5, 5, 3, 5]);
});

test('a balancer option set for a whole sweep applies to the balancers that support it', async () => {
  expect(await latencies({ vary: { balancer }, set: { 'poll-interval': '500ms' } })).toEqual([5, 3]);
  expect(await latencies({ vary: { balancer }, set: { 'poll-interval': '30s' } })).toEqual([5, 5]);
});

test('a balancer option can be set by its short name before the balancer is chosen', () => {
  const { settings } = parseScenario(TEXT, { set: { 'poll-interval': '2s', balancer: 'pick-leader' } });
  expect(settings.client.balancer).toEqual({ name: 'pick-leader', options: { 'poll-interval': '2s' } });
});

test.each([
  ['run hello --set poll-interval=1s', 'round-robin has no option poll-interval'],
  ['sweep hello --vary poll-interval=1s,2s', 'it applies only to'],
  ['sweep hello --vary balancer=round-robin,random --vary poll-interval=1s,2s', 'found none'],
  ['sweep hello --vary balancer=round-robin,pick-leader --vary poll-interval=1s,soon', 'soon'],
  ['sweep hello --vary balancer=round-robin,pick-leader --vary balancer.pol-interval=1s,2s', 'did you mean'],
])('an unsupported or invalid balancer option is rejected: %s', async (command, text) => {
  expect(await invoke(...command.split(' '))).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(text) });
});
