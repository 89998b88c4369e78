import { groupBy } from '../../engine/index.js';
import type { Request } from '../../model/api/index.js';
import type { Observations } from '../../model/observations.js';
import { isUnanswered, kindOf } from '../measuring/unanswered.js';
import type { SeenRequest } from '../measuring/usual-latency.js';
import { median } from '../sweep/statistics.js';

export type { SeenRequest };

type OpenRequest = Omit<SeenRequest, 'endedUs' | 'outcome'>;
type OpenRequests = Map<number, OpenRequest>;
type OnEnded = (request: SeenRequest) => void;

/**
 * Records the requests of a run as its users know them: calls of the API in a Kubernetes cluster, otherwise requests to etcd.
 * Subscribe before the run begins.
 */
export class RequestLog {
  private readonly ended: SeenRequest[] = [];
  private readonly open: OpenRequests;

  /** @param workload the kind of the workload, such as `kubernetes` */
  constructor(observations: Observations, workload: string) {
    this.open = (workload === 'kubernetes' ? onApiCalls : onRequests)(observations, (each) => this.ended.push(each));
  }

  /**
   * The requests that have ended, in that order, followed by the *unanswered* ones: those in flight for unusually long at
   * `endUs`.
   */
  requests(endUs: number): readonly SeenRequest[] {
    const succeeded = this.ended.filter(({ outcome }) => outcome === 'succeeded');
    const medians = new Map(
      [...groupBy(succeeded, ({ kind }) => kind)].map(([kind, own]) => [kind, median(own.map(tookUs))]),
    );
    const open = this.inFlight(endUs);
    return [...this.ended, ...open.filter((request) => isUnanswered(tookUs(request), medians.get(request.kind)))];
  }

  /** All requests that have not ended, however young they are. */
  inFlight(endUs: number): readonly SeenRequest[] {
    return [...this.open.values()].map((request) => withOutcome(request, endUs, 'unanswered'));
  }
}

function onRequests(observations: Observations, onEnded: OnEnded): OpenRequests {
  const { open, end } = trackOpenRequests(onEnded);
  observations.subscribe('requests', (event) => {
    if (event.kind === 'request-issued') {
      open.set(event.id, { kind: kindOf(event.request), isWrite: isWrite(event.request), sentUs: event.atUs });
    } else if (event.kind === 'request-ended') end(event, event.outcome.kind === 'error');
  });
  return open;
}

/**
 * Tracks Kubernetes API calls. It skips the lease polls of a standby controller manager or scheduler, for which nobody waits.
 *
 * @returns a live map of the calls in flight
 */
export function onApiCalls(observations: Observations, onEnded: OnEnded): OpenRequests {
  const { open, end } = trackOpenRequests(onEnded);
  observations.subscribe('api', (event) => {
    if (event.kind === 'api-call-ended') end(event, event.failure !== undefined);
    else if (event.caller !== 'standby') {
      const { id, verb, resource, atUs } = event;
      open.set(id, { kind: `${verb} ${resource}`, isWrite: verb !== 'get' && verb !== 'list', sentUs: atUs });
    }
  });
  return open;
}

function trackOpenRequests(onEnded: OnEnded) {
  const open: OpenRequests = new Map();
  const end = ({ id, atUs }: { readonly id: number; readonly atUs: number }, hasFailed: boolean): void => {
    const request = open.get(id);
    if (open.delete(id)) onEnded(withOutcome(request!, atUs, hasFailed ? 'failed' : 'succeeded'));
  };
  return { open, end };
}

function withOutcome(
  { kind, isWrite, sentUs }: OpenRequest,
  endedUs: number,
  outcome: SeenRequest['outcome'],
): SeenRequest {
  return { kind, isWrite, sentUs, endedUs, outcome };
}

export function isWrite({ kind }: Request): boolean {
  return kind === 'put' || kind === 'txn' || kind === 'delete-range';
}

/** Whether requests of this kind are housekeeping, such as a balancer's status polls. They never hold up a caller's next write. */
export function isUpkeep(kind: string): boolean {
  return UPKEEP.test(kind);
}

const UPKEEP = /(?:^|\/)(?:status|move-leader|lease[-_]keep[-_]alive|compact)$/;

function tookUs({ sentUs, endedUs }: SeenRequest): number {
  return endedUs - sentUs;
}
