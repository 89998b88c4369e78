/* The flags that set the title and the axis labels of a chart. */

import { Option } from '@commander-js/extra-typings';
import type { OwnLabels } from '../report/figures/figure.ts';
import { requireOtherFlag } from './command.ts';

export const titleOption = () =>
  new Option(
    '--title <text>',
    'the title of the figures; default: the metric, but paper figures have no title (example: --title "Three zones")',
  );

export const xLabelOption = () =>
  new Option(
    '--x-label <text>',
    'the label of the horizontal axis; default: its quantity and unit (example: --x-label "Delay (ms)")',
  );

export const yLabelOption = () =>
  new Option(
    '--y-label <text>',
    'the label of the vertical axis; default: its quantity and unit (example: --y-label "p99 (ms)")',
  );

/** @throws UsageError for a label without a figure */
export function checkLabels({
  title,
  xLabel,
  yLabel,
  out,
  report,
}: OwnLabels & { readonly out?: unknown; readonly report?: unknown }): void {
  for (const [flag, text] of Object.entries({ '--title': title, '--x-label': xLabel, '--y-label': yLabel })) {
    requireOtherFlag(flag, text !== undefined, '--out or --report', (out ?? report) !== undefined);
  }
}
