import type { Request } from '../../../model/api/index.js';
import { startsControlPlane } from '../../../scenario/on-request.js';
import { breakdownOf } from '../../recording/breakdown.js';
import { Recorder } from '../../recording/recorder.js';
import type { MeasuredRun, Meter } from './meter.js';

/** Splits a control plane's start-up time into disk, replication and so on. Only on request, since it needs a recording of the run. */
export function breakdown(run: MeasuredRun): Meter {
  const { scenario, observations } = run;
  if (!scenario.measure?.includes('breakdown') || !startsControlPlane(scenario.workload)) return {};
  const members = scenario.cluster.members.map(({ name }) => name);
  const recorder = new Recorder(observations, members);
  // One object may be sent several times, so its rows in the recording are kept by the time of sending. Ids count from 1, rows from 0.
  const rows = new WeakMap<Request, Map<number, number>>();
  observations.subscribe('requests', (event) => {
    if (event.kind !== 'request-issued') return;
    rows.set(event.request, (rows.get(event.request) ?? new Map()).set(event.atUs, event.id - 1));
  });
  return {
    report({ criticalPath, record }) {
      if (criticalPath === undefined) return;
      const recording = recorder.finish({ startUs: criticalPath.fromUs, endUs: run.cluster.simulator.nowUs });
      const parts = breakdownOf(criticalPath, recording, (request, atUs) => rows.get(request)!.get(atUs)!);
      for (const [part, us] of Object.entries(parts)) record(`breakdown_${part}`, 's', us / 1e6);
      const requests = criticalPath.waits.filter(({ awaited }) => typeof awaited === 'object');
      record('sequential_requests', 'count', requests.length);
    },
  };
}
