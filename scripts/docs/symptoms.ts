// How each incident in scenarios/incidents/ affects clients and metrics, from results/symptoms/.

import { parseMetric } from '../../src/run/measuring/metric-key.ts';
import type { SweepRow } from '../../src/run/result.ts';
import { markdownTable, readJson } from './results.ts';

/** The incidents in the order of the page, and what the second cell of their sweep changes. */
const INCIDENTS = {
  healthy: undefined,
  'slow-leader-disk': 'another leader',
  'slow-follower-disk': 'pick leader',
  'noisy-neighbour': 'no neighbour',
  'hanging-member': 'pick leader',
  'busy-cpu': 'half a core instead of a tenth',
  'distant-members': 'pick leader',
  'far-member': 'pick leader',
  'lossy-network': '1 % packet loss instead of 10 %',
  'short-election-timeout': '2 s instead of 200 ms',
  'restless-leader': '5 s instead of 1 s',
  defragmentation: 'a tenth of the data',
  compaction: undefined,
  'full-quota': "etcd's default quota",
  'too-many-clients': 'a tenth of the clients',
  'large-lists': 'pages of 500 objects',
  'expiring-leases': 'a tenth of the leases',
};

/** The mean of each metric in one cell of a sweep. */
type Means = Readonly<Record<string, number>>;

/** The metrics of each cell of an incident's sweep, in its order. */
function cellsOf(incident: string): Means[] {
  const cells = Map.groupBy(readJson<SweepRow[]>(`symptoms/${incident}/sweep.json`), ({ cell }) =>
    JSON.stringify(cell),
  );
  return [...cells.values()].map((rows) => Object.fromEntries(rows.map(({ metric, mean }) => [metric, mean])));
}

function time(ms: number | undefined): string {
  if (ms === undefined) return '–';
  return ms >= 1000 ? `${Number((ms / 1000).toPrecision(2))} s` : `${Number(ms.toPrecision(2))} ms`;
}

const link = (incident: string): string => `[${incident}](../../scenarios/incidents/${incident}.yaml)`;

/** One line per incident: what clients see, and how one remedy affects writes. */
export function symptomsTable(): string {
  const rows = Object.entries(INCIDENTS).map(([incident, remedy]) => {
    const [bad, better] = cellsOf(incident);
    const seen = ({
      put_latency_median,
      put_latency_p99,
      lget_latency_p99,
      errors,
      leader_changes,
    }: Means): string[] => [
      time(put_latency_median),
      time(put_latency_p99),
      time(lget_latency_p99),
      `${errors}`,
      `${leader_changes}`,
    ];
    const after =
      better &&
      `${remedy}: ${time(better.put_latency_median)}, ${time(better.put_latency_p99)}, ${better.errors} failed`;
    return [link(incident), ...seen(bad!), after ?? '–'];
  });
  const heading = [
    'incident',
    'write median',
    'write p99',
    'read p99',
    'failed',
    'leader changes',
    'writes after one remedy',
  ];
  return markdownTable(heading, rows);
}

/** One line per etcd error message: how often clients received it in each incident. */
export function symptomsMessagesTable(): string {
  const messages = new Map<string, [incident: string, count: number][]>();
  for (const incident of Object.keys(INCIDENTS)) {
    for (const [metric, count] of Object.entries(cellsOf(incident)[0]!)) {
      const message = parseMetric(metric).labels.error;
      if (message !== undefined) messages.set(message, [...(messages.get(message) ?? []), [incident, count]]);
    }
  }
  const rows = [...messages]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([message, found]) => [
      `\`${message}\``,
      found
        .sort(([, a], [, b]) => b - a)
        .map(([incident, count]) => `${link(incident)} (${count})`)
        .join(', '),
    ]);
  return markdownTable(['message', 'incidents in which clients got it, and how often'], rows);
}
