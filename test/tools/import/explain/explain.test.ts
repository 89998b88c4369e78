// @module-tag long
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { DIRECT_CAUSES, RESIDUAL_CAUSES } from '../../../../src/tools/import/explain/causes/index.ts';
import { explain, type MetricsDiagnosis } from '../../../../src/tools/import/explain/explain.ts';
import { explanationText } from '../../../../src/tools/import/explain/text.ts';
import { measuredMembers } from '../../../../src/tools/import/members.ts';
import type { ParsedInput } from '../../../../src/tools/import/parsed-input.ts';
import { readFiles, readText } from '../../../../src/tools/import/sources/files.ts';
import { measured } from '../../../measurements.ts';
import { page } from '../pages.ts';
import { scrapesOf } from '../simulated-scrapes.ts';

const named = (explanation: MetricsDiagnosis): string =>
  explanation.kind === 'found' ? explanation.findings[0].name : explanation.kind;
const causeIn = (parsedInputs: readonly ParsedInput[]): string => named(explain(measuredMembers(parsedInputs)));

/** Short runs, with different severities and seeds than the built-in scenarios. */
const INCIDENTS: readonly (readonly [name: string, settings: Readonly<Record<string, string>>])[] = [
  ['healthy', { 'workload.rate': '200/s' }],
  ['slow-leader-disk', { 'cluster.members[0].disk': '{ fsync: { lognormal: { median: 50ms, sigma: 0.4 } } }' }],
  ['slow-follower-disk', { 'cluster.members[0].disk': '{ fsync: { lognormal: { median: 60ms, sigma: 0.4 } } }' }],
  ['busy-cpu', { 'cluster.cpu.cores': '0.08' }],
  ['distant-members', { 'network.members.egress.delay': '35ms' }],
  ['full-quota', { 'workload.rate': '80/s' }],
  ['far-member', { 'network.links[0].delay': '30ms', 'network.links[1].delay': '30ms' }],
  ['hanging-member', { 'workload.rate': '60/s' }],
  ['expiring-leases', { 'workload.streams.leases.rate': '120/s' }],
  ['restless-leader', { 'faults[0].every': '4s', 'stop.after': '20s' }],
];

describe('diagnosing simulated incidents', () => {
  it.each(INCIDENTS)('%s is recognized', (name, settings) => {
    expect(causeIn(scrapesOf(name, { seed: '31', 'stop.after': '15s', ...settings }))).toBe(name);
  });

  it('every cause has a scenario that reproduces it', () => {
    const folder = fileURLToPath(new URL('../../../../scenarios/incidents/', import.meta.url));
    const shipped = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
    const names = new Set([...DIRECT_CAUSES, ...RESIDUAL_CAUSES].map(({ name }) => `${name}.yaml`));
    expect(shipped.sort()).toEqual([...names, 'healthy.yaml'].sort());
  });
});

it('a hung leader is not misdiagnosed as a slow disk', () => {
  const explanation = explain(
    measuredMembers(scrapesOf('hanging-member', { 'cluster.leader': 'm3', 'stop.after': '20s' })),
  );
  const names = explanation.kind === 'found' ? explanation.findings.map(({ name }) => name) : [];
  expect(names).toEqual(['hanging-member']);
});

/** Three members, whose counters of leader changes grow by these numbers within ten minutes. */
function membersWithLeaderChanges(counts: readonly number[]) {
  const scrapes = ['a', 'b', 'c'].flatMap((member, i) => {
    const more = [`etcd_server_leader_changes_seen_total ${counts[i]}`];
    return [
      ...readText(page({ member, puts: 1000, fsyncs: 1000 }), `${member}1`)!,
      ...readText(page({ member, puts: 4000, fsyncs: 4000, more }), `${member}2`)!,
    ];
  });
  return measuredMembers(scrapes, { betweenSec: 600 });
}

