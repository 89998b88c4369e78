import { durationSec } from '../log/lines.js';
import type { EndpointHealth, MemberStatus, Reading } from '../reading.js';
import { failedEndpoints } from './endpoint-status.js';
import type { Format } from './format.js';
import { hexId } from './json-text.js';

/** A row of a table, or a member's paragraph, by the names of columns or fields: `isleader`, `dbsize`. */
type Row = ReadonlyMap<string, string>;

/** Source: etcd, etcdctl/ctlv3/command/printer.go and its neighbours. */
export const etcdctlText: Format = {
  summary: 'members, their status and their health as a table, as lines or as fields',
  get: 'the same commands with `-w table`, `-w simple` or `-w fields`, and `etcdctl endpoint health`',
  tells: 'the same, with rounded sizes',
  read(text, source) {
    const rows = [...tableRows(text), ...simpleRows(text), ...fieldRows(text)];
    // The command may have been run repeatedly. The last output counts.
    const latest = (isIt: (row: Row) => boolean) => [
      ...new Map(rows.filter(isIt).map((row) => [row.get('id'), row])).values(),
    ];
    const statuses = latest((row) => row.has('endpoint') && row.has('version'));
    const members = latest((row) => row.has('name') && row.has('status') && !row.has('endpoint'));
    const readings = [
      ...members.map((row) => memberIn(row, source)),
      ...statuses.map((row) => statusIn(row, statuses, source)),
      ...failedEndpoints(text, source),
      ...[...rows.filter((row) => row.has('health')), ...healthRows(text)].map((row) => healthIn(row, source)),
    ];
    return readings.length === 0 ? undefined : readings;
  },
};

function healthIn(row: Row, source: string): EndpointHealth {
  const failure = row.get('health') === 'true' ? undefined : row.get('error') || 'unhealthy';
  return {
    kind: 'endpoint-health',
    source,
    endpoint: row.get('endpoint') ?? '',
    tookSec: durationSec(row.get('took')),
    failure,
  };
}

/** What `endpoint health` prints as lines, and as JSON. */
function healthRows(text: string): readonly Row[] {
  const forms = [
    /^\s*(?<endpoint>\S+) is (?:(?<health>healthy): .*took = (?<took>\S+)|unhealthy: (?:failed to commit proposal: )?(?<error>.*))/gm,
    /"endpoint": ?"(?<endpoint>[^"]+)",\s*"health": ?(?:(?<health>true)|false),\s*"took": ?"(?<took>[^"]*)"(?:,\s*"error": ?"(?<error>[^"]*))?/g,
  ];
  return forms
    .flatMap((form) => [...text.matchAll(form)])
    .map(({ groups }) => new Map(Object.entries({ ...groups, health: String(groups!['health'] !== undefined) })));
}

function statusIn(row: Row, all: readonly Row[], source: string): MemberStatus {
  const leading = all.find((each) => each.get('isleader') === 'true');
  const sizeBytes = bytesIn(row.get('dbsize'));
  return {
    kind: 'member-status',
    source,
    endpoint: row.get('endpoint')!,
    memberId: row.get('id') ?? '',
    leaderId: row.get('leader') ?? leading?.get('id') ?? '',
    isLearner: row.get('islearner') === 'true',
    version: row.get('version')!,
    sizeBytes,
    inUseBytes: row.has('inuse') ? bytesIn(row.get('inuse')) : sizeBytes,
    quotaBytes: bytesIn(row.get('quota') ?? row.get('dbsizequota')) || undefined,
    errors: (row.get('errors') ?? '')
      .replace(/^\[|\]$/g, '')
      .split(/, /)
      .map((error) => error.trim())
      .filter(Boolean),
    unapplied: Number(row.get('raftindex')) - Number(row.get('raftappliedindex')) || 0,
  };
}

/** A member that has not started yet has no name. */
function memberIn(row: Row, source: string): Reading {
  const name = row.get('name')!;
  const memberId = row.get('id') ?? '';
  if (name === '') return { kind: 'unused', source, why: `member ${memberId}, which has not started yet` };
  const urls = (column: string): readonly string[] => (row.get(column) ?? '').split(',').filter((url) => url !== '');
  const isLearner = row.get('islearner') === 'true';
  return {
    kind: 'listed-member',
    source,
    memberId,
    name,
    endpoints: urls('clientaddrs'),
    peerUrls: urls('peeraddrs'),
    isLearner,
  };
}

