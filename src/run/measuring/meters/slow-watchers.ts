import { sum } from 'd3-array';
import type { MeasuredRun, Meter } from './meter.ts';

/** Watch streams that fell behind. The simulated members do not suffer from them, but real ones do. */
export function slowWatchers(run: MeasuredRun): Meter {
  return {
    report({ record }) {
      const processes = run.cluster.members.flatMap(({ incarnations }) => incarnations);
      const count = sum(processes, ({ slowWatchStreams }) => slowWatchStreams);
      record('slow_watch_streams', 'count', count);
    },
  };
}
