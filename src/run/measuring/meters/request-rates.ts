import { sum } from 'd3-array';
import type { Member } from '../../../model/etcd/index.ts';
import { STATUS_POLL } from '../request-tracker.ts';
import type { MeasuredRun, Meter } from './meter.ts';

const INTERVAL_US = 1_000_000;

/**
 * Reports a time series of the requests that each member receives per second, over the whole run. It corresponds to figure 6.2 of
 * the thesis whose experiment etcdsim reproduces.
 */
export function requestRates(run: MeasuredRun): Meter {
  let points: readonly [timeMs: number, count: number][][] = [];
  return {
    start() {
      const { simulator, members } = run.cluster;
      const startUs = simulator.nowUs;
      points = members.map(() => []);
      let before = members.map(requestsTo);
      const sample = (): void => {
        const now = members.map(requestsTo);
        const timeMs = (simulator.nowUs - startUs) / 1000;
        for (const [i, count] of now.entries()) points[i]!.push([timeMs, count - before[i]!]);
        before = now;
        simulator.schedule(INTERVAL_US, sample, undefined);
      };
      simulator.schedule(INTERVAL_US, sample, undefined);
    },
    report({ series }) {
      const { members } = run.cluster;
      series.push(...members.map(({ name }, i) => ({ name: `requests ${name}`, unit: '1/s', points: points[i]! })));
    },
  };
}

/** The requests that all processes (`incarnations`) of a member have received so far, except the balancers' status polls. */
function requestsTo({ incarnations }: Member): number {
  return sum(incarnations, ({ received }) => received.total({ without: STATUS_POLL }));
}
