import { figureSvg } from '../../src/report/figures/figure.ts';
import { RULES } from './published-rules.ts';
import { inMs, outcomesOf } from './rule-outcomes.ts';

/** The largest RTT in the chart. A longer axis would squeeze the range that contains the vendors' limits. */
const LONGEST_MS = 200;

/** Plots API call latency by RTT between members, with a ring at each vendor's limit. */
export function distanceFigure(): string {
  const points = outcomesOf('round-trip-time')
    .map(({ axes, figures }) => ({ x: 2 * inMs(axes['network.members.egress.delay']), ...figures }))
    .filter(({ x }) => x <= LONGEST_MS);
  const limits = RULES.filter(({ scenario }) => scenario === 'round-trip-time').map(({ most }) => most);
  const slowest = 'p99';
  return figureSvg({
    title: 'API call latency grows with RTT',
    xLabel: 'RTT between members',
    xUnit: 'ms',
    yLabel: 'API call latency (ms)',
    series: [
      { name: slowest, points: points.map(({ x, api_latency_p99 }) => [x, api_latency_p99]) },
      { name: 'median', points: points.map(({ x, api_latency_median }) => [x, api_latency_median]) },
      {
        name: `${slowest} at vendor limits`,
        measured: true,
        points: points.filter(({ x }) => limits.includes(x)).map(({ x, api_latency_p99 }) => [x, api_latency_p99]),
      },
    ],
  });
}
