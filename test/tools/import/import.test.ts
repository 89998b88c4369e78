import { describe, expect, it } from 'vitest';
import { probedLines } from './facts/probes.ts';
import { imported } from './imported.ts';
import { idOf, type PageOptions, page } from './pages.ts';

/** Two scrapes of each member. The counters start at 1000 and end at the given values. */
function twoPages(members: readonly PageOptions[]) {
  return Object.fromEntries(
    members.flatMap((of) => [
      [`${of.member}-start.txt`, page({ ...of, puts: 1000, ranges: 1000, fsyncs: 1000 })],
      [`${of.member}-end.txt`, page({ ...of, more: ['process_cpu_seconds_total 1'] })],
    ]),
  );
}

const THREE: readonly PageOptions[] = [
  { member: 'a', puts: 1600, ranges: 1300, fsyncs: 3000 },
  { member: 'b', puts: 1600, ranges: 1300, fsyncs: 3000, isLeader: true },
  { member: 'c', puts: 1600, ranges: 1300, fsyncs: 3000 },
];

describe('imported members', () => {
  it('take their names from the files, and their leader from the metrics', () => {
    const { written } = imported(twoPages(THREE), { betweenSec: 60 });
    expect(written.cluster.members.map(({ name }: { name: string }) => name)).toEqual(['a', 'b', 'c']);
    expect(written.cluster).toMatchObject({ leader: 'b', version: '3.5' });
  });

  it('include listed members that were not scraped', () => {
    const { written, said } = imported({
      'a.txt': page({ ...THREE[0]!, roundTripsMs: { b: 20, c: 20 } }),
      'list.json': JSON.stringify({
        header: {},
        members: ['a', 'b', 'c'].map((name) => ({ ID: Number.parseInt(idOf(name), 16), name: `etcd-${name}` })),
      }),
    });
    expect(written.cluster.members).toEqual(['etcd-a', 'etcd-b', 'etcd-c']);
    expect(written.network.links).toHaveLength(4);
    expect(said).toContain('Add two scrapes of every member.');
  });

  it('are numbered if no source names them', () => {
    const peers = ['b', 'c'].map((to) => `etcd_network_active_peers{Local="a1",Remote="${idOf(to)}"} 1`);
    const { written } = imported({ 'one.txt': page({ ...THREE[0]!, more: peers }) });
    expect(written.cluster.members).toEqual(['m1', 'm2', 'one']);
  });

  it('exclude a member that its metrics identify as a learner', () => {
    const five = ['a', 'b', 'c', 'd', 'e'].map((member) => ({ member, fsyncs: 3000, isLearner: member === 'e' }));
    const { written, said } = imported(twoPages(five), { betweenSec: 60 });
    expect(written.cluster.members).toHaveLength(4);
    expect(said).toContain('left out e, which is a learner');
  });

  it('exclude a member that the member list identifies as a learner', () => {
    const members = ['a', 'b', 'c', 'd'].map((name, i) => ({ ID: i + 161, name, isLearner: name === 'd' }));
    const { written, said } = imported({ 'list.json': JSON.stringify({ header: {}, members }) });
    expect(written.cluster.members).toEqual(['a', 'b', 'c']);
    expect(said).toContain('left out d, which is a learner');
  });

  it('use TLS if their peer URLs are https, which lowers the estimated delay', () => {
    const probing = { tripMs: 60, connectionMs: 180, ageSec: 1500 };
    const files = { 'a.txt': page({ member: 'a', more: probedLines(idOf('b'), probing) }) };
    const list = (scheme: string) => {
      const members = ['a', 'b'].map((name) => ({ ID: idOf(name), name, peerURLs: [`${scheme}://${name}:2380`] }));
      return { ...files, 'list.json': JSON.stringify({ header: {}, members }) };
    };
    const [encrypted, plain] = [imported(list('https')), imported(list('http'))];
    expect(encrypted.written.cluster.tls).toBe('1.3');
    expect(Number.parseFloat(encrypted.written.network.links[0].delay)).toBeCloseTo(30, -1);
    expect(plain.written.cluster).not.toHaveProperty('tls');
    expect(Number.parseFloat(plain.written.network.links[0].delay)).toBeCloseTo(40, -1);
  });

  it('may have different releases, as in an upgrade', () => {
    const [a, ...others] = THREE;
    const { written, scenario } = imported(twoPages([{ ...a!, version: '3.6.7' }, ...others]), { betweenSec: 60 });
    expect(written.cluster.version).toBe('3.5');
    expect(scenario.cluster.members.map(({ version }) => version)).toEqual(['3.6', '3.5', '3.5']);
  });

  it.each([
    ['3.3.27', '3.4'],
    ['3.2.32', '3.4'],
    ['3.8.0', '3.7'],
    ['4.0.0-rc.1', '3.7'],
  ])('on etcd %s are simulated as %s, which the summary marks as assumed', (version, nearest) => {
    const { written, said } = imported(twoPages(THREE.map((of) => ({ ...of, version }))), { betweenSec: 60 });
    expect(written.cluster.version).toBe(nearest);
    expect(said).toMatch(new RegExp(`release +${nearest} +assumed .*${version.replace(/-.*/, '')}`));
  });

  it('are renamed in an anonymous import, and no comment reveals their identity', () => {
    const files = {
      ...twoPages(THREE),
      'secret-hosts.csv': 'a,b,30ms\na,c,30ms',
      'secret.yaml': 'command: etcd --data-dir=/var/secret --election-timeout=5000',
    };
    const { text, scenario } = imported(files, { betweenSec: 60, isAnonymous: true });
    expect(scenario.cluster.members.map(({ name }) => name)).toEqual(['m1', 'm2', 'm3']);
    expect(scenario.network.config.links['m1->m2']?.delayUs).toBe(15_000);
    expect(text).not.toMatch(/secret|a1|b2|c3/);
  });
});

