/* Reads reports of `mtr`. The last hop of each report gives the RTT and the packet loss to the target. */

import { UsageError } from '../../../cli/failure.ts';
import { isErrorValue, tablesIn } from '../../../cli/table.ts';
import { isObject } from '../../../engine/shape.ts';
import type { Ping } from '../parsed-input.ts';
import type { InputFormat } from './format.ts';
import { timeUs } from './times.ts';

/** One line of a report: a router on the way, or the target. */
interface Hop {
  readonly from: string | undefined;
  /** The host on mtr's command line, if the report names it. */
  readonly target: string | undefined;
  readonly host: string;
  readonly lossRatio: number;
  readonly averageMs: number;
}

export const mtrReport: InputFormat = {
  summary: 'an `mtr` report, as text, JSON or CSV',
  get: '`mtr --report --report-wide etcd-2`, with `--json` or `--csv` if you like',
  tells: 'RTTs between members',
  longest: 2e6,
  read(text, source) {
    const reports = [...jsonReports(text), ...textReports(text), ...csvReports(text, source)];
    if (reports.length === 0) return undefined;
    return reports.map((hops): Ping => {
      const { from, target, host, lossRatio, averageMs } = hops.at(-1)!;
      const hasAnswered = lossRatio < 1 && host !== '???';
      // A host such as `m2 (192.0.2.2)` gives both a name and an address.
      const to = [target, ...host.split(/[\s()]+/)].filter(
        (name) => name !== undefined && name !== '' && name !== '???',
      ) as string[];
      return { kind: 'ping', source, from, to, us: hasAnswered ? Math.round(averageMs * 1000) : undefined, lossRatio };
    });
  },
};

/** `HOST: m1   Loss%   Snt   Last   Avg  Best  Wrst StDev`, and one line per hop: `  1.|-- 192.0.2.254   0.0%  10  0.3 ...`. */
function textReports(text: string): readonly (readonly Hop[])[] {
  return text.split(/^(?=HOST: )/m).flatMap((report) => {
    const [, from = '', headings = ''] = /^HOST: (\S+)\s+(.*\bAvg\b.*)$/m.exec(report) ?? [];
    const names = headings.trim().split(/\s+/);
    const hops = [...report.matchAll(/^\s*\d+\.(?:\|--)? ?(\S.*)$/gm)].map(([, line = '']): Hop => {
      const cells = line.trim().split(/\s+/);
      const cell = (name: string): number =>
        Number.parseFloat((cells.slice(-names.length)[names.indexOf(name)] ?? '').replace(',', '.'));
      const host = cells.slice(0, -names.length).join(' ');
      return { from, target: undefined, host, lossRatio: cell('Loss%') / 100, averageMs: cell('Avg') };
    });
    return from === '' || hops.length === 0 ? [] : [hops];
  });
}

/** With several targets, `mtr --json` prints one document after the other. */
function jsonReports(text: string): readonly (readonly Hop[])[] {
  if (!/^\s*\{\s*"report"/.test(text)) return [];
  return text.split(/^(?=\{)/m).flatMap((document) => {
    const report = reportIn(document);
    const { mtr, hubs } = report;
    if (!isObject(mtr) || !Array.isArray(hubs)) return [];
    const hops = hubs.filter(isObject).map(
      (hub): Hop => ({
        from: String(mtr['src'] ?? ''),
        target: String(mtr['dst'] ?? ''),
        host: String(hub['host'] ?? '???'),
        lossRatio: Number(hub['Loss%'] ?? 0) / 100,
        averageMs: Number(hub['Avg'] ?? Number.NaN),
      }),
    );
    return hops.length === 0 ? [] : [hops];
  });
}

function reportIn(document: string): Readonly<Record<string, unknown>> {
  try {
    const { report } = JSON.parse(document) as { report?: unknown };
    return isObject(report) ? report : {};
  } catch {
    return {};
  }
}

/** `Mtr_Version,Start_Time,Status,Host,Hop,Ip,Loss%,Snt, ,Last,Avg,...`, with the target as the host. A spreadsheet may have saved it. */
function csvReports(text: string, source: string): readonly (readonly Hop[])[] {
  if (!/\bhop\b/i.test(text.slice(0, 5000))) return [];
  for (const { rows } of tablesIn(text)) {
    const top = rows.findIndex(({ cells }) => COLUMNS.every((name) => cells.some((cell) => nameOf(cell) === name)));
    if (top < 0) continue;
    const names = rows[top]!.cells.map(nameOf);
    const hops = rows.slice(top + 1).flatMap(({ line, cells }) => {
      const cell = (name: string): string => cells[names.indexOf(name)] ?? '';
      // A spreadsheet error such as #REF! is refused: if the row were skipped, a router on the way could pass for the target.
      const broken = COLUMNS.find((name) => isErrorValue(cell(name)));
      if (broken !== undefined) {
        throw new UsageError(
          `${source}:${line}: ${broken}: expected a value, found "${cell(broken)}"`,
          'correct the cell in the spreadsheet, or import the output of mtr itself',
        );
      }
      const us = timeUs(cell('avg'));
      if (us === undefined) return [];
      const lossRatio = (timeUs(cell('loss').replace('%', ''), 1) ?? 0) / 100;
      const hop: Hop = { from: undefined, target: cell('host'), host: cell('ip'), lossRatio, averageMs: us / 1000 };
      return [{ ...hop, hopNumber: Number(cell('hop')) }];
    });
    return [...Map.groupBy(hops, ({ target }) => target).values()].map((ofTarget) =>
      [...ofTarget].sort((a, b) => a.hopNumber - b.hopNumber),
    );
  }
  return [];
}

const COLUMNS = ['host', 'hop', 'ip', 'loss', 'avg'];

const nameOf = (heading: string): string => heading.toLowerCase().replace(/[^a-z]/g, '');
