import { expect, test } from 'vitest';
import { invoke } from '../../cli/invoke.ts';

test.each([
  [[], '3 members, peer RTT 20 ms, client RTT 10 ms, balancer round-robin'],
  [['cluster.members=1'], '1 member, client RTT 10 ms, balancer round-robin'],
  [['network.members.egress.delay=0ms', 'client.balancer=random'], '3 members, no added delay, balancer random'],
  [['network.hosts.m3.egress.delay=30ms'], '3 members, peer RTT 20 ms to 40 ms, client RTT 10 ms to 30 ms, balancer'],
])('a run of hello with %j names its RTTs', async (settings, expected) => {
  const { stdout, stderr } = await invoke(
    'run',
    'hello',
    ...['workload.count=1', ...settings].flatMap((each) => ['--set', each]),
  );
  expect(stdout.split('\n')[1], stderr).toContain(expected);
});
