import { impactOf } from '../drills/impact.js';
import { RequestLog } from '../drills/request-log.js';
import { recordEvents } from '../drills/run-events.js';
import { usualOf } from '../drills/usual.js';
import type { MeasuredRun, Meter } from './meter.js';

/** Measures `recovery`, if the scenario asks for it: that takes a second run, without the faults. */
export function recovery(run: MeasuredRun): Meter {
  const { scenario, observations } = run;
  if (!scenario.measure?.includes('recovery') || scenario.faults.length === 0) return {};
  const log = new RequestLog(observations, scenario.workload.kind);
  const events = recordEvents(observations);
  let startUs = 0;
  return {
    start() {
      startUs = run.cluster.simulator.nowUs;
    },
    report({ record, note }) {
      const endUs = run.cluster.simulator.nowUs;
      const requests = log.requests(endUs).filter(({ sentUs }) => sentUs >= startUs);
      const { strikeUs } = events;
      if (strikeUs === undefined || requests.length === 0) return;
      const { recoverySec } = impactOf({ ...events, requests, strikeUs, endUs }, usualIn(run));
      if (recoverySec === undefined) note('no recovery until the end of the run');
      else record('recovery', 's', recoverySec);
    },
  };
}

function usualIn({ scenario, withoutFaults }: MeasuredRun) {
  let log: RequestLog | undefined;
  const { startUs, endUs } = withoutFaults((observations) => {
    log = new RequestLog(observations, scenario.workload.kind);
  });
  return usualOf(log!.requests(endUs).filter(({ sentUs }) => sentUs >= startUs));
}
