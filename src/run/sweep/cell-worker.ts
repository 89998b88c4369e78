import { pooled } from '../jobs/job.js';
import { simulate } from '../jobs/simulate.js';
import { metricsCollector } from '../measuring/probes/index.js';
import type { CellResult, CellTask } from './cell.js';

/** Runs one replication of one cell. Its place in the sweep is no part of the answer, so another sweep finds it too. */
export default pooled<CellTask, CellResult>(
  async (task, watchdog) => {
    const { index, cell, replication } = task;
    return { index, cell, replication, ...(await simulate(task, metricsCollector(task.probe), watchdog)) };
  },
  ({ cell, replication }) =>
    [...Object.entries(cell).map(([path, value]) => `${path}=${value}`), `replication ${replication}`].join(', '),
);
