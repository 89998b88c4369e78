/*
 * The faults that a user can inject by clicking a member (*interventions*), and the edits that add them to the scenario's
 * YAML or remove them from it.
 */
import { parseDocument } from 'yaml';
import type { Edit } from '../../explain/sentence/edit.ts';
import { wordsOfFault } from '../../explain/words/fault-words.ts';
import type { FaultConfig } from '../../model/faults/index.ts';
import { faultSpans } from '../../run/recording/fault-spans.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { exactDuration } from '../../words/duration.ts';

/** Something that a person can do to a member while the cluster runs. */
export interface Intervention {
  readonly text: string;
  /** Name of the fault. */
  readonly action: string;
  readonly options: Readonly<Record<string, string>>;
  /** Whether the fault has a duration. */
  readonly lasts: boolean;
  /** Whether the fault makes the member unavailable, which may cost the quorum. */
  readonly silences: boolean;
}

/** To offer another fault, add it here. */
export const INTERVENTIONS: readonly Intervention[] = [
  { text: 'Kill it', action: 'crash', options: {}, lasts: true, silences: true },
  { text: 'Pause it', action: 'pause', options: {}, lasts: true, silences: true },
  { text: 'Partition it from everyone', action: 'partition', options: { from: 'all' }, lasts: true, silences: true },
  { text: 'Slow its disk by 500 ms', action: 'slow-disk', options: { extra: '500ms' }, lasts: true, silences: false },
  {
    text: 'Set its one-way delay to 200 ms',
    action: 'egress-delay',
    options: { delay: '200ms' },
    lasts: true,
    silences: false,
  },
  { text: 'Make it the leader', action: 'move-leader', options: {}, lasts: false, silences: false },
];

interface Injection {
  readonly member: string;
  /** From the start of the workload, µs. */
  readonly atUs: number;
  /** 0: until the end of the run. */
  readonly forUs: number;
}

/**
 * Rounds a fault's time up to 10 ms, such as 2.8995 s to 2.9 s. Rounding down would change what was already played.
 *
 * @param endUs the length of the run; a time that would be rounded to or past it is only rounded to whole µs
 */
export function readableTimeUs(sinceStartUs: number, endUs: number): number {
  const roundUs = Math.ceil(sinceStartUs / 10_000) * 10_000;
  return roundUs < endUs ? roundUs : Math.ceil(sinceStartUs);
}

/** Adds a fault to a scenario. What happens before it stays the same. */
export function addFault(
  text: string,
  { action, options, lasts, silences }: Intervention,
  { member, atUs, forUs }: Injection,
): readonly Edit[] {
  const duration = lasts && forUs > 0 ? { for: exactDuration(forUs) } : {};
  const fault = { at: exactDuration(atUs), action, target: member, ...duration, ...options };
  const faults = parseDocument(text).toJS()?.faults;
  const count = Array.isArray(faults) ? faults.length : 0;
  const edits: Edit[] = [{ path: count === 0 ? 'faults' : `faults[${count}]`, value: count === 0 ? [fault] : fault }];
  // Without this setting, validation rejects a scenario that loses its quorum for good.
  if (silences && forUs === 0) edits.push({ path: 'allow-quorum-loss', value: true });
  return edits;
}

/** A fault of the scenario that was injected into a member. */
export interface InjectedFault {
  /** Index in the scenario's list of faults. */
  readonly number: number;
  /** A short label, such as `killed`. */
  readonly text: string;
  readonly atUs: number;
}

/** The faults that are injected into a member during a run, in the order of the scenario. Each can be removed. */
export function faultsOn(
  member: string,
  faults: readonly FaultConfig[],
  { moments }: Recording,
): readonly InjectedFault[] {
  return faults.flatMap((_, number) => {
    const injection = faultSpans(moments).find((span) => span.index === number && span.member === member);
    return injection === undefined ? [] : [{ number, text: wordsOfFault(injection).mark, atUs: injection.fromUs }];
  });
}

export function removeFault({ number }: InjectedFault): readonly Edit[] {
  return [{ path: `faults[${number}]` }];
}
