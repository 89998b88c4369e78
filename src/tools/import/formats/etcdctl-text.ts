/*
 * Parses the non-JSON output of `etcdctl endpoint status`, `member list` and `alarm list`, and any output of `endpoint health`.
 * Each layout (`-w table`, `simple`, `fields`) is first reduced to rows. A row's columns then show which command printed it.
 */

import { withoutCredentials } from '../log/credentials.ts';
import { durationSec } from '../log/lines.ts';
import { isPrompt } from '../log/prefixes.ts';
import { listedAs, type ParsedInput } from '../parsed-input.ts';
import { failedEndpoints } from './endpoint-status.ts';
import type { InputFormat } from './format.ts';
import { hexId } from './json-text.ts';

/** One record of any layout. Keys are the column or field names in lower case, without spaces: `isleader`, `dbsize`. */
type Row = Readonly<Partial<Record<string, string>>>;

/** Source: etcd, etcdctl/ctlv3/command/printer.go and its neighbours. */
export const etcdctlText: InputFormat = {
  summary: "the member list, status or health in etcdctl's table, simple or fields format",
  get: 'the same commands with `-w table`, `-w simple` or `-w fields`, and `etcdctl endpoint health`',
  tells: 'the same as the JSON output, but with rounded sizes',
  read(text, source) {
    const rows = [...tableRows(text), ...simpleRows(text), ...fieldRows(text), ...healthRows(text)];
    const leaders = rows.filter(({ isleader }) => isleader === 'true');
    // The command may have been run repeatedly. The last output counts.
    const latest = new Map(
      rows.map((row) => [`${Object.keys(row)} ${row['endpoint']} ${row['id']} ${row['alarm']}`, row]),
    );
    const found = [...latest.values()].map((row) => parseRow(row, source, leaders.at(-1)?.['id']));
    const parsedInputs = [...found.flatMap((each) => each ?? []), ...failedEndpoints(text, source)];
    if (parsedInputs.length === 0) return undefined;

    // Tell the user which lines were not understood.
    const isRead = (line: string): boolean =>
      LAYOUT.test(line) || isPrompt(line) || simpleRows(line).length + healthRows(line).length > 0;
    const unreadLines = text.split('\n').flatMap((line) => (isRead(line) ? [] : `"${line.trim()}"`));
    const why = [...unreadLines.slice(0, 5), ...(found.includes(undefined) ? ['rows of a table'] : [])].join(', ');
    return why === '' ? parsedInputs : [...parsedInputs, { kind: 'unused', source, why }];
  },
};

