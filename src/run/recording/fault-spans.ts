import { disablesMember, faults, type Injection } from '../../model/faults/index.ts';
import type { Observation } from '../../model/observations.ts';
import { leadershipsOf } from '../measuring/leaderships.ts';
import type { SummaryMoment } from '../summary/summary.ts';

/** One injection of a fault, and how long it lasted. */
export interface FaultSpan extends Injection {
  readonly fromUs: number;
  /** Infinity if it lasts to the end of the run. */
  readonly toUs: number;
  /** Set if etcd refused the operation, which ended it. */
  readonly isRefused?: true;
}

type GrowingSpan = Injection & { fromUs: number; toUs: number; isRefused?: true };

/** Pairs the start and end events of faults among a run's events (`moments`). The spans are in the order of their start. */
export function faultSpans(moments: readonly (Observation | SummaryMoment)[]): readonly FaultSpan[] {
  const spans: GrowingSpan[] = [];
  // `index` is the fault's position in the scenario. One fault can be injected repeatedly, and into several members.
  const spansOf = ({ index, member }: Injection): GrowingSpan[] =>
    spans.filter((span) => span.index === index && span.member === member);
  const isOpen = ({ toUs }: GrowingSpan): boolean => toUs === Number.POSITIVE_INFINITY;

  for (const moment of moments) {
    if (moment.kind === 'fault-struck') {
      const { kind: _, atUs, ...injection } = moment;
      // Nothing announces the end of a leadership transfer.
      const toUs = moment.effect === 'leader-transfer' ? atUs : Number.POSITIVE_INFINITY;
      spans.push({ ...injection, fromUs: atUs, toUs });
    } else if (moment.kind === 'operation-refused' && moment.step === undefined) {
      // etcd has refused a whole operation, not just one of its steps.
      const refused = spansOf(moment).at(-1);
      if (refused !== undefined && isOpen(refused)) Object.assign(refused, { toUs: moment.atUs, isRefused: true });
    } else if (moment.kind === 'fault-ended') {
      // A restart continues even if the member refuses the new etcd version or a flag. Its real end then replaces the refusal.
      const own = spansOf(moment);
      const ended = own.find(isOpen) ?? own.findLast(({ isRefused }) => isRefused);
      if (ended === undefined) continue;
      ended.toUs = moment.atUs;
      delete ended.isRefused;
    }
  }
  return spans;
}

/** Whether an election can be timed from the last fault: all faults began together, or the last one alone disabled the leader. */
export function isElectionDueToLastFault(moments: readonly Observation[]): boolean {
  const spans = faultSpans(moments);
  const lastUs = spans.at(-1)?.fromUs ?? 0;
  if (spans.every(({ fromUs }) => fromUs === lastUs)) return true;
  const leader = leadershipsOf(moments, lastUs).find(({ fromUs, toUs }) => fromUs < lastUs && toUs >= lastUs)?.member;
  const disabling = spans.find(
    ({ member, effect, toUs }) => member === leader && disablesMember(effect) && toUs > lastUs,
  );
  return disabling?.fromUs === lastUs;
}

/** Whether an injection leaves nothing acting. The span of a member's removal is open, since the member stays removed. */
export function isOverAtOnce({ fault, hidesBuiltIn, fromUs, toUs }: FaultSpan): boolean {
  if (toUs !== Number.POSITIVE_INFINITY) return toUs === fromUs;
  return !hidesBuiltIn && faults.some(({ name, isOneOff }) => name === fault && isOneOff);
}