describe('the imported workload', () => {
  it('uses the request rates between two scrapes', () => {
    const { written } = imported(twoPages(THREE), { betweenSec: 60 });
    expect(written.workload.streams.puts).toMatchObject({ operation: 'put', rate: '30/s' });
    expect(written.workload.streams.reads).toMatchObject({ operation: 'get', rate: '15/s' });
  });

  it('uses the average rates since start-up if there is only one scrape', () => {
    const pages = THREE.map((of) => [`${of.member}.txt`, page({ ...of, puts: 36_000, ranges: 0 })]);
    expect(imported(Object.fromEntries(pages)).written.workload.streams).toMatchObject({ puts: { rate: '30/s' } });
  });

  it("counts a member's requests from its restart if it restarted between scrapes", () => {
    const files = twoPages(THREE);
    const restarted = {
      startSec: 1_700_003_000,
      lastCollectionSec: 1_700_003_100,
      puts: 1000,
      ranges: 500,
      fsyncs: 3000,
    };
    const { written } = imported({ ...files, 'a-end.txt': page({ member: 'a', ...restarted }) }, { betweenSec: 60 });
    // 1000 in 100 s, and 600 in 60 s.
    expect(written.workload.streams).toMatchObject({ puts: { rate: '30/s' } });
  });

  it('sends requests to the members that received them in the real cluster', () => {
    const [a, ...others] = THREE;
    const uneven = [{ ...a!, puts: 7000 }, ...others.map((of) => ({ ...of, puts: 1000 }))];
    const { written } = imported(twoPages(uneven), { betweenSec: 60 });
    expect(written.workload.streams['puts-a']).toMatchObject({ to: 'a', rate: '100/s' });
    expect(Object.keys(written.workload.streams)).toEqual(['puts-a', 'reads']);
  });

  it('is idle if there were no requests', () => {
    const idle = THREE.map((of) => ({ ...of, puts: 1000, ranges: 1000 }));
    expect(imported(twoPages(idle), { betweenSec: 60 }).written.workload).toEqual({ kind: 'idle' });
  });

  it('is based on apiserver metrics if they are available', () => {
    const apiserver = (factor: number) =>
      [
        'process_start_time_seconds 1700000000',
        ...[
          ['get', 'leases.coordination.k8s.io', 60],
          ['update', '*coordination.Lease', 1200],
          ['create', 'pods', 120],
          ['delete', 'pods', 120],
          ['listWithCount', 'pods', 60],
        ].map(([operation, type, count]) => {
          const labels = `{operation="${operation}",type="${type}"}`;
          return `etcd_request_duration_seconds_count${labels} ${Number(count) * factor}`;
        }),
        'apiserver_storage_objects{resource="pods"} 345',
      ].join('\n');
    const files = { ...twoPages(THREE), 'api-1.txt': apiserver(1), 'api-2.txt': apiserver(2) };
    const { streams } = imported(files, { betweenSec: 60 }).written.workload;
    expect(streams['update-leases']).toMatchObject({ operation: 'update', rate: '20/s', prefix: '/registry/leases/' });
    expect(streams['create-pods']).toMatchObject({ operation: 'create', rate: '2/s', lifetime: '1m' });
    expect(streams['watch-pods']).toMatchObject({ operation: 'watch', callers: 1 });
    expect(streams).not.toHaveProperty('delete-pods');
  });
});

describe('the imported scenario file', () => {
  it('names the source of a value only once', () => {
    const { text } = imported(twoPages(THREE), { betweenSec: 60 });
    expect(text.match(/# etcd_server_is_leader$/gm)).toHaveLength(1);
    expect(text.match(/\S +# grpc_server_started_total\{grpc_method="Put"\}/g)).toHaveLength(1);
  });

  it('marks assumed values, as does the summary', () => {
    const { text, said } = imported(twoPages(THREE), { betweenSec: 60 });
    expect(text).toMatch(/election-timeout: 1s # assumed/);
    expect(said).toMatch(/election-timeout +1 s +assumed.*\nassumed .*election-timeout.*manifest/s);
  });

  it('omits redundant histogram buckets', () => {
    const { written } = imported(twoPages(THREE), { betweenSec: 60 });
    expect(written.cluster.members[0].disk.fsync.histogram).toEqual([
      { le: '800us', count: 0 },
      { le: '1800us', count: 2000 },
    ]);
  });
});
