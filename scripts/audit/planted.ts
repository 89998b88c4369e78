/*
 * Mistakes to plant in the code that writes sentences, to show that the auditor can fail. Each replaces one piece of text in
 * one file of `src/`. scripts/audit-planted.ts applies them to a copy of the sources, one at a time.
 */

import type { Family } from './audit.ts';

export type PlantedMistake = readonly [mistake: string, family: Family, file: string, right: string, wrong: string];

const OBSERVED = 'explain/verdict/observed.ts';
const CAUSE = 'explain/verdict/cause.ts';

// biome-ignore-start lint/suspicious/noTemplateCurlyInString: these are pieces of source code
// biome-ignore format: one mistake per line
export const PLANTED: readonly PlantedMistake[] = [
  ['counts one failure too many', 'verdicts', OBSERVED, 'const count = sum(run.slices, (slice) => slice.failed);', 'const count = 1 + sum(run.slices, (slice) => slice.failed);'],
  ['takes the slowest request from the first episode', 'verdicts', OBSERVED, 'max(run.slices, (slice) => slice.slowestUs)', 'slicesIn(run, damages[0]).at(-1).slowestUs'],
  ['ends the failures with their first slice', 'verdicts', OBSERVED, 'slices.at(-1)!.atUs + run.sliceUs', 'slices[0].atUs + run.sliceUs'],
  ['dates an outage by its end', 'verdicts', OBSERVED, 'The outage began at ${secondsText(worst.fromUs)}', 'The outage began at ${secondsText(worst.toUs)}'],
  ['takes the shortest outage for the longest', 'verdicts', OBSERVED, 'greatest(outages, lengthOf)', 'greatest(outages, (each) => -lengthOf(each))'],
  ['names the wrong member for the failures', 'verdicts', OBSERVED, 'each.failed === count', 'each.failed !== count'],
  ['swaps the medians of leader and follower', 'verdicts', 'explain/verdict/calm.ts', '[true, false].map', '[false, true].map'],
  ['quotes the median as the p99', 'verdicts', 'explain/verdict/calm.ts', "metrics['api_latency_p99']", "metrics['api_latency_median']"],
  ['calls every innocent fault harmless', 'verdicts', CAUSE, 'adds }: FaultFinding): boolean {', 'adds }: FaultFinding): boolean { return false;'],
  ['blames the first fault for everything', 'verdicts', CAUSE, 'return `${this.names.list(first)} caused', 'return `${this.names.list([0])} caused'],
  ['quotes the whole run for "in that time"', 'verdicts', CAUSE, 'sum(amounts, (each) => each.amount)', 'amounts[0].total'],
  ['swaps the two runs of a side effect', 'verdicts', CAUSE, '{ amount: more, other: less }', '{ amount: less, other: more }'],
  ['swaps the members of a retargeted fault', 'verdicts', CAUSE, '{ without, member, insteadOf }', '{ without, member: insteadOf, insteadOf: member }'],
  ['ends a fault a second late', 'verdicts', 'explain/verdict/fault-names.ts', '{ ...first, toUs }', '{ ...first, toUs: toUs + 1e6 }'],
  ['doubles what a step adds', 'plans', 'explain/verdict/steps.ts', '{ amount, other: insteadOf }', '{ amount: 2 * amount, other: insteadOf }'],
  ['swaps the figures of a step that helps', 'plans', 'explain/verdict/steps.ts', 'amount: untreated, insteadOf: treated', 'amount: treated, insteadOf: untreated'],
  ['quotes the best run of a drill as the median', 'drills', 'tools/drill/verdict.ts', 'isUsual ? metric.median : metric.most', 'isUsual ? metric.least : metric.most'],
  ['calls the mildest failure the worst', 'drills', 'tools/drill/verdict.ts', '|| p99A - p99B) > 0', '|| p99A - p99B) < 0'],
  ['swaps the two means of a sweep', 'comparisons', 'explain/sweep/comparison-answer.ts', "texts.join(' versus ')", "texts.reverse().join(' versus ')"],
  ['drops the caveat of an insignificant difference', 'comparisons', 'tools/compare/design-section.ts', '${caveatClause(outcomes)}', ''],
];
// biome-ignore-end lint/suspicious/noTemplateCurlyInString: the list ends here
