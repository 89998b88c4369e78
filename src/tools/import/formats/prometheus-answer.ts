import { isObject } from '../../../engine/shape.ts';
import { readSeries } from '../exposition.ts';
import type { Gap, ParsedInput } from '../parsed-input.ts';
import { type RecordedSeries, recordedIn } from '../recorded.ts';
import type { InputFormat } from './format.ts';
import { parseWithIds } from './json-text.ts';

/** Source: Prometheus, "HTTP API" and "Federation"; promtool. */
export const prometheusAnswer: InputFormat = {
  summary: 'the response to a Prometheus instant or range query, or a scrape of /federate',
  get: `\`promtool query instant http://10.0.0.9:9090 '{job="etcd"}'\`, \`curl\` of /api/v1/query or query_range`,
  tells: 'the same as scrapes of all members; one metric per file is fine',
  read(text, source) {
    const series = seriesIn(text);
    if (series === undefined) return undefined;
    const named = series.filter(({ metric }) => metric['__name__'] !== undefined);
    const computed = 'results without metric names, as rate() returns them; query the raw metrics instead';
    const unused: readonly ParsedInput[] =
      named.length < series.length ? [{ kind: 'unused', source, why: computed }] : [];
    if (series.length === 0) return [{ kind: 'unused', source, why: 'an empty Prometheus response' }];
    return [...recordedIn(named, source), ...unused, ...warningsIn(text, source)];
  },
};

/** A response with warnings is incomplete, as when a store of Thanos is down. */
export function warningsIn(text: string, source: string): readonly Gap[] {
  const answer = text.includes('"warnings"') ? parseWithIds(text) : undefined;
  const warnings: readonly unknown[] = isObject(answer) && Array.isArray(answer['warnings']) ? answer['warnings'] : [];
  return warnings.map((warning) => ({ kind: 'gap', source, warning: `${source}: Prometheus warns: ${warning}` }));
}

/** Parses JSON from the HTTP API, promtool's output or /federate. @returns undefined if the text is none of these */
export function seriesIn(text: string): readonly RecordedSeries[] | undefined {
  if (/^\s*[{[]/.test(text)) return jsonSeries(text);
  if (/^\S.* =>/m.test(text) && /@\[\d+(?:\.\d+)?\]/.test(text)) return promtoolSeries(text);
  return /^(?:etcd|grpc_server|process)_\w+\{.*\binstance="/m.test(text) ? federatedSeries(text) : undefined;
}

/** Parses the API's response, or promtool's JSON, which is only the response's `data.result`. */
function jsonSeries(text: string): readonly RecordedSeries[] | undefined {
  let answer: unknown;
  try {
    answer = JSON.parse(text);
  } catch {
    return undefined;
  }
  const data = isObject(answer) ? answer['data'] : undefined;
  const result = isObject(data) ? data['result'] : answer;
  if (!Array.isArray(result) || (result.length === 0 && data === undefined)) return undefined;
  const series = result.flatMap((each: unknown): RecordedSeries[] => {
    if (!isObject(each) || !isObject(each['metric'])) return [];
    const values = Array.isArray(each['values']) ? each['values'] : [each['value']];
    const pairs = values.filter(Array.isArray).map(([sec, value]: unknown[]) => [Number(sec), Number(value)] as const);
    const labels = Object.entries(each['metric']).filter(
      (label): label is [string, string] => typeof label[1] === 'string',
    );
    return [{ metric: Object.fromEntries(labels), values: pairs.filter((pair) => pair.every(Number.isFinite)) }];
  });
  return series.length < result.length ? undefined : series.filter(({ values }) => values.length > 0);
}

/** Parses `name{label="value"} => 5 @[1700000000]`. For a range query, the samples follow on lines of their own. */
function promtoolSeries(text: string): readonly RecordedSeries[] {
  const found: { readonly metric: Record<string, string>; readonly values: (readonly [number, number])[] }[] = [];
  for (const line of text.split('\n')) {
    const [, series, rest = line] = /^(\S.*?) =>(.*)$/.exec(line) ?? [];
    if (series !== undefined) {
      const [name, labels] = readSeries(series.trim());
      found.push({ metric: name === '' ? { ...labels } : { ...labels, __name__: name }, values: [] });
    }
    const [, value, sec] = /^\s*(\S+) @\[([\d.]+)\]\s*$/.exec(rest) ?? [];
    if (value !== undefined && Number.isFinite(Number(value))) found.at(-1)?.values.push([Number(sec), Number(value)]);
  }
  return found.filter(({ values }) => values.length > 0);
}

/** Parses `name{instance="..."} VALUE TIME`. The time is in ms, or in seconds in OpenMetrics, which ends with `# EOF`. */
function federatedSeries(text: string): readonly RecordedSeries[] {
  const isInSeconds = /^# EOF\s*$/.test(text.slice(text.lastIndexOf('\n#') + 1));
  // A repeated line counts once.
  return [...new Set(text.split('\n'))].flatMap((line): RecordedSeries[] => {
    const [, series, value = '', time = '0'] = /^([a-z]\w*\{.*\}) (\S+)(?: ([\d.]+))?\s*$/.exec(line) ?? [];
    if (series === undefined || !Number.isFinite(Number(value))) return [];
    const [name, labels] = readSeries(series);
    return [
      {
        metric: { ...labels, __name__: name },
        values: [[Math.round(Number(time) / (isInSeconds ? 1 : 1000)), Number(value)]],
      },
    ];
  });
}
