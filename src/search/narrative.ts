/*
 * A *narrative* collects what is needed to explain one run of `etcdsim check`. Only the replay of a counterexample has one, so a search
 * spends no time on it.
 *
 * A *diagnosis* is a sentence that points at the member behind a violation. *Healing* is the last phase of a run, in which the faults end
 * and the checker itself sends requests and disturbs the cluster.
 */

import { count, object, type Shaped, text } from '../engine/shape.ts';
import { BY_HEALING, type DiagramEvent } from './diagram-rows.ts';

/** When and how a step of the schedule was taken. All times count from the start of the run. */
export const stepTimeShape = object({
  /** The position in the schedule's steps, from 0. In a run of Raft alone, healing counts as one more step. */
  step: count,
  atUs: count,
  /** The member that the step's target selected. */
  'member?': text,
  /** When healing ended the step's fault. */
  'healedUs?': count,
  /** In a run of Raft alone: when the message that the step delivered was sent. */
  'sentUs?': count,
});
export type StepTime = Shaped<typeof stepTimeShape>;

export interface MemberDiagnosis {
  readonly atUs: number;
  /** The member or client on whose lifeline a diagram shows the label. */
  readonly member: string;
  /** What happens there at `atUs`, in a few words: `receives the stale read from m1`. */
  readonly label: string;
  /** The whole sentence, with the member and the time. */
  readonly text: string;
}

export class Narrative {
  readonly events: DiagramEvent[] = [];
  /** In the order in which the steps were taken. */
  readonly stepTimes: StepTime[] = [];
  readonly diagnoses: MemberDiagnosis[] = [];

  /** Healing has ended the fault of the step at this position in the schedule. */
  faultHealed({ step, healedUs }: { readonly step: number; readonly healedUs: number }): void {
    const i = this.stepTimes.findIndex((time) => time.step === step);
    this.stepTimes[i] = { ...this.stepTimes[i]!, healedUs };
  }

  /** The checker does something to the cluster during healing. */
  healingActs(atUs: number, action: string): void {
    this.events.push({ kind: 'note', atUs, member: '', text: `${action} ${BY_HEALING}`, isKey: true });
  }

  diagnose(diagnosis: MemberDiagnosis): void {
    const { atUs, member, label } = diagnosis;
    this.diagnoses.push(diagnosis);
    this.events.push({ kind: 'note', atUs, member, text: label, isFault: true });
  }
}

/** A time since the start of the run, such as `1203.4 ms`. */
export function runTimeText(atUs: number): string {
  return `${Number((atUs / 1000).toFixed(1))} ms`;
}
