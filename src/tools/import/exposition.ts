import { type Labels, Samples } from './samples.ts';

/** A line such as `name{label="value"} 1.5 1700000000000`; in OpenMetrics, an exemplar may follow: `# {trace_id="a"} 1.2`. */
const LINE =
  /^(?<name>[a-zA-Z_:][\w:]*)(?:\{(?<labels>(?:[^"}]|"(?:[^"\\]|\\.)*")*)\})?\s+(?<value>[^\s#]+)(?:\s+[^\s#]+)?(?:\s+#.*)?$/;
const LABEL = /(?<name>[a-zA-Z_]\w*)\s*=\s*"(?<value>(?:[^"\\]|\\.)*)"/g;
/**
 * Parses a /metrics scrape. Lines that are not metrics are skipped, such as what a terminal printed around them. A repeated
 * line counts once.
 *
 * Source: Prometheus, "Exposition formats".
 */
export function readExposition(text: string): Samples {
  return Samples.of(metricsIn(new Set(text.split('\n'))));
}

function* metricsIn(lines: Iterable<string>): Generator<readonly [string, Labels, number]> {
  for (const line of lines) {
    if (line.startsWith('#')) continue;
    const { name, labels = '', value = '' } = LINE.exec(line.trim())?.groups ?? {};
    const number = Number(value);
    // Infinity and NaN are not valid counts.
    if (name === undefined || !Number.isFinite(number)) continue;
    yield [name, labelsIn(labels), number];
  }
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