describe('a cluster is not reported as healthy', () => {
  const three = (more: readonly string[]) =>
    (['a', 'b', 'c'] as const).flatMap((member) => [
      ...readText(page({ member, puts: 1000, fsyncs: 1000 }), `${member}1`)!,
      ...readText(page({ member, puts: 4000, fsyncs: 4000, more: member === 'c' ? more : [] }), `${member}2`)!,
    ]);
  const explained = (more: readonly string[]) => explain(measuredMembers(three(more), { betweenSec: 600 }));

  it('if one member responds much more slowly than the others', () => {
    const handling = (member: string, sec: number) => [
      `grpc_server_handling_seconds_count{grpc_method="Put"} 3000`,
      `grpc_server_handling_seconds_sum{grpc_method="Put"} ${sec}`,
      `go_info{of="${member}"} 1`,
    ];
    expect(explained(handling('c', 15)).kind).toBe('healthy');
    const all = (['a', 'b', 'c'] as const).flatMap(
      (member) => readText(page({ member, puts: 3600, more: handling(member, member === 'c' ? 60 : 15) }), member)!,
    );
    expect(explain(measuredMembers(all))).toMatchObject({ kind: 'unsettled', signs: [{ seen: /^m?c takes 20 ms/ }] });
  });

  it('if heartbeats were sent late', () => {
    expect(explained(['etcd_server_heartbeat_send_failures_total 40']).kind).not.toBe('healthy');
  });

  it('if the leader changed repeatedly', () => {
    expect(named(explain(membersWithLeaderChanges([5, 5, 5])))).toBe('restless-leader');
  });
});

describe('a member that counts more leader changes than the others', () => {
  const textOf = (...counts: number[]) => {
    const members = membersWithLeaderChanges(counts);
    return explanationText(explain(members), members).replace(/\s+/g, ' ');
  };

  it('is reported as having lost contact with a stable leader', () => {
    expect(textOf(20, 0, 0)).toMatch(/a lost contact with the leader 20 times\..* but the leader stayed/);
    expect(textOf(20, 0, 0)).not.toContain('changes repeatedly');
  });

  it('does not inflate the number of leader changes reported for the cluster', () => {
    expect(textOf(284, 24, 24)).toContain('a lost contact with the leader 260 times');
    expect(textOf(284, 24, 24)).toContain('24 times');
    expect(textOf(284, 24, 24)).not.toContain('284 times');
  });
});

it('the diagnosis of a slow disk names the member and takes at most 12 lines', () => {
  const members = measuredMembers(scrapesOf('slow-follower-disk', { 'stop.after': '15s' }));
  const text = explanationText(explain(members), members);
  expect(text).toContain('m1');
  expect(text.trim().split('\n').length).toBeLessThanOrEqual(12);
});

it('the diagnosis is "no-metrics" if there are no scrapes', () => {
  expect(explain([]).kind).toBe('no-metrics');
});

describe('scrapes of real clusters', () => {
  it.each([
    ['slowleader-disk-100', 'slow-leader-disk'],
    ['lan-disk-1000', 'busy-cpu'],
    ['lan-disk-20', 'healthy'],
    ['lan-disk-200-extensive', 'healthy'],
    ['rtt10-disk-200-long', 'healthy'],
    ['farmember-disk-200', 'far-member'],
  ])('%s is diagnosed as %s', (cluster, cause) => {
    const folder = measured('pairs', cluster);
    expect(causeIn(readFiles([folder], () => {}))).toBe(cause);
  });
});

it("the diagnosis blames all disks if all are slow, even if a follower's disk is the slowest", () => {
  const others = { 'cluster.disk': '{ fsync: { lognormal: { median: 30ms, sigma: 0.1 } } }' };
  const members = measuredMembers(scrapesOf('slow-follower-disk', { 'stop.after': '15s', ...others }));
  expect(explanationText(explain(members), members)).toContain('The disks of all members are slow');
});
