import { apiErrorChart, apiLatencyChart } from './api-charts.js';
import { cpuChart, diskChart } from './busy-chart.js';
import type { Chart } from './chart.js';
import { componentChart } from './component-chart.js';
import { errorChart } from './error-chart.js';
import { leaderChart } from './leader-chart.js';
import { milestoneChart } from './milestone-chart.js';
import { rateChart } from './rate-chart.js';
import { requestChart } from './request-chart.js';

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
