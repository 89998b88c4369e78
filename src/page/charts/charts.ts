import { apiErrorChart, apiLatencyChart } from './api-charts.ts';
import { cpuChart, diskChart } from './busy-chart.ts';
import type { Chart } from './chart.ts';
import { componentChart } from './component-chart.ts';
import { errorChart } from './error-chart.ts';
import { leaderChart } from './leader-chart.ts';
import { milestoneChart } from './milestone-chart.ts';
import { rateChart } from './rate-chart.ts';
import { requestChart } from './request-chart.ts';

/** All charts of a run, in the order in which they stand below each other. */
export const charts: readonly Chart[] = [
  apiLatencyChart,
  apiErrorChart,
  requestChart,
  rateChart,
  errorChart,
  leaderChart,
  componentChart,
  milestoneChart,
  cpuChart,
  diskChart,
];
