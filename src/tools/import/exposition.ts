import { type Labels, Samples } from './samples.ts';

/** A line such as `name{label="value"} 1.5 1700000000000`; in OpenMetrics, an exemplar may follow: `# {trace_id="a"} 1.2`. */
const LINE =
  /^(?<name>[a-zA-Z_:][\w:]*)(?:\{(?<labels>(?:[^"}]|"(?:[^"\\]|\\.)*")*)\})?\s+(?<value>[^\s#]+)(?:\s+[^\s#]+)?(?:\s+#.*)?$/;
const LABEL = /(?<name>[a-zA-Z_]\w*)\s*=\s*"(?<value>(?:[^"\\]|\\.)*)"/g;
/**
 * Parses a /metrics scrape. Lines that are not metrics are skipped, such as what a terminal printed around them.
 *
 * Source: Prometheus, "Exposition formats".
 */
export function readExposition(text: string): Samples {
  return Samples.of(metricsIn(text.split('\n')));
}

function* metricsIn(lines: readonly string[]): Generator<readonly [string, Labels, number]> {
  for (const line of lines) {
    if (line.startsWith('#')) continue;
    const { name, labels = '', value = '' } = LINE.exec(line.trim())?.groups ?? {};
    const number = Number(value);
    // Infinity and NaN are not valid counts.
    if (name === undefined || !Number.isFinite(number)) continue;
    yield [name, labelsIn(labels), number];
  }
}

/** The most lines that two screens of a pager have in common. */
const MAX_OVERLAP = 100;

/** Removes lines that directly repeat the lines before them, as in a text that was copied screen by screen. */
export function withoutOverlaps(text: string): string {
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

/** The name and the labels in `name{label="value"}`. */
export function readSeries(text: string): readonly [name: string, labels: Labels] {
  const brace = text.indexOf('{');
  return brace < 0 ? [text, {}] : [text.slice(0, brace), labelsIn(text.slice(brace))];
}

function labelsIn(text: string): Labels {
  return Object.fromEntries(
    [...text.matchAll(LABEL)].map(({ groups }) => [groups!['name']!, unescaped(groups!['value']!)]),
  );
}

function unescaped(value: string): string {
  return value.replace(/\\(.)/g, (_, char: string) => (char === 'n' ? '\n' : char));
}
