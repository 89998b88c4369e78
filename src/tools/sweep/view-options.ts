import { Option } from '@commander-js/extra-typings';

/* How `sweep` and `merge` show results. None of these options changes the result of a run. */

export const baselineOption = () =>
  new Option(
    '--baseline <axis=value>',
    'reports each cell as a ratio to the cell with this value, with a confidence interval; default: round robin if the sweep varies the balancer (example: --baseline delay=0ms)',
  );

export const xOption = () =>
  new Option(
    '--x <axis>',
    'the x axis of the figures: a sweep axis, a metric such as throughput, or "time"; "time" plots the metric from --metrics (or else the requests per member) over the course of a run; default: the numeric axis with the most values (example: --x delay)',
  );

export const seriesOption = () =>
  new Option(
    '--series <axis>',
    'draws one line or bar per value of this axis; "metric" draws one per metric in --metrics; default: the balancers, or the compared axis (example: --series members)',
  );

export const panelsOption = () =>
  new Option(
    '--panels <axis>',
    'draws one panel per value of this axis, all on the same scale; "metric" draws one per metric; default: all remaining axes (example: --panels balancer)',
  );

export const logOption = () =>
  new Option(
    '--log <scales>',
    'which axes use a log scale; default: x if its values span a factor of 30 or more, and xy if the results do too',
  ).choices(['x', 'y', 'xy', 'none'] as const);

export const heatMapOption = () =>
  new Option('--heat-map', 'draws two numeric axes as a heat map, with --series as the rows; default: lines');

export const dotsOption = () =>
  new Option(
    '--dots',
    "draws each individual run as a dot; default: only where a cell's runs fall into separate groups",
  );

export const noDotsOption = () => new Option('--no-dots', 'never draws individual runs, even if they form groups');

export const cdfOption = () =>
  new Option(
    '--cdf [requests]',
    "writes each cell's latency CDF, pooled over its runs, to cdf.svg, cdf-paper.svg and cdf.csv; with merge, this works only if the sweep was run with --cdf; default: none",
  )
    .choices(['all', 'reads', 'writes'] as const)
    .preset('all' as const);
