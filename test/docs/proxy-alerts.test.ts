/* Evaluates the alerts that docs/guides/leader-proxy.md recommends with promtool, on the metrics of proxies in several states. */

import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder } from '../empty-folder.ts';
import { execFile } from '../processes.ts';

interface Proxy {
  /** The condition of each endpoint. */
  readonly conditions: readonly string[];
  /** Whether the first endpoint is known to lead. */
  readonly hasLeader: boolean;
  readonly closesStuckConnection?: boolean;
  readonly dies?: boolean;
}

/** The series that Prometheus stores in five minutes, at one scrape per minute. A dying proxy dies after the second scrape. */
function seriesOf({ conditions, hasLeader, closesStuckConnection, dies }: Proxy) {
  const target = 'job="leader-proxy",instance="p"';
  const constant = (value: boolean): string => (dies ? `${Number(value)}x1 stale` : `${Number(value)}x5`);
  const all = [{ series: `up{${target}}`, values: dies ? '1 1 0x3' : '1x5' }];
  for (const [i, own] of conditions.entries()) {
    const labels = `${target},member="m${i}"`;
    all.push({ series: `leader_proxy_member_is_leader{${labels}}`, values: constant(hasLeader && i === 0) });
    all.push({
      series: `leader_proxy_member_stuck_connections_total{${labels},purpose="calls"}`,
      values: closesStuckConnection && i === 0 ? '0 0 1x3' : constant(false),
    });
    for (const condition of ['fit', 'stalled', 'learner', 'disconnected']) {
      const series = `leader_proxy_member_condition{${labels},condition="${condition}"}`;
      all.push({ series, values: constant(condition === own) });
    }
  }
  return all;
}

const HEALTHY: Proxy = { conditions: ['fit', 'fit', 'fit'], hasLeader: true };

test.for<readonly [string, Proxy, readonly string[]]>([
  ['three healthy endpoints', HEALTHY, []],
  ['a single healthy endpoint', { conditions: ['fit'], hasLeader: false }, []],
  ['a learner', { ...HEALTHY, conditions: ['fit', 'fit', 'learner'] }, []],
  ['a dead proxy', { ...HEALTHY, dies: true }, ['LeaderProxyDown']],
  ['a single endpoint that is down', { conditions: ['disconnected'], hasLeader: false }, ['LeaderProxyAvoidsMember']],
  ['a hung follower', { ...HEALTHY, conditions: ['fit', 'fit', 'stalled'] }, ['LeaderProxyAvoidsMember']],
  ['no leader', { ...HEALTHY, hasLeader: false }, ['LeaderProxyHasNoLeader']],
  ['a stuck connection', { ...HEALTHY, closesStuckConnection: true }, ['LeaderProxyStuckConnection']],
])('only the expected leader-proxy alerts fire with %s', { tags: 'prometheus' }, async ([, proxy, firing]) => {
  const expectation = {
    expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: '5m',
    exp_samples: firing.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
  };
  const tests = [{ interval: '1m', input_series: seriesOf(proxy), promql_expr_test: [expectation] }];
  const file = join(emptyFolder(), 'test.yaml');
  writeFileSync(file, JSON.stringify({ rule_files: [resolve('balancer/deploy/alerts.yaml')], tests }));
  expect((await execFile('promtool', ['test', 'rules', file])).stdout).toContain('SUCCESS');
});
