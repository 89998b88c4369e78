/*
 * The menu of metrics in the playground's sweep. It is made from the metrics of the scenario's single run, so it is there before the sweep
 * has begun. Example: `put_latency_p99` is offered as "Write latency, p99", among the key metrics.
 */

import { metricPhrase, metricTitle } from '../../explain/report/metric-words.ts';
import { BREAKDOWN_TITLES } from '../../explain/why/breakdown.ts';
import { parseMetric } from '../../run/measuring/metric-key.ts';
import { declarationOf, inReadingOrder, isHeadline } from '../../run/measuring/metrics.ts';

export interface OfferedMetric {
  readonly name: string;
  readonly title: string;
  /** Whether it is in the first, short group of the menu. */
  readonly isKey: boolean;
}

/** Whether `--metrics` takes the text as the name of one metric, and not as a list, a pattern or another option. */
export const isMetricName = (text: string): boolean => /^\w[^,*\p{C}]*$/u.test(text);

/** A name such as `not_injected: faults[0] (crash at 20 s)` only marks a run, and measures nothing. */
export const isMeasure = (name: string): boolean => parseMetric(name).labels.fault === undefined;

/** @param asked the metric that the scenario's question is about, which comes first */
export function offeredMetrics(names: Iterable<string>, asked: string | undefined): readonly OfferedMetric[] {
  const ordered = inReadingOrder([...names].filter(isMetricName));
  const distinct = [...new Set(asked === undefined ? ordered : [asked, ...ordered])].filter(isMeasure);
  const byTitle = Map.groupBy(distinct, titleOf);
  return distinct.map((name) => {
    const title = titleOf(name);
    const isUsualStatistic = ['mean', 'p99'].includes(parseMetric(name).statistic ?? 'mean');
    return {
      name,
      title: byTitle.get(title)!.length > 1 ? `${title} (${name})` : title,
      isKey: name === asked || (isHeadline(name, true) && isUsualStatistic),
    };
  });
}

/**
 * A metric's title in the menu. Where tables use the raw name (counts, and metrics of one stream or member), it is spelled
 * out.
 */
function titleOf(name: string): string {
  const declared = declarationOf(name);
  const { quantity, labels, statistic } = parseMetric(name);
  if (declared === undefined) return name;
  if (Object.hasOwn(BREAKDOWN_TITLES, name)) return `Part of the start-up time: ${metricPhrase(name)}`;
  if (Object.keys(labels).length === 0)
    return statistic === 'count' ? `${metricTitle(`${quantity}_mean`)}, number of samples` : metricTitle(name);
  if (metricTitle(name) !== name) return metricTitle(name);
  return `${declared.help}: ${[...Object.values(labels), statistic].filter(Boolean).join(', ')}`;
}
