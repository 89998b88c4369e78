import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { importCluster } from '../../../../src/tools/import/imported.ts';
import { readText } from '../../../../src/tools/import/sources/files.ts';
import { type PageOptions, page } from '../pages.ts';

/** The streams that `import` finds in scrapes, by name. */
function streamsIn(...pages: readonly string[]) {
  const parsedInputs = pages.flatMap((text, i) => readText(`${text}\n`, `m${i + 1}.txt`)!);
  return parse(importCluster(parsedInputs).text).workload.streams;
}

/** A scrape of a member that has run for an hour. */
const hour = (of: Partial<PageOptions>) => page({ member: 'a', ...of });

describe('when the gRPC counters are zero, import', () => {
  it("derives the rate of each request kind from etcd 3.6.4's own counters", () => {
    const more = [
      'etcd_server_apply_duration_seconds_count{op="Txn",success="true",version="v3"} 36000',
      'etcd_server_apply_duration_seconds_count{op="LeaseGrant",success="true",version="v3"} 18',
      'etcd_server_range_duration_seconds_count{success="true"} 72000',
      'etcd_mvcc_put_total 36000',
      'etcd_mvcc_range_total 108000',
    ];
    const streams = streamsIn(hour({ version: '3.6.4', more }));
    expect(Object.keys(streams)).toEqual(['updates', 'reads']);
    expect(streams).toMatchObject({ updates: { operation: 'update', rate: '10/s' }, reads: { rate: '20/s' } });
  });

  it('counts writes once per cluster, but sums the reads of all members', () => {
    const more = ['etcd_mvcc_put_total 36000', 'etcd_mvcc_range_total 36000'];
    const pages = (['a', 'b', 'c'] as const).map((member) => page({ member, version: '3.6.2', more }));
    expect(streamsIn(...pages)).toMatchObject({ puts: { rate: '10/s' }, reads: { rate: '30/s' } });
  });

  it('does not count the writes that an idle follower applies as requests', () => {
    const idle = page({ member: 'b', more: ['etcd_mvcc_put_total 36000'] });
    expect(streamsIn(hour({ puts: 36_000 }), idle)['puts-m1']).toMatchObject({ to: 'm1', rate: '10/s' });
  });
});

const calls = (labels: string) => `etcd_request_duration_seconds_count${labels} 3600`;
const AN_HOUR = ['process_start_time_seconds 1700000000', 'go_memstats_last_gc_time_seconds 1700003600'];

it('import reads etcd and apiserver metrics from a single scrape, as in K3s', () => {
  const both = hour({ more: [calls('{operation="update",type="leases.coordination.k8s.io"}')] });
  const withoutGrpc = both.replace(/^grpc.*\n/gm, '');
  expect(streamsIn(withoutGrpc)).toMatchObject({ 'update-leases': { operation: 'update', rate: '1/s' } });
});

it('the twin has as many pods as the real cluster, even if they are rarely requested', () => {
  const rare = 'etcd_request_duration_seconds_count{operation="listWithCount",group="",resource="pods"} 60';
  const pods = [
    'apiserver_resource_objects{group="",resource="pods"} 5000',
    'apiserver_resource_objects{group="coordination.k8s.io",resource="leases"} 200',
    'apiserver_resource_size_estimate_bytes{group="",resource="pods"} 2e+07',
  ];
  const busy = calls('{operation="update",group="coordination.k8s.io",resource="leases"}');
  const streams = streamsIn(hour({}), [busy, rare, ...pods, ...AN_HOUR].join('\n'));
  expect(streams['count-pods']).toMatchObject({ keys: 5000, 'value-size': '4000B', rate: '0.0167/s' });
});

it("import warns if the scraped apiservers account for too few of etcd's requests", () => {
  const parsedInputs = [
    ...readText(hour({ puts: 72_000 }), 'm1')!,
    ...readText([calls('{operation="get",type="pods"}'), ...AN_HOUR, ''].join('\n'), 'api')!,
  ];
  expect(importCluster(parsedInputs).warnings).toEqual([expect.stringMatching(/get 20\/s requests.* send 1\/s/)]);
});

describe('apiserver request metrics', () => {
  const streamOf = (labels: string) => {
    const streams = streamsIn(hour({}), [calls(labels), ...AN_HOUR].join('\n'));
    return Object.entries(streams).find(([name]) => !name.startsWith('watch-'));
  };

  it.each([
    ['1.20', '{operation="list",type="*core.PodList"}', 'list-pods', { operation: 'list' }],
    ['1.20', '{operation="get",type="*core.Endpoints"}', 'get-endpoints', { prefix: '/registry/endpoints/' }],
    ['1.22', '{operation="get",type="*networking.Ingress"}', 'get-ingresses', { operation: 'get' }],
    ['1.22', '{operation="get",type="*networking.NetworkPolicy"}', 'get-networkpolicies', { operation: 'get' }],
    ['1.28', '{operation="listWithCount",type="/registry/pods/"}', 'count-pods', { returns: 'count' }],
    ['1.28', '{operation="listWithCount",type="/registry/services/specs/"}', 'count-services', { returns: 'count' }],
    ['1.30', '{operation="listWithCount",type="/kubernetes.io/minions/"}', 'count-nodes', { returns: 'count' }],
    ['1.33', '{operation="get",type="deployments.apps"}', 'get-deployments', { operation: 'get' }],
    ['1.34', '{operation="listOnlyKeys",group="",resource="pods"}', 'list-keys-pods', { returns: 'keys' }],
    [
      '1.36',
      '{operation="listWithCount",group="apps",resource="deployments"}',
      'count-deployments',
      { returns: 'count' },
    ],
    ['later', '{operation="listStream",group="",resource="pods"}', 'list-pods', { operation: 'list' }],
  ])('(Kubernetes %s) %s becomes the stream %s', (_, labels, name, stream) => {
    expect(streamOf(labels)).toEqual([name, expect.objectContaining({ ...stream, rate: '1/s' })]);
  });
});
