import type { RoleEvent } from '../../model/etcd/index.js';
import type { RequestRecord } from '../../report/request-table.js';
import { jobHandler } from '../../run/jobs/job.js';
import { type Observer, simulate } from '../../run/jobs/simulate.js';
import { leadershipsOf } from '../../run/measuring/leaderships.js';
import { numbered } from '../../run/tla/trace-line.js';
import type { CollectedRun, RunJob } from './run-job.js';

export default jobHandler(async (job: RunJob, context): Promise<CollectedRun> => {
  // A report also tells the scenario's name and description.
  const report = job.report && [job.text, job.fileName, job.set];
  return await simulate(job, { about: ['run', job.requests, report], observe: await observer(job) }, context);
});

/** Sees what the command prints and writes. */
async function observer(job: RunJob): Promise<Observer<Promise<CollectedRun>>> {
  const recorder = job.report ? await import('./report.js') : undefined;
  const table = job.requests ? await import('../../report/request-table.js') : undefined;
  return (observations, settings) => {
    const recording = recorder?.startRecording(settings, observations);
    const roles: RoleEvent[] = [];
    observations.subscribe('roles', (event) => roles.push(event));
    const requests: RequestRecord[] | undefined = job.requests ? [] : undefined;
    if (requests && table) {
      observations.subscribe('clients', (event) => {
        if (event.kind === 'operation-ended') requests.push(table.recordOf(event.operation, event.sentTo));
      });
    }
    return async (output) => {
      const { result, scraped, startUs, endUs, tla, summary } = output;
      return {
        result,
        summary: summary!,
        scraped,
        tla: tla && { lines: numbered(tla.lines), end: tla.end },
        requests,
        figure: { startUs, endUs, series: result.series, leaderships: leadershipsOf(roles, endUs) },
        report: await recording?.finish(output),
      };
    };
  };
}
