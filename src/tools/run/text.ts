/*
 * Formats the result of `etcdsim run` for a terminal. The *headline* metrics are those shown by default. A metric of a
 * distribution is named QUANTITY_STATISTIC, such as `put_latency_p99`.
 */
import { sum } from 'd3-array';
import { BREAKDOWN_HEADING, breakdownRows, sequentialRequestsText } from '../../explain/why/breakdown.ts';
import { boundText, significantDigitsText } from '../../report/numbers.ts';
import { type Colors, renderTable } from '../../report/table.ts';
import { requestCount } from '../../run/measuring/meters/traffic.ts';
import { isOfFamily, parseMetric } from '../../run/measuring/metric-key.ts';
import { headlinesOf, STATISTICS } from '../../run/measuring/metrics.ts';
import type { MemberSummary, RunResult } from '../../run/result.ts';
import { readableUnit } from '../../words/number.ts';

const MAX_TIMELINE_LINES = 20;
const REQUEST_KINDS = ['put_latency', 'lget_latency', 'sget_latency', 'txn_latency', 'delete_latency'];

/** What the text says besides the result. */
interface RunContext {
  /** The cluster and its network, in words. */
  readonly setup: string;
  /** The members that have been removed from the cluster. The result lists them as `down`. */
  readonly removed: readonly string[];
}

/** The timeline of a run, its headline metrics, and a table of its members. */
export function runText(result: RunResult, { setup, removed }: RunContext, color: Colors): string {
  const { manifest } = result;
  const name = (manifest.scenario as { name?: unknown } | null)?.name;
  const all = Object.keys(result.metrics);
  const headlines = withoutRepeatedWait(withoutRequestKinds(headlinesOf([result])), result);
  const replication = manifest.replication === 0 ? '' : `, replication ${manifest.replication}`;
  const parts = [`${color.bold(String(name ?? 'run'))}  seed ${manifest.seed}${replication}\n${setup}`];
  if (result.timeline.length > 0) parts.push(timelineText(result.timeline, color));
  parts.push(metricsText(result, headlines, color));
  if (result.members.length > 0) parts.push(membersText(result.members, removed, color));
  const omitted = all.length - headlines.length;
  const more = `${omitted} more ${omitted === 1 ? 'metric' : 'metrics'}: --metrics "*"; descriptions: etcdsim list metrics`;
  if (omitted > 0) parts.push(color.dim(more));
  return `${parts.join('\n\n')}\n`;
}

/** If each stream has a row, the rows by kind of request would show the same requests again. */
function withoutRequestKinds(names: readonly string[]): readonly string[] {
  const hasStreams = names.some((name) => isOfFamily(name, 'latency_*'));
  return hasStreams ? names.filter((name) => !REQUEST_KINDS.includes(parseMetric(name).quantity)) : names;
}

/** If all requests are of one kind or stream and succeed, the row `wait` would only repeat that row. */
function withoutRepeatedWait(names: readonly string[], { metrics }: RunResult): readonly string[] {
  const rowOf = (quantity: string): string =>
    STATISTICS.map((statistic) => metrics[`${quantity}_${statistic}`])
      .map((metric) => metric && `${boundText(metric)}${metric.value}`)
      .join();
  const others = names.filter((name) => parseMetric(name).quantity !== 'wait');
  return others.some((name) => rowOf(parseMetric(name).quantity) === rowOf('wait')) ? others : names;
}

/** A table of where the start-up time of a Kubernetes control plane goes. */
export function breakdownText({ metrics }: RunResult, color: Colors): string {
  const rows = breakdownRows(metrics).map(({ title, texts }) => [title, ...texts]);
  const total = ['Total', `${metrics['total']!.value.toFixed(2)} s`, '100 %'];
  const table = renderTable(
    { head: [BREAKDOWN_HEADING, 'time', 'share'], rows: [...rows, total], right: [1, 2] },
    color,
  );
  return `${table}\n${sequentialRequestsText(metrics)}`;
}

/** The metrics of these names: first those with a mean and quantiles, one per line, then single values. */
export function metricsText({ metrics }: RunResult, names: readonly string[], color: Colors): string {
  const statisticsOf = (quantity: string) => STATISTICS.map((statistic) => `${quantity}_${statistic}`);
  const sampled = names
    .map(parseMetric)
    .flatMap(({ quantity, statistic }) => (statistic === 'mean' ? quantity : []))
    .filter((quantity) => statisticsOf(quantity).every((name) => names.includes(name)));
  const distributions = sampled.map((quantity) => [
    quantity,
    ...statisticsOf(quantity).map((name) => significantDigitsText(metrics[name]!.value, 4)),
    metrics[`${quantity}_mean`]!.unit,
  ]);
  const inTable = sampled.flatMap(statisticsOf);
  const values = names
    .filter((name) => !inTable.includes(name))
    .map((name) => {
      const metric = metrics[name]!;
      const { unit, size } = readableUnit(metric.unit, Math.abs(metric.value));
      return [name, `${boundText(metric)}${significantDigitsText(metric.value / size, 4)}`, unit];
    });
  const tables: string[] = [];
  if (distributions.length > 0) {
    const head = ['', ...STATISTICS, 'unit'];
    tables.push(renderTable({ head, rows: distributions, right: STATISTICS.map((_, i) => i + 1) }, color));
  }
  if (values.length > 0) {
    tables.push(renderTable({ head: ['', 'value', 'unit'], rows: values, right: [1] }, color));
  }
  return tables.join('\n\n');
}

function membersText(members: readonly MemberSummary[], removed: readonly string[], color: Colors): string {
  const roleText = ({ name, role }: MemberSummary): string => {
    if (removed.includes(name)) return 'removed';
    if (role === 'leader') return color.green(role);
    return role === 'down' ? color.red(role) : role;
  };
  const count = ({ requests }: MemberSummary) => requestCount(requests);
  const all = sum(members, (member) => count(member));
  const rows = members.map((member) => [
    member.name,
    roleText(member),
    String(count(member)),
    all === 0 ? '-' : `${((count(member) / all) * 100).toFixed(1)} %`,
  ]);
  const head = ['member', 'role', 'requests', 'share'];
  return renderTable({ head, rows, right: [2, 3] }, color);
}

/** Events by virtual time. A long timeline is cut in the middle. */
function timelineText(timeline: RunResult['timeline'], color: Colors): string {
  const lines = timeline.map(({ timeMs, text }) => `${(timeMs / 1000).toFixed(3).padStart(9)} s  ${text}`);
  if (lines.length <= MAX_TIMELINE_LINES) return lines.join('\n');
  const half = MAX_TIMELINE_LINES / 2;
  const omitted = lines.length - MAX_TIMELINE_LINES;
  const gap = color.dim(`${''.padStart(9)}    ... ${omitted} more (--format json lists them all)`);
  return [...lines.slice(0, half), gap, ...lines.slice(-half)].join('\n');
}
