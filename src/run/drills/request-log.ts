import { groupBy } from '../../engine/index.js';
import type { MeasuredRun } from '../measuring/meters/meter.js';
import { isUnanswered, type RequestTracker, type TrackedRequest } from '../measuring/request-tracker.js';
import type { SeenRequest } from '../measuring/usual-latency.js';
import { median } from '../sweep/statistics.js';

export type { SeenRequest };

/**
 * Keeps the requests of a run as its users know them: the calls of the API in a Kubernetes cluster, otherwise the requests to etcd.
 * Make it before the run begins.
 */
export class RequestLog {
  private readonly ended: SeenRequest[] = [];
  private readonly tracker: RequestTracker;
  private readonly isLogged: (request: TrackedRequest) => boolean;

  /** @param workload the kind of the workload, such as `kubernetes` */
  constructor(tracker: RequestTracker, workload: string) {
    this.tracker = tracker;
    // Housekeeping requests to etcd are kept, since a lease's holder notices a failed keep-alive.
    this.isLogged = ({ request, apiCall, isAwaited }) =>
      workload === 'kubernetes' ? apiCall !== undefined && isAwaited : request !== undefined;
    tracker.onEnded.push((request) => {
      if (this.isLogged(request)) this.ended.push(request.seen());
    });
  }

  /** The requests since `startUs` that have ended, in that order, followed by the unanswered ones. */
  requests(startUs: number): readonly SeenRequest[] {
    const succeeded = this.ended.filter(({ outcome }) => outcome === 'succeeded');
    const medians = new Map(
      [...groupBy(succeeded, ({ kind }) => kind)].map(([kind, own]) => [kind, median(own.map(tookUs))]),
    );
    const unanswered = this.inFlight().filter((request) => isUnanswered(tookUs(request), medians.get(request.kind)));
    return [...this.ended, ...unanswered].filter(({ sentUs }) => sentUs >= startUs);
  }

  /** All requests that have not ended, however young they are. */
  inFlight(): readonly SeenRequest[] {
    return this.tracker.open().flatMap((request) => (this.isLogged(request) ? request.seen() : []));
  }
}

/** Repeats a run without its faults, and returns its requests. @param lengthUs as in `withoutFaults` */
export function requestsWithoutFaults(
  withoutFaults: MeasuredRun['withoutFaults'],
  workload: string,
  lengthUs?: number,
): readonly SeenRequest[] {
  let log: RequestLog | undefined;
  const { startUs } = withoutFaults((tracker) => {
    log = new RequestLog(tracker, workload);
  }, lengthUs);
  return log!.requests(startUs);
}

function tookUs({ sentUs, endedUs }: SeenRequest): number {
  return endedUs - sentUs;
}
