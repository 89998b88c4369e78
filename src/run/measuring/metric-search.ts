/* The names of metrics as users type them, in `--metrics`, `--until` and assertions: other spellings, and hints for unknown names. */

import { nearest } from '../../engine/index.ts';
import { eitherOf } from '../../words/list.ts';
import { search } from '../../words/search.ts';
import { declarationOf, namesOf, RUN_METRICS } from './metrics.ts';

/** Resolves the alias `_p50`, so that `wait_p50` becomes `wait_median`. A metric that only a plug-in has keeps its name. */
export function withMedian(name: string): string {
  const median = name.replace(/_p50$/, '_median');
  return name.includes('*') || declarationOf(median) ? median : name;
}

/** The metrics that users ask for most often, each with extra search words that are not in its name. */
const COMMON_METRICS: ReadonlyMap<string | undefined, string> = new Map([
  ['wait', 'request latency'],
  ['put_latency', 'write'],
  ['lget_latency', 'read'],
  ['errors', 'failed requests'],
  ['no_writes', ''],
  ['total', 'startup start-up time'],
  ['api_latency', ''],
]);

/** A metric's position among suggestions: the common metrics first, then the others that are printed by default, then the rest. */
function rankOf(metric: string): number {
  const declared = declarationOf(metric);
  if (COMMON_METRICS.has(declared?.name)) return [...COMMON_METRICS.keys()].indexOf(declared?.name);
  return COMMON_METRICS.size + (declared?.headline ? 0 : 1);
}

const MAX_SUGGESTIONS = 4;

/**
 * A "did you mean" hint for an unknown metric. It searches names and help texts, and falls back on the closest spelling.
 *
 * @param known the metrics to choose from; default: all that are declared
 */
export function metricHint(name: string, known: readonly string[] = RUN_METRICS.flatMap(namesOf)): string {
  const similar = nearest(name, [...known, ...known.map((each) => each.replace(/_mean$/, ''))]);
  const found = search(
    name,
    known.toSorted((a, b) => rankOf(a) - rankOf(b)),
    (each) => {
      const declared = declarationOf(each);
      return { name: `${each} ${COMMON_METRICS.get(declared?.name) ?? ''}`, help: declared?.help ?? '' };
    },
  );
  // One statistic of each quantity is enough.
  const distinct = found.filter(
    (each, i) => found.findIndex((other) => declarationOf(other) === declarationOf(each)) === i,
  );
  // If a total such as `errors` is suggested, leave out its parts, such as `errors: *`.
  const totals = distinct.filter((each) => !distinct.some((other) => each.startsWith(`${other}: `)));
  const meant = totals.length > 0 ? totals.slice(0, MAX_SUGGESTIONS) : [similar ?? []].flat();
  // A name such as `errors: *` would run into the sentence.
  const quoted = meant.map((each) => (each.includes(' ') ? `'${each}'` : each));
  return meant.length > 0 ? `did you mean ${eitherOf(quoted)}?` : 'etcdsim list metrics WORD searches all metrics';
}
