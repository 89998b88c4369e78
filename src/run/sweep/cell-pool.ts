import { openPool } from '../jobs/executor.js';
import type { PoolOptions, WorkerPool } from '../jobs/job.js';
import type { CellResult, CellTask } from './cell.js';

export type CellPool = WorkerPool<CellTask, CellResult>;

/** Threads that run cells. */
export function openCellPool(options: PoolOptions): Promise<CellPool> {
  const worker = { url: new URL('./cell-worker.js', import.meta.url), load: () => import('./cell-worker.js') };
  return openPool(worker, options);
}

/** Lets several sweeps share threads, so that V8 optimises the simulator once. */
export async function withCellPool<Result>(
  threads: number,
  work: (pool: CellPool) => Promise<Result>,
): Promise<Result> {
  const pool = await openCellPool({ threads });
  try {
    return await work(pool);
  } finally {
    await pool.close();
  }
}
