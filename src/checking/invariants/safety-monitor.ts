import { InvariantError } from '../../engine/index.js';
import type { MemberEvent } from '../../model/etcd/index.js';
import type { Observations } from '../../model/observations.js';
import { ClusterView } from './cluster-view.js';
import { type Invariant, type InvariantCheck, milliseconds } from './invariant.js';

/** A property that did not hold. */
export interface Violation {
  readonly property: string;
  readonly atUs: number;
  /** The member whose event showed it. */
  readonly member: string;
  /** What is wrong, in one line. */
  readonly text: string;
}

/** The simulated cluster violated a property, because of a bug, a variant or a mutant. */
export class ViolationError extends Error {
  override readonly name = 'ViolationError';
  readonly violation: Violation;

  constructor(violation: Violation) {
    super(violationText(violation));
    this.violation = violation;
  }
}

export function violationText({ property, atUs, text }: Violation): string {
  return `violated: ${property} at ${milliseconds(atUs)}\n  ${text}`;
}

/** A member that finds itself in an impossible state throws an InvariantError. etcd panics there. Undefined for other errors. */
export function panicOf(error: unknown, atUs: number): Violation | undefined {
  if (!(error instanceof InvariantError)) return undefined;
  return { property: 'No Panic', atUs, member: '', text: error.message.split('\n')[0]! };
}

/** Checks every event of a run against every invariant. */
export class SafetyMonitor {
  private readonly view = new ClusterView();
  private readonly checks: readonly { readonly property: string; readonly check: InvariantCheck }[];
  private readonly report: (violation: Violation) => void;

  /** @param report by default, throws a ViolationError */
  constructor(
    invariants: readonly Invariant[],
    report = (violation: Violation): void => {
      throw new ViolationError(violation);
    },
  ) {
    this.report = report;
    this.checks = invariants.map(({ property, start }) => ({ property, check: start(this.view) }));
  }

  /** Call this before the cluster is built. */
  listenTo(observations: Observations): void {
    const observe = (event: MemberEvent): void => this.observe(event);
    observations.subscribe('roles', observe);
    observations.subscribe('steps', observe);
  }

  observe(event: MemberEvent): void {
    for (const { property, check } of this.checks) this.judge(property, event, check.before?.(event));
    this.view.takeIn(event);
    for (const { property, check } of this.checks) this.judge(property, event, check.after?.(event));
  }

  private judge(property: string, { atUs, member }: MemberEvent, text: string | undefined): void {
    if (text !== undefined) this.report({ property, atUs, member, text });
  }
}
