/* `import --prometheus`: queries the HTTP API for the metrics of etcd and kube-apiserver, and returns them as scrapes. */

import { UsageError } from '../../../cli/failure.ts';
import { hiddenAddress } from '../../../words/address.ts';
import { seriesIn, warningsIn } from '../formats/prometheus-answer.ts';
import type { DiskHistory, Gap, ParsedInput } from '../parsed-input.ts';
import { instanceOf, intervalsIn, type RecordedSeries, recordedIn, withRecordedScrapes } from '../recorded.ts';
import { Address } from './http.ts';

export interface PrometheusQuery {
  /** Such as `http://10.0.0.9:9090`. */
  readonly address: string;
  /** Label matchers, such as `job="etcd"`; empty for everything that has metrics of etcd. */
  readonly match: string;
  readonly rangeSec: number;
  /** Unix time of the end of the range. */
  readonly endSec: number;
}

/** A query, and what the server has warned of so far. */
interface RunningQuery extends PrometheusQuery {
  readonly warnings: Gap[];
}

/** Metrics that `import` reads. Of an apiserver's histograms, it reads the counts alone. */
const NAMES =
  '__name__=~"(etcd|grpc_server)_.*|process_(start_time|cpu)_seconds.*|go_(info|sched_gomaxprocs_threads|gc_(gogc_percent|duration_seconds_count)|memstats_(last_gc_time_seconds|(heap_)?alloc_bytes(_total)?|next_gc_bytes))|apiserver_(storage|resource)_objects|apiserver_resource_size_estimate_bytes",__name__!~"etcd_(request|bookmark|lease_object).*_bucket"';
const FSYNCS = '__name__=~"etcd_disk_wal_fsync_duration_seconds_(bucket|sum|count)"';

const EXAMPLE = 'for example, http://10.0.0.9:9090';

/**
 * Reads the metrics of all members at the start and at the end of the range, and the history of their fsyncs in between.
 *
 * @throws UsageError if there is no such Prometheus, or it knows no member
 */
export async function readPrometheus(given: PrometheusQuery): Promise<readonly ParsedInput[]> {
  const query: RunningQuery = { ...given, warnings: [] };
  const last = await scrapesAt(query, query.endSec);
  if (!last.some(({ kind }) => kind === 'member-scrape')) {
    const matching = query.match === '' ? '' : ` that match ${query.match}`;
    const hint = `its /targets page shows which jobs it has`;
    throw new UsageError(`${serverOf(query)}: has no etcd metrics${matching}`, hint);
  }
  const [first, disks] = await Promise.all([earliestScrapes(query), diskHistories(query)]);
  return [...first, ...last, ...disks, ...query.warnings];
}

/** The scrapes at the first time for which all members have data, which may be after the start of the range. */
async function earliestScrapes(query: RunningQuery): Promise<readonly ParsedInput[]> {
  const stepSec = stepOf(query);
  const seen = await fetchRange(query, selector(query, '__name__="etcd_server_has_leader"'), stepSec);
  const firstSec = Math.max(...seen.map(({ values }) => values[0]?.[0] ?? 0));
  return firstSec >= query.endSec ? [] : scrapesAt(query, firstSec);
}

async function scrapesAt(query: RunningQuery, atSec: number): Promise<readonly ParsedInput[]> {
  const [found, times] = await Promise.all([
    fetchSeries(query, 'query', { query: selector(query, NAMES), time: String(atSec) }),
    // When Prometheus scraped the values, which is up to one scrape interval before `atSec`.
    fetchSeries(query, 'query', {
      query: `timestamp(${selector(query, '__name__="process_start_time_seconds"')})`,
      time: String(atSec),
    }),
  ]);
  const readSec = new Map(times.map(({ metric, values }) => [instanceOf(metric), values[0]?.[1] ?? atSec]));
  const recorded = recordedIn(found).flatMap((each) =>
    each.kind === 'recorded-metrics' ? [{ ...each, atSec: readSec.get(each.endpoint) ?? atSec }] : [],
  );
  return withRecordedScrapes(recorded);
}

async function diskHistories(query: RunningQuery): Promise<readonly DiskHistory[]> {
  const found = await fetchRange(query, selector(query, FSYNCS), stepOf(query));
  return [...Map.groupBy(found, ({ metric }) => instanceOf(metric))].map(([endpoint, series]) => ({
    kind: 'disk-history',
    source: endpoint,
    endpoint,
    intervals: intervalsIn(series),
  }));
}

/**
 * The query step in seconds: fine enough to see a disk's slow minute in an hour, but not to mistake a few slow fsyncs for one.
 */
const stepOf = ({ rangeSec }: PrometheusQuery): number => Math.max(Math.round(rangeSec / 240), 5);

function selector({ match }: PrometheusQuery, names: string): string {
  const own = match.trim().replace(/^\{|\}$/g, '');
  return `{${[names, own].filter((each) => each !== '').join(',')}}`;
}

async function fetchRange(
  query: RunningQuery,
  expression: string,
  stepSec: number,
): Promise<readonly RecordedSeries[]> {
  const { rangeSec, endSec } = query;
  const times = { start: String(endSec - rangeSec), end: String(endSec), step: String(stepSec) };
  return fetchSeries(query, 'query_range', { query: expression, ...times });
}

/** Source: Prometheus, "HTTP API". */
async function fetchSeries(
  query: RunningQuery,
  kind: 'query' | 'query_range',
  parameters: Readonly<Record<string, string>>,
): Promise<readonly RecordedSeries[]> {
  const server = serverOf(query);
  const asked = server.at(`${server.path.replace(/\/$/, '')}/api/v1/${kind}`, parameters);
  const text = await asked.fetchText();
  const series = seriesIn(text);
  query.warnings.push(...warningsIn(text, String(server)));
  if (series === undefined) throw new UsageError(`${server}: is not a Prometheus server`, EXAMPLE);
  return series;
}

function serverOf({ address }: PrometheusQuery): Address {
  const server = Address.read(address);
  if (server === undefined)
    throw new UsageError(`--prometheus ${hiddenAddress(address)}: expected an address`, EXAMPLE);
  return server;
}
