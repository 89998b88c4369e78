import type { Request } from '../../../model/api/index.ts';
import { startsControlPlane } from '../../../scenario/on-request.ts';
import { breakdownOf } from '../../recording/breakdown.ts';
import { Recorder } from '../../recording/recorder.ts';
import type { MeasuredRun, Meter } from './meter.ts';

/**
 * Splits the start-up time of a Kubernetes control plane into disk, replication and so on. It follows the *critical path*: the
 * chain of waits that determined the start-up time. The scenario has to ask for it, since it needs a recording of the run's
 * events.
 */
export function breakdown(run: MeasuredRun): Meter {
  const { scenario, observations } = run;
  if (!scenario.measure?.includes('breakdown') || !startsControlPlane(scenario.workload)) return {};
  const members = scenario.cluster.members.map(({ name }) => name);
  const recorder = new Recorder(observations, members);
  // Maps a request and the time at which it was issued to its row in the recording. The time is needed because one request object
  // may be sent several times. Request ids count from 1, and rows from 0.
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

      // `awaited` is an object only if the wait was for a request to etcd.
      const requests = criticalPath.waits.filter(({ awaited }) => typeof awaited === 'object');
      record('sequential_requests', 'count', requests.length);
    },
  };
}
