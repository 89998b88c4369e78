/*
 * Reads saved /metrics scrapes of etcd and kube-apiserver. A file may hold several scrapes, the output of `grep` over several
 * files, or a download that was cut off. A *heading* is a `# HELP` or `# TYPE` line.
 */

import { UsageError } from '../../../cli/failure.ts';
import { readExposition } from '../exposition.ts';
import type { ApiserverScrape, MemberScrape } from '../parsed-input.ts';
import type { Samples } from '../samples.ts';
import type { InputFormat } from './format.ts';

export const scrapeFormat: InputFormat = {
  summary: 'a /metrics scrape from a member or a kube-apiserver',
  get: '`curl http://10.0.0.1:2381/metrics`, once or twice; `kubectl get --raw /metrics`',
  tells: 'disks, RTTs, requests, sizes, watchers, release, leader; for an API server, the requests by resource',
  read(text, source) {
    // An `instance` label means that this comes from a Prometheus, which is another format.
    if (/^(?:etcd|process)_\w+\{.*\binstance="/m.test(text)) return undefined;
    const found = byFile(withoutOverlaps(text.replace(PROGRESS_METER, '')), source).flatMap((file) =>
      splitScrapes(file.text).flatMap((scrape) => {
        const { whole, warning } = withoutTruncation(scrape, file.source);
        const scrapes = scrapesOf(readExposition(whole), file.source);
        if (scrapes.length > 0) refuseConflictingValues(whole, file.source);
        const atSec = timeOf(scrape);
        return scrapes.map((each, i) => ({
          ...each,
          atSec,
          ...(i === 0 && { warning }),
        }));
      }),
    );
    if (found.length > 0) return found;
    const isScrape = /^# TYPE \w+ (?:counter|gauge|histogram|summary|untyped)$/m.test(text);
    return isScrape
      ? [{ kind: 'unused', source, why: 'metrics of a program other than etcd or kube-apiserver' }]
      : undefined;
  },
};

/**
 * A row of curl's progress meter, such as `100  171k    0  171k    0     0  20.9M      0 --:--:-- --:--:-- --:--:-- 20.9M`. It has no
 * line end, so in a text from a terminal, the scrape's next line follows it directly.
 */
const PROGRESS_METER = /(?<![^\n])(?:.*\r)*(?: *[\d:.-]+[kMG]? ){8,11} *[\d.]+[kMG]?(?=[a-z#])/g;

/** The scrape's Unix time, from the optional timestamp after a value: in ms, or in seconds as in OpenMetrics. */
function timeOf(scrape: string): number | undefined {
  const time = Number(/^(?:etcd|go|process)_\w+(?:\{.*\})? \S+ (\d{10,13}(?:\.\d+)?)$/m.exec(scrape)?.[1]);
  return Number.isNaN(time) ? undefined : time / (time > 1e11 ? 1000 : 1);
}

/** What `grep` and `grep -n` put before each line if they search several files: `m1.txt:`, `m1.txt:12:`. */
const GREP_PREFIX =
  /^(?<file>[^\s"{}]+?):(?:\d+:)?(?=(?:# (?:HELP|TYPE) )?(?:apiserver|etcd|go|grpc|os|process)_\w+[{ ])/;

/** A line in the exposition format. */
const PLAIN = /^(?:apiserver|etcd|go|grpc|os|process)_\w+[{ ]/m;

/** Takes the output of `grep` over several files apart. */
function byFile(text: string, source: string): readonly { readonly source: string; readonly text: string }[] {
  if (PLAIN.test(text) || !new RegExp(GREP_PREFIX, 'm').test(text)) return [{ source, text }];
  const files = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const { file } = GREP_PREFIX.exec(line)?.groups ?? {};
    if (file === undefined) continue;
    const lines = files.get(file) ?? [];
    if (lines.length === 0) files.set(file, lines);
    lines.push(`${line.replace(GREP_PREFIX, '')}\n`);
  }
  return [...files].map(([file, lines]) => ({ source: file, text: lines.join('') }));
}

/** The longest overlap that is looked for, in lines. It is meant to exceed the height of a terminal. */
const MAX_OVERLAP = 100;

/**
 * Removes lines that directly repeat the lines before them, as in a text that was copied screen by screen. `splitScrapes` would
 * mistake them for the start of another scrape.
 */
function withoutOverlaps(text: string): string {
  const lines = text.split('\n');
  const kept: string[] = [];
  const lastPlace = new Map<string, number>();
  for (let i = 0; i < lines.length;) {
    const line = lines[i]!;
    const from = lastPlace.get(line) ?? Number.NEGATIVE_INFINITY;
    const count = kept.length - from;
    if (line !== '' && count <= MAX_OVERLAP && kept.slice(from).every((each, k) => each === lines[i + k])) {
      i += count;
    } else {
      lastPlace.set(line, kept.push(line) - 1);
      i++;
    }
  }
  return kept.join('\n');
}

/** The name and the labels at the start of a line, for the metrics that `import` reads. */
const SERIES = /^(?:apiserver|etcd|go|grpc|process)_\w+(?:\{.*\})? /;

/**
 * Splits concatenated scrapes. A new scrape begins where a heading repeats, even in the middle of a line. In a text without
 * headings, it begins where a series repeats.
 */
function splitScrapes(text: string): readonly string[] {
  const hasHeadings = /^# (?:HELP|TYPE) /m.test(text);
  const scrapes: string[][] = [[]];
  let seen = new Set<string>();
  for (const part of text.split(hasHeadings ? /(?=# (?:HELP|TYPE) [\w:]+ )/ : /^/m)) {
    const key = (hasHeadings ? /^# \w+ [\w:]+ / : SERIES).exec(part)?.[0];
    if (key !== undefined && seen.has(key)) {
      scrapes.push([]);
      seen = new Set();
    }
    if (key !== undefined) seen.add(key);
    scrapes.at(-1)!.push(part);
  }
  return scrapes.map((parts) => parts.join(''));
}

/** A process reports each series once. Adding up two values, or choosing one, would be a guess. */
function refuseConflictingValues(scrape: string, source: string): void {
  const seen = new Set<string>();
  for (const line of new Set(scrape.split('\n'))) {
    const series = SERIES.exec(line)?.[0].trimEnd();
    if (series === undefined) continue;
    if (seen.has(series)) {
      throw new UsageError(
        `${source}: one scrape has two values of ${series}`,
        'save each scrape in a file of its own',
      );
    }
    seen.add(series);
  }
}

/** Any of these shows that a scrape is a member's. People also paste only one of the two histograms. */
const MEMBER_METRICS = [
  'etcd_server_has_leader',
  'etcd_disk_wal_fsync_duration_seconds_bucket',
  'etcd_network_peer_round_trip_time_seconds_bucket',
];

/**
 * What the metrics of a process are about: a member, an apiserver, or both, as in K3s, where one process is the whole control plane.
 *
 * @returns nothing if these are the metrics of another program
 */
export function scrapesOf(samples: Samples, source: string): readonly (MemberScrape | ApiserverScrape)[] {
  const isMember = MEMBER_METRICS.some((name) => samples.has(name));
  const isApiserver = samples.has('etcd_request_duration_seconds_count');
  return [
    ...(isMember ? [{ kind: 'member-scrape', source, samples } as const] : []),
    ...(isApiserver ? [{ kind: 'apiserver-scrape', source, samples } as const] : []),
  ];
}

/** A line of a scrape that lacks its number, or a heading whose metric is missing. */
const TRUNCATED_LINE =
  /^(?:[a-zA-Z]\w*_\w*(?:\{[^}]*|\{.*\})? ?|# (?:HELP|TYPE) .*|# (?:H|HE|HEL|HELP|T|TY|TYP|TYPE))$/;
/** A histogram ends with +Inf, its sum and its count, so a scrape that ends with such a line is truncated. */
const FINITE_BUCKET = /_bucket\{.*le="[^+].*\} \S+$/;
/** A number that was cut short: Go writes exponents with two digits, and bytes and counts have no fraction. */
const TRUNCATED_NUMBER = / [\d.]+e[+-]?\d?$|^\w+_(?:bytes|count|bucket)(?:\{.*\})? \d+\.\d*$/;
/** Metrics that `import` reads. A complete scrape does not end with one of them. */
const USED_METRIC = /^(?:apiserver|etcd|go|grpc|process)_/;

/** Metrics whose value is 0 or 1, and so cannot have lost digits. */
const BOOLEAN_METRIC =
  /^(?:etcd_server_(?:has_leader|is_le\w+|id|version|go_version)|etcd_cluster_version|go_info)\b.* [01]$/;
/** A scrape is sorted by name, so these two patterns show that its start and its end are there. */
const FIRST_METRIC = /^# HELP (?:etcd_cluster_version|etcd_debugging_auth_revision|aggregator_\w+) /m;
const LAST_METRIC = /^(?:process_start_time_seconds|promhttp_\w+)[{ ]/m;

/**
 * Checks whether the end of a scrape is missing, as after a broken download. A scrape without headings was filtered, and may
 * end anywhere.
 *
 * @returns what can be trusted, and a warning if something may be missing
 * @throws UsageError if a scrape with headings is certainly cut off
 */
function withoutTruncation(scrape: string, source: string): { readonly whole: string; readonly warning?: string } {
  const lines = scrape.trimEnd().split('\n');
  const last = lines.at(-1)!;
  const location = `${source}:${lines.length}`;
  const hasLineEnd = /\s$/.test(scrape);
  const endsEarly = FIRST_METRIC.test(scrape) && !LAST_METRIC.test(scrape);
  const isTruncated =
    TRUNCATED_LINE.test(last) || FINITE_BUCKET.test(last) || (!hasLineEnd && TRUNCATED_NUMBER.test(last));
  if (
    /^# (?:HELP|TYPE) /m.test(scrape) &&
    (isTruncated || (endsEarly && scrapesOf(readExposition(scrape), source).length === 0))
  ) {
    throw new UsageError(
      `${location}: the scrape is cut off here: "${last.slice(0, 100)}"`,
      'save it again; what is missing decides how the cluster is understood',
    );
  }
  if (!hasLineEnd && USED_METRIC.test(last) && !BOOLEAN_METRIC.test(last)) {
    const warning = `${location}: the scrape ${isTruncated ? 'is' : 'may be'} cut off, since its last line has no end; not used: ${last.slice(0, 100)}`;
    return { whole: lines.slice(0, -1).join('\n'), warning };
  }
  if (FINITE_BUCKET.test(last))
    return { whole: scrape, warning: `${location}: the scrape is cut off inside a histogram` };
  if (!endsEarly) return { whole: scrape };
  return {
    whole: scrape,
    warning: `${location}: the scrape is cut off here, or was filtered: it ends before process_start_time_seconds`,
  };
}
