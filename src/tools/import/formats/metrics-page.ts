import { UsageError } from '../../../cli/failure.js';
import { readExposition } from '../exposition.js';
import type { ApiserverPage, MemberPage } from '../reading.js';
import type { Samples } from '../samples.js';
import type { Format } from './format.js';

export const metricsPage: Format = {
  summary: 'the /metrics page of a member or of a kube-apiserver',
  get: '`curl http://10.0.0.1:2381/metrics`, once or twice; `kubectl get --raw /metrics`',
  tells:
    'disks, round-trip times, requests, sizes, watchers, release, leader; of an apiserver, the requests by resource',
  read(text, source) {
    // A Prometheus names the process in each line.
    if (/^(?:etcd|process)_\w+\{.*\binstance="/m.test(text)) return undefined;
    const found = byFile(text, source).flatMap((file) =>
      pagesIn(file.text).flatMap((page) => {
        const [first, ...others] = pagesOf(readExposition(page), file.source);
        if (first === undefined) return [];
        const atSec = timeOf(page);
        return [
          { ...first, atSec, doubt: checkEnd(page, file.source) },
          ...others.map((other) => ({ ...other, atSec })),
        ];
      }),
    );
    if (found.length > 0) return found;
    const isPage = /^# TYPE \w+ (?:counter|gauge|histogram|summary|untyped)$/m.test(text);
    return isPage
      ? [{ kind: 'unused', source, why: 'metrics of another program than etcd and kube-apiserver' }]
      : undefined;
  },
};

/** Behind a value, there may be the time of the page: in ms, or in seconds as in OpenMetrics. */
function timeOf(page: string): number | undefined {
  const time = Number(/^(?:etcd|go|process)_\w+(?:\{.*\})? \S+ (\d{10,13}(?:\.\d+)?)$/m.exec(page)?.[1]);
  return Number.isNaN(time) ? undefined : time / (time > 1e11 ? 1000 : 1);
}

/** What `grep` and `grep -n` put before each line if they search several files: `m1.txt:`, `m1.txt:12:`. */
const PREFIX = /^(?<file>[^\s"{}]+?):(?:\d+:)?(?=(?:# (?:HELP|TYPE) )?(?:apiserver|etcd|go|grpc|os|process)_\w+[{ ])/;

/** A line as it is on the page itself. */
const PLAIN = /^(?:apiserver|etcd|go|grpc|os|process)_\w+[{ ]/m;

/** Takes the output of `grep` over several files apart. */
function byFile(text: string, source: string): readonly { readonly source: string; readonly text: string }[] {
  if (PLAIN.test(text) || !new RegExp(PREFIX, 'm').test(text)) return [{ source, text }];
  const files = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const { file } = PREFIX.exec(line)?.groups ?? {};
    if (file === undefined) continue;
    const lines = files.get(file) ?? [];
    if (lines.length === 0) files.set(file, lines);
    lines.push(`${line.replace(PREFIX, '')}\n`);
  }
  return [...files].map(([file, lines]) => ({ source: file, text: lines.join('') }));
}

/**
 * Somebody may have put the pages of all members into one file: each begins with the same line, which follows the last one of the page
 * before if that has no line end.
 */
function pagesIn(text: string): readonly string[] {
  const first = /^# (?:HELP|TYPE) [\w:]+ /m.exec(text)?.[0];
  return first === undefined ? [text] : text.split(new RegExp(`(?=${first})`));
}

/**
 * What the metrics of a process are about: a member, an apiserver, or both, as in K3s, where one process is the whole control plane.
 *
 * @returns nothing if these are the metrics of another program
 */
export function pagesOf(samples: Samples, source: string): readonly (MemberPage | ApiserverPage)[] {
  const isMember = samples.has('etcd_server_has_leader') || samples.has('etcd_disk_wal_fsync_duration_seconds_bucket');
  const isApiserver = samples.has('etcd_request_duration_seconds_count');
  return [
    ...(isMember ? [{ kind: 'member-page', source, samples } as const] : []),
    ...(isApiserver ? [{ kind: 'apiserver-page', source, samples } as const] : []),
  ];
}

/** A line of a page that lacks its number, or a heading whose metric is missing. */
const HALF = /^(?:[a-zA-Z]\w*_\w*(?:\{[^}]*|\{.*\})? ?|# (?:HELP|TYPE) .*|# (?:H|HE|HEL|HELP|T|TY|TYP|TYPE))$/;
/** A histogram ends with its sum and its count. */
const BUCKET = /_bucket\{.*le="[^+].*\} \S+$/;
/** Go writes an exponent with two digits, and these metrics count whole things. */
const HALF_NUMBER = / [\d.]+e[+-]?\d?$|^\w+_(?:bytes|count|bucket)(?:\{.*\})? \d+\.\d*$/;
/** Metrics that `import` reads. The last ones of a whole page are others. */
const READ = /^(?:apiserver|etcd|go|grpc|process)_/;

/**
 * Looks for a page whose end is missing, as a broken download leaves it. Only a page with its headings can tell: others are
 * selections, which may end anywhere.
 *
 * @returns a doubt, if the last line may be half a number, or whole but pasted without its line end
 * @throws UsageError if it is certain
 */
function checkEnd(page: string, source: string): string | undefined {
  if (!/^# TYPE /m.test(page)) return undefined;
  const lines = page.trimEnd().split('\n');
  const last = lines.at(-1)!;
  const hasEnd = page.endsWith('\n');
  if (HALF.test(last) || BUCKET.test(last) || (!hasEnd && HALF_NUMBER.test(last))) {
    throw new UsageError(
      `${source}:${lines.length}: the page is cut off here: "${last.slice(0, 100)}"`,
      'save it again; what is missing decides how the cluster is understood',
    );
  }
  if (hasEnd || !READ.test(last)) return undefined;
  return `${source}:${lines.length}: the last line has no line end; if the page is cut off there, the number is wrong: ${last}`;
}
