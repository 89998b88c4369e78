/* The label of a member in the cluster's drawing, from its state at one moment. Its `conditions` are its active faults. */
import type { FaultEffect } from '../../model/faults/index.ts';
import { durationText } from '../../words/duration.ts';
import type { MemberScene } from './scene.ts';

export interface MemberWords {
  /** `leader`, or what has stopped it: `killed`. */
  readonly role: string;
  readonly isStopped: boolean;
  /** `term 3`, or since when it has been stopped. */
  readonly detail: string;
  /** What is wrong with a member that still runs: `cut off`; usually nothing. */
  readonly trouble: string;
  /** What it is busy with; often nothing. */
  readonly busy: string;
}

const ROLE_WORDS: Readonly<Record<MemberScene['role'], string>> = {
  down: 'stopped',
  follower: 'follower',
  'pre-candidate': 'asks for votes',
  candidate: 'asks for votes',
  leader: 'leader',
  learner: 'learner',
};

/** From this share of its cores on, a member counts as busy. */
const BUSY_CPU_RATIO = 0.5;

interface LabelOptions {
  readonly atUs: number;
  /** Writes to the disk that take less time than this are too quick to be seen. */
  readonly shortestUs: number;
  readonly cores: number;
  readonly hidesTerm?: boolean | undefined;
}

/** Describes a member in a few words. */
export function memberWords(
  { role, term, conditions, downSinceUs, writeUs, cpu }: MemberScene,
  { atUs, shortestUs, cores, hidesTerm = false }: LabelOptions,
): MemberWords {
  const worst = conditions.find(({ effect }) => STOPPING_EFFECTS.includes(effect)) ?? conditions[0];
  const stoppedUs = downSinceUs ?? (worst?.effect === 'frozen' ? worst.fromUs : undefined);
  if (stoppedUs !== undefined) {
    const detail = atUs === stoppedUs ? 'just now' : `${durationText(atUs - stoppedUs)} ago`;
    return { role: worst?.text ?? ROLE_WORDS.down, isStopped: true, detail, trouble: '', busy: '' };
  }
  const busy = [
    ...(writeUs > 0 && writeUs >= shortestUs ? ['writes to disk'] : []),
    ...(cpu >= BUSY_CPU_RATIO * cores ? [`CPU ${Math.min(100, Math.round((100 * cpu) / cores))} %`] : []),
  ].join(', ');
  return {
    role: ROLE_WORDS[role],
    isStopped: false,
    detail: hidesTerm ? '' : `term ${term}`,
    trouble: worst?.text ?? '',
    busy,
  };
}

/** The fault effects that stop a member completely. */
const STOPPING_EFFECTS: readonly FaultEffect[] = ['down', 'powered-off', 'frozen'];

/** What the small squares beside a member mean. Each is one of the newest changes that clients asked for. */
export const LOG_WORDS = {
  committed: 'This member has the entry, and knows that it is committed.',
  waiting: 'This member has the entry, but does not know yet that it is committed.',
  missing: 'This member does not have the entry yet.',
} as const;
