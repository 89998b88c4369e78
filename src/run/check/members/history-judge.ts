import {
  acknowledgedEvents,
  judgeEtcdHistory,
  judgeLeases,
  judgeSessions,
  judgeWatches,
  type MemberRestart,
  type RecordedOperation,
  type Violation,
} from '../../../checking/index.js';
import type { Occasions } from '../../../checking/occasions.js';
import { judgeLeaseLives } from '../../../checking/replay/leases.js';
import { ReplayedLog } from '../../../checking/replay/replayed-log.js';
import { judgeResponses } from '../../../checking/replay/responses.js';
import { judgeWatchesByLog } from '../../../checking/replay/watches.js';
import type { MemberEvent } from '../../../model/etcd/index.js';
import type { KnownViolation } from '../subject.js';
import type { CheckClients } from './clients.js';
import { KnownCauses } from './known-behaviour.js';

/** How many configurations the linearizability checker may try when it judges the responses without the log. */
const SEARCH_LIMIT = 3_000;

/**
 * Judges what the clients of one run saw.
 *
 * Responses are checked against the committed log. If the responses also contradict each other, that is reported first,
 * since a user of etcd could see it.
 */
export class HistoryJudge {
  readonly log = new ReplayedLog();
  /** The first violation that real etcd has too. */
  known: KnownViolation | undefined = undefined;
  isLinearizable = false;
  readonly causes: KnownCauses;
  private readonly restarts: MemberRestart[] = [];

  constructor(members: readonly string[]) {
    this.causes = new KnownCauses(members);
  }

  observe(event: MemberEvent): void {
    if (event.kind === 'applied') this.log.add(event.entry, event.atUs);
    if (event.kind === 'started' && event.isRestart) this.restarts.push(event);
    this.causes.observe(event);
  }

  judge({ operations: all, open, watches }: CheckClients, occasions: Occasions): Violation[] {
    const { log, causes } = this;
    const wrongResponses = judgeResponses(all, log, occasions);
    this.isLinearizable = wrongResponses.length === 0;
    const excused = wrongResponses.filter((each) => this.excuse(each.violation, causes.ofResponse(each)));
    const operations = all.filter((each) => !excused.some(({ operation }) => operation === each));
    const responseViolations = wrongResponses
      .filter((each) => !excused.includes(each))
      .map(({ violation }) => violation);
    const watchViolations = judgeWatchesByLog(watches, log, occasions);
    const earlyLeaseEnds = judgeLeaseLives([...all, ...open], log, occasions).filter(
      (each) => !this.excuse(each.violation, causes.ofEarlyEnd(each)),
    );
    return [
      ...(responseViolations.length > 0
        ? this.contradictionAmong(operations).filter(({ property }) =>
            responseViolations.some((each) => each.property === property),
          )
        : []),
      ...judgeSessions(operations, this.restarts, occasions),
      ...(watchViolations.length > 0 ? judgeWatches(watches, acknowledgedEvents(operations)) : []),
      ...(earlyLeaseEnds.length > 0
        ? judgeLeases(operations, { driftRatio: 0.01, leaseIds: earlyLeaseEnds.map(({ leaseId }) => leaseId) })
        : []),
      ...responseViolations,
      ...watchViolations,
      ...earlyLeaseEnds.map(({ violation }) => violation),
    ];
  }

  /** Records a violation as known behaviour of etcd if it has a known cause. @returns whether it has */
  private excuse(violation: Violation, cause: string | undefined): boolean {
    if (cause !== undefined) this.known ??= { ...violation, cause };
    return cause !== undefined;
  }

  private contradictionAmong(operations: readonly RecordedOperation[]): Violation[] {
    const requested = new Set<object>(operations.map(({ request }) => request));
    const operatorOperations = this.log.entries.flatMap(({ command: request }): RecordedOperation[] =>
      requested.has(request) || request.kind === 'alarm' || request.kind === 'lease-checkpoint'
        ? []
        : [{ client: 'operator', request, invokedUs: 0 }],
    );
    const { explanation } = judgeEtcdHistory([...operations, ...operatorOperations], { limit: SEARCH_LIMIT });
    if (explanation === undefined) return [];
    const { property, reason, operations: blamed } = explanation;
    const atUs = blamed.reduce((latest, { returned }) => Math.max(latest, returned), 0);
    const words = blamed.map(({ client, asked, answer }) => `${client}: ${asked} -> ${answer}`).join('; ');
    return [{ property, atUs, member: '', text: `${reason}: ${words}` }];
  }
}
