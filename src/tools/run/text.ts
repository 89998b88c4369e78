import { sum } from 'd3-array';
import { significant } from '../../report/numbers.js';
import { type Colors, renderTable } from '../../report/table.js';
import { requestCount } from '../../run/meters/traffic.js';
import { headlinesOf, STATISTICS } from '../../run/metrics.js';
import type { MemberSummary, RunResult } from '../../run/result.js';

const MOST_TIMELINE_LINES = 20;

/** The timeline of a run, its most important figures, and a table of its members. */
export function runText(result: RunResult, color: Colors): string {
  const { manifest } = result;
  const name = (manifest.scenario as { name?: unknown } | null)?.name;
  const all = Object.keys(result.metrics);
  const headlines = headlinesOf([result]);
  const parts = [`${color.bold(String(name ?? 'run'))}  seed ${manifest.seed}`];
  if (result.timeline.length > 0) parts.push(timelineText(result.timeline, color));
  parts.push(metricsText(result, headlines, color));
  if (result.members.length > 0) parts.push(membersText(result.members, color));
  const left = all.length - headlines.length;
  if (left > 0)
    parts.push(
      color.dim(`${left} more ${left === 1 ? 'metric' : 'metrics'}: --metrics '*'; descriptions: etcdsim list metrics`),
    );
  return `${parts.join('\n\n')}\n`;
}

/** The metrics of these names: first those with a mean and quantiles, one per line, then single figures. */
export function metricsText({ metrics }: RunResult, names: readonly string[], color: Colors): string {
  const statisticsOf = (quantity: string) => STATISTICS.map((statistic) => `${quantity}_${statistic}`);
  const sampled = names
    .filter((name) => name.endsWith('_mean'))
    .map((name) => name.slice(0, -'_mean'.length))
    .filter((quantity) => statisticsOf(quantity).every((name) => names.includes(name)));
  const distributions = sampled.map((quantity) => [
    quantity,
    ...statisticsOf(quantity).map((name) => significant(metrics[name]!.value, 4)),
    metrics[`${quantity}_mean`]!.unit,
  ]);
  const inTable = sampled.flatMap(statisticsOf);
  const figures = names
    .filter((name) => !inTable.includes(name))
    .map((name) => [name, significant(metrics[name]!.value, 4), metrics[name]!.unit]);
  const tables: string[] = [];
  if (distributions.length > 0) {
    const head = ['', ...STATISTICS, 'unit'];
    tables.push(renderTable({ head, rows: distributions, right: STATISTICS.map((_, i) => i + 1) }, color));
  }
  if (figures.length > 0) {
    tables.push(renderTable({ head: ['', 'value', 'unit'], rows: figures, right: [1] }, color));
  }
  return tables.join('\n\n');
}

function membersText(members: readonly MemberSummary[], color: Colors): string {
  const count = ({ requests }: MemberSummary) => requestCount(requests);
  const all = sum(members, (member) => count(member));
  const rows = members.map((member) => [
    member.name,
    member.role === 'leader' ? color.green(member.role) : member.role === 'down' ? color.red(member.role) : member.role,
    String(count(member)),
    all === 0 ? '-' : `${((count(member) / all) * 100).toFixed(1)} %`,
    bytes(member.clientReceivedBytes),
    bytes(member.clientSentBytes),
    bytes(member.peerReceivedBytes),
    bytes(member.peerSentBytes),
  ]);
  const head = ['member', 'role', 'requests', 'share', 'from clients', 'to clients', 'from peers', 'to peers'];
  return renderTable({ head, rows, right: head.map((_, i) => i).slice(2) }, color);
}

/** Events by virtual time. A long timeline is cut in the middle. */
function timelineText(timeline: RunResult['timeline'], color: Colors): string {
  const lines = timeline.map(({ timeMs, text }) => `${(timeMs / 1000).toFixed(3).padStart(9)} s  ${text}`);
  if (lines.length <= MOST_TIMELINE_LINES) return lines.join('\n');
  const half = MOST_TIMELINE_LINES / 2;
  const left = lines.length - MOST_TIMELINE_LINES;
  const gap = color.dim(`${''.padStart(9)}    ... ${left} more (--format json has them all)`);
  return [...lines.slice(0, half), gap, ...lines.slice(-half)].join('\n');
}

function bytes(count: number): string {
  if (count < 1000) return `${count} B`;
  if (count < 1e6) return `${(count / 1e3).toFixed(1)} kB`;
  return count < 1e9 ? `${(count / 1e6).toFixed(1)} MB` : `${(count / 1e9).toFixed(1)} GB`;
}