/** Lines that are not reported as unused: table borders and rows, fields, and failures that are parsed elsewhere. */
const LAYOUT =
  /^\W*$|^\s*(?:[|│]|"\w+" ?: |```|Error: unhealthy cluster|Failed to get the status of endpoint \S+ \(.*\)$)/;

/**
 * @param leaderId the id in the last row whose IS LEADER is true
 * @returns undefined for a row of another command
 */
function parseRow(row: Row, source: string, leaderId = ''): ParsedInput | undefined {
  const { endpoint = '', id: memberId = '', name, version, health, alarm, dbsize, inuse = dbsize, errors = '' } = row;
  const isLearner = row['islearner'] === 'true';
  if (alarm !== undefined) return { kind: 'alarm', source, name: alarm };
  if (health !== undefined) {
    const failure = health === 'true' ? undefined : withoutCredentials(`${row['error'] || 'unhealthy'}${errors}`);
    return { kind: 'endpoint-health', source, endpoint, tookSec: durationSec(row['took']), failure };
  }
  if (endpoint === '' && name !== undefined && 'status' in row) {
    const [endpoints, peerUrls] = [itemsIn(row['clientaddrs']), itemsIn(row['peeraddrs'])];
    return { kind: 'listed-member', source, memberId, ...listedAs(name), endpoints, peerUrls, isLearner };
  }
  if (endpoint === '' || version === undefined) return undefined;
  return {
    kind: 'member-status',
    source,
    endpoint,
    memberId,
    leaderId: row['leader'] ?? (row['isleader'] === 'true' ? memberId : leaderId === memberId ? '' : leaderId),
    isLearner,
    version,
    sizeBytes: bytesIn(dbsize),
    inUseBytes: bytesIn(row['dbsizeinuse'] ?? inuse),
    quotaBytes: bytesIn(row['quota'] ?? row['dbsizequota']) || undefined,
    errors: itemsIn(errors.replace(/^\[|\]$/g, '')),
    clusterId: row['clusterid'] && hexId(row['clusterid']),
    term: Number(row['raftterm']),
    index: Number(row['raftindex']),
    // Before 3.4, members do not send it, and a newer etcdctl prints 0.
    applied: /^3\.[0-3]\./.test(version) ? Number.NaN : Number(row['raftappliedindex']),
    revision: Number(row['revision']),
  };
}

const itemsIn = (list = ''): readonly string[] => list.split(',').flatMap((item) => item.trim() || []);

/** What `endpoint health` prints as lines, and as JSON. */
function healthRows(text: string): readonly Row[] {
  const forms = [
    /^\s*(?<endpoint>\S+) is (?:(?<health>healthy): .*took = (?<took>\S+)|unhealthy: (?:failed to commit proposal: )?(?<error>.*))/gm,
    /"endpoint": ?"(?<endpoint>[^"]+)",\s*"health": ?(?:(?<health>true)|false),\s*"took": ?"(?<took>[^"]*)"(?:,\s*"error": ?"(?<error>[^"]*))?/g,
  ];
  return forms
    .flatMap((form) => [...text.matchAll(form)])
    .map(({ groups }) => ({ ...groups, health: String(groups!['health'] !== undefined) }));
}

const nameOf = (heading: string): string => heading.toLowerCase().replace(/[^a-z]/g, '');

/** `| ENDPOINT | ID | ...`, with whatever lines around it. */
function tableRows(text: string): readonly Row[] {
  const lines = text.split('\n').filter((line) => /^\s*[|│]/.test(line) && /[^\s|│+─═┼-]/.test(line));
  let names: readonly string[] = [];
  let previousRow: Record<string, string> = {};
  return lines.flatMap((line) => {
    const cells = line
      .trim()
      .replace(/^[|│]|[|│]$/g, '')
      .split(/[|│]/)
      .map((cell) => cell.trim());
    const isHeading = cells.some((cell) => /^(?:id|endpoint)$/i.test(cell));
    if (isHeading) names = cells.map(nameOf);
    if (isHeading) return [];
    const row = Object.fromEntries(cells.map((cell, i) => [names[i] ?? '', cell]));
    if ((row['id'] ?? row['endpoint']) !== '') {
      previousRow = row;
      return [row];
    }
    // A long error goes on in the next line.
    previousRow['errors'] = `${previousRow['errors'] ?? ''} ${row['errors'] ?? row['error'] ?? ''}`;
    return [];
  });
}

const ID = /^[0-9a-f]{1,16}$/;

/** `8e9e05c52164694d, started, infra1, http://..., http://..., false`, and what `endpoint status` prints. Columns vary by release. */
function simpleRows(text: string): readonly Row[] {
  return text.split('\n').flatMap((line): readonly Row[] => {
    const alarm = /^\s*(?:memberID:\d+ +)?alarm:(NOSPACE|CORRUPT)\s*$/.exec(line)?.[1];
    if (alarm !== undefined) return [{ alarm }];
    const [endpoint = '', id = '', version = '', ...cells] = line.trim().split(/, ?(?! )/);
    // A line of `member list` has an id and a status in its first two columns.
    if (ID.test(endpoint) && /^(?:un)?started$/.test(id)) {
      // Only columns are separated by a comma and a space; the URLs within a column have no space between them.
      const [id, status, name = '', peeraddrs, clientaddrs, islearner] = line.trim().split(/, /);
      return [{ id, status, name, peeraddrs, clientaddrs, islearner }];
    }
    if (!ID.test(id) || !/^\d+\.\d+\.\d+/.test(version)) return [];
    const [dbsize, inuse, quota] = cells.filter((cell) => /^[\d.]+ [kMG]?B$/.test(cell));
    const [isleader, islearner] = cells.filter((cell) => /^(?:true|false)$/.test(cell));
    const [raftterm, raftindex, raftappliedindex] = cells.filter((cell) => /^\d+$/.test(cell));
    const errors = cells.filter((cell) => !/^(?:\d|true$|false$)/.test(cell)).join();
    const raft = { isleader, islearner, raftterm, raftindex, raftappliedindex };
    return [{ endpoint, id, version, dbsize, inuse, quota, errors, ...raft }];
  });
}

/** Paragraphs of lines such as `"DBSize" : 20480`. */
function fieldRows(text: string): readonly Row[] {
  return text.split(/\n\s*\n|(?=^"ClusterID")/m).flatMap((paragraph): readonly Row[] => {
    const fields = [...paragraph.matchAll(/^"(\w+)" : "?(.*?)"?$/gm)].map(([, name, value]) => [nameOf(name!), value!]);
    const all = (name: string): string => fields.flatMap(([own, value]) => (own === name ? value : [])).join();
    const row: Row = Object.fromEntries(fields);
    if ('endpoint' in row) return [{ ...row, id: hexId(row['memberid']), leader: hexId(row['leader']) }];
    if (!('name' in row && 'id' in row)) return [];
    return [{ ...row, id: hexId(row['id']), status: '', peeraddrs: all('peerurl'), clientaddrs: all('clienturl') }];
  });
}

/** `20 kB`, or a number of bytes. */
function bytesIn(size = ''): number {
  const [, number = '0', unit = ''] = /^(\d+(?:\.\d+)?) ?([kMGT]?)B?$/.exec(size) ?? [];
  return Math.round(Number(number) * 1000 ** (['k', 'M', 'G', 'T'].indexOf(unit) + 1));
}
