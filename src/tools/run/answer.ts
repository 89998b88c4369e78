import type { RoleEvent } from '../../model/etcd/index.js';
import { type RequestRecord, recordOf } from '../../report/request-table.js';
import { leadershipsOf } from '../../run/measuring/leaderships.js';
import { answerFrom, type Collector, type Observer } from '../../run/tasks/simulate.js';
import { numbered } from '../../run/tla/trace-line.js';
import { withTrace } from '../../run/trace-file.js';
import type { CollectedRun, ReadScenario, RunOrder } from './run-order.js';

/** Runs a scenario without plug-ins, on this thread. */
export async function answerTo(order: RunOrder, { scenario, document }: ReadScenario): Promise<CollectedRun> {
  return answerFrom(order, { scenario: withTrace(scenario, order.folder), document }, await collectorOf(order));
}

export async function collectorOf(order: RunOrder): Promise<Collector<Promise<CollectedRun>>> {
  // A report also tells the scenario's name and description.
  const report = order.report && [order.text, order.fileName, order.set];
  return { about: ['run', order.requests, report], observe: await observer(order) };
}

/** Sees what the command prints and writes. */
async function observer(order: RunOrder): Promise<Observer<Promise<CollectedRun>>> {
  const recorder = order.report ? await import('./report.js') : undefined;
  return (observations, settings) => {
    const recording = recorder?.startRecording(settings, observations);
    const roles: RoleEvent[] = [];
    observations.subscribe('roles', (event) => roles.push(event));
    const requests: RequestRecord[] | undefined = order.requests ? [] : undefined;
    if (requests !== undefined) {
      observations.subscribe('clients', (event) => {
        if (event.kind === 'operation-ended') requests.push(recordOf(event.operation, event.sentTo));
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
