import { Option } from '@commander-js/extra-typings';

/* How `sweep` and `merge` show results. None of these options changes the result of a run. */

export const baselineOption = () =>
  new Option(
    '--baseline <axis=value>',
    "gives each cell's ratio to the cell with this value, with a confidence interval; default: round robin, in a sweep over balancers (example: --baseline delay=0ms)",
  );

export const xOption = () =>
  new Option(
    '--x <axis>',
    'the x axis of the figures: an axis of the sweep, a metric such as throughput, or "time" for the metric of --metrics during a run (without one, the requests of each member); default: the longest axis of numbers (example: --x delay)',
  );

export const seriesOption = () =>
  new Option(
    '--series <axis>',
    'one line or bar per value, or per "metric" of --metrics; default: the balancers, or the compared axis (example: --series members)',
  );

export const panelsOption = () =>
  new Option(
    '--panels <axis>',
    'one panel per value, or per "metric", all on one scale; default: every further axis (example: --panels balancer)',
  );

export const logOption = () =>
  new Option(
    '--log <scales>',
    'log scales; default: x if its values span a factor of 30 or more, and then y if the results do too',
  ).choices(['x', 'y', 'xy', 'none'] as const);

export const heatMapOption = () =>
  new Option('--heat-map', 'draws two axes of numbers as a heat map, with --series as its rows; default: lines');

export const dotsOption = () =>
  new Option(
    '--dots',
    'draws every single run as a dot; default: only where the runs of a cell fall into separate groups',
  );

export const noDotsOption = () => new Option('--no-dots', 'draws no single runs, even where they fall into groups');

export const cdfOption = () =>
  new Option(
    '--cdf [requests]',
    'draws the latency CDF of each cell from its pooled runs, as cdf.svg, cdf-paper.svg and cdf.csv; merge can do so only if sweep had this option; default: none',
  )
    .choices(['all', 'reads', 'writes'] as const)
    .preset('all' as const);
