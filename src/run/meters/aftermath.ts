import type { Operation } from '../../model/client/index.js';
import type { RoleEvent } from '../../model/etcd/index.js';
import type { Findings, MeasuredRun, Meter } from './meter.js';

interface Struck {
  readonly timeUs: number;
  readonly term: number;
}

/**
 * Measures what follows the last fault: the election, and the operations that begin after the fault.
 *
 * See `metrics.json` for the metrics. `terms_to_leader` exceeds 1 after a split vote, or if a voter still trusts the old leader.
 */
class Aftermath implements Meter {
  private readonly run: MeasuredRun;
  private struck: Struck | undefined = undefined;
  private readonly figures = new Map<string, { readonly unit: string; readonly value: number }>();
  private readonly operations = { succeeded: 0, failed: 0 };
  private stepDowns = 0;
  private firstSuccessUs = Number.POSITIVE_INFINITY;

  constructor(run: MeasuredRun) {
    this.run = run;
    const { observations } = run;
    observations.subscribe('faults', ({ kind, atUs }) => {
      if (kind === 'fault-struck') this.strike(atUs);
    });
    observations.subscribe('roles', (event) => this.heard(event));
    observations.subscribe('clients', (event) => {
      if (event.kind === 'operation-ended') this.finished(event.operation);
    });
  }

  private strike(nowUs: number): void {
    this.struck = { timeUs: nowUs, term: Math.max(...this.run.cluster.members.map(({ term }) => term)) };
    this.figures.clear();
    this.operations.succeeded = 0;
    this.operations.failed = 0;
    this.firstSuccessUs = Number.POSITIVE_INFINITY;
    this.stepDowns = 0;
  }

  private heard(event: RoleEvent): void {
    const { struck } = this;
    if (struck === undefined) return;
    const sinceMs = (event.atUs - struck.timeUs) / 1000;
    if (event.kind === 'stepped-down') this.stepDowns++;
    if (event.kind === 'campaigned') this.first('first_candidate', 'ms', sinceMs);
    if (event.kind === 'became-leader' && event.term > struck.term) {
      this.first('new_leader', 'ms', sinceMs);
      this.first('terms_to_leader', 'count', event.term - struck.term);
    }
    if (this.isKnown()) this.first('leader_known', 'ms', sinceMs);
  }

  private finished({ invokedUs, returnedUs, outcome }: Operation): void {
    if (this.struck === undefined || invokedUs < this.struck.timeUs) return;
    if (outcome.kind === 'error') {
      this.operations.failed++;
      return;
    }
    this.operations.succeeded++;
    if (returnedUs < this.firstSuccessUs) this.firstSuccessUs = returnedUs;
  }

  /** Reports nothing if no fault was injected, and leaves out what did not happen. */
  report({ record, unanswered }: Findings): void {
    const { struck } = this;
    if (struck === undefined) return;
    for (const [name, { unit, value }] of this.figures) record(`after_fault_${name}`, unit, value);
    record('after_fault_step_downs', 'count', this.stepDowns);
    record('after_fault_successes', 'count', this.operations.succeeded);
    const { failed } = this.operations;
    const open = unanswered.filter(({ kind, sinceUs }) => kind.counter === 'unanswered' && sinceUs >= struck.timeUs);
    record('after_fault_errors', 'count', failed, { withUnanswered: failed + open.length });
    if (this.operations.succeeded > 0) {
      record('after_fault_first_success', 'ms', (this.firstSuccessUs - struck.timeUs) / 1000);
    }
  }

  private first(name: string, unit: string, value: number): void {
    if (!this.figures.has(name)) this.figures.set(name, { unit, value });
  }

  private isKnown(): boolean {
    const running = this.run.cluster.members.filter(({ up }) => up);
    const leader = running.find(({ role, term }) => role === 'leader' && term > this.struck!.term);
    return leader !== undefined && running.every((member) => member.leader === leader.name);
  }
}

/** What follows the last fault. */
export const aftermath = (run: MeasuredRun): Meter => new Aftermath(run);