const nameOf = (heading: string): string => heading.toLowerCase().replace(/[^a-z]/g, '');

/** `| ENDPOINT | ID | ...`, with whatever lines around it. */
function tableRows(text: string): readonly Row[] {
  const lines = text.split('\n').filter((line) => /^\s*[|│]/.test(line) && /[^\s|│+─═┼-]/.test(line));
  let names: readonly string[] = [];
  let above: Map<string, string> | undefined;
  return lines.flatMap((line) => {
    const cells = line
      .trim()
      .replace(/^[|│]|[|│]$/g, '')
      .split(/[|│]/)
      .map((cell) => cell.trim());
    const isHeading = cells.some((cell) => /^(?:id|health)$/i.test(cell));
    if (isHeading) names = cells.map(nameOf);
    if (isHeading || names.length === 0) return [];
    const row = new Map(cells.map((cell, i) => [names[i] ?? '', cell]));
    if ((row.get('id') ?? row.get('endpoint')) !== '') {
      above = row;
      return [row];
    }
    // A long error goes on in the next line.
    above?.set('errors', `${above.get('errors')} ${row.get('errors') ?? ''}`);
    return [];
  });
}

const ID = /^[0-9a-f]{1,16}$/;

/** `8e9e05c52164694d, started, infra1, http://..., http://..., false`, and what `endpoint status` prints. Columns vary by release. */
function simpleRows(text: string): readonly Row[] {
  return text.split('\n').flatMap((line) => {
    const cells = line.trim().split(/, ?(?! )/);
    const [first = '', second = '', third = ''] = cells;
    if (ID.test(first) && /^(?:un)?started$/.test(second)) {
      // Addresses of one kind have no blank between them.
      const [id = '', status = '', name = '', peers = '', clients = '', isLearner = ''] = line.trim().split(/, /);
      return [
        new Map([
          ['id', id],
          ['status', status],
          ['name', name],
          ['peeraddrs', peers],
          ['clientaddrs', clients],
          ['islearner', isLearner],
        ]),
      ];
    }
    if (!ID.test(second) || !/^\d+\.\d+\.\d+/.test(third)) return [];
    const [dbsize = '', inuse = dbsize, quota = ''] = cells.filter((cell) => /^[\d.]+ [kMG]?B$/.test(cell));
    const [isleader = '', islearner = ''] = cells.filter((cell) => /^(?:true|false)$/.test(cell));
    const [, raftindex = '', raftappliedindex = raftindex] = cells.slice(3).filter((cell) => /^\d+$/.test(cell));
    const errors = cells.filter((cell) => /alarm:|etcdserver: /.test(cell)).join(', ');
    return [
      new Map(
        Object.entries({
          endpoint: first,
          id: second,
          version: third,
          dbsize,
          inuse,
          quota,
          isleader,
          islearner,
          errors,
          raftindex,
          raftappliedindex,
        }),
      ),
    ];
  });
}

/** Paragraphs of lines such as `"DBSize" : 20480`. */
function fieldRows(text: string): readonly Row[] {
  return text.split(/\n\s*\n/).flatMap((paragraph) => {
    const fields = [...paragraph.matchAll(/^"(\w+)" : "?(.*?)"?$/gm)].map(
      ([, name = '', value = '']) => [nameOf(name), value] as const,
    );
    const all = (name: string): string =>
      fields
        .filter(([own]) => own === name)
        .map(([, value]) => value)
        .join(',');
    const known = new Map<string, string>(fields);
    if (known.has('endpoint')) {
      const sizes = [
        ['dbsize', known.get('dbsize') ?? ''],
        ['inuse', known.get('dbsizeinuse') ?? known.get('dbsize') ?? ''],
      ] as const;
      return [
        new Map([...known, ...sizes, ['id', hexId(known.get('memberid'))], ['leader', hexId(known.get('leader'))]]),
      ];
    }
    if (!known.has('name') || !known.has('id')) return [];
    return [
      new Map([
        ...known,
        ['id', hexId(known.get('id'))],
        ['status', ''],
        ['peeraddrs', all('peerurl')],
        ['clientaddrs', all('clienturl')],
      ]),
    ];
  });
}

/** `20 kB`, or a number of bytes. */
function bytesIn(size = ''): number {
  const [, number = '0', unit = ''] = /^([\d.]+) ?([kMGT]?)B?$/.exec(size) ?? [];
  return Math.round(Number(number) * 1000 ** (['k', 'M', 'G', 'T'].indexOf(unit) + 1));
}
