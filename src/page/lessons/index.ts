import { election } from './election.ts';
import { forgottenVote } from './forgotten-vote.ts';
import { inTurn } from './in-turn.ts';
import type { Lesson } from './lesson.ts';
import { lostWrite } from './lost-write.ts';
import { majority } from './majority.ts';
import { partition } from './partition.ts';
import { slowDisk } from './slow-disk.ts';
import { slowNetwork } from './slow-network.ts';
import { splitBrain } from './split-brain.ts';
import { splitVote } from './split-vote.ts';
import { staleReadLesson } from './stale-read.ts';
import { threeDelays } from './three-delays.ts';
import { witness } from './witness.ts';

export interface Chapter {
  readonly title: string;
  readonly lessons: readonly Lesson[];
}

/** In the order in which they are best read: each lesson uses only words that an earlier one has explained. */
export const CHAPTERS: readonly Chapter[] = [
  { title: 'How Raft works', lessons: [election, splitVote, majority, threeDelays] },
  { title: 'When things break', lessons: [slowNetwork, slowDisk, splitBrain, partition, staleReadLesson, lostWrite] },
  { title: 'In practice', lessons: [witness, inTurn, forgottenVote] },
];

export const LESSONS: readonly Lesson[] = CHAPTERS.flatMap(({ lessons }) => lessons);

/** Whether each word of a search begins a word of the title, the summary or the topics. Case and hyphens do not count. */
export function matchesSearch(
  search: string,
  { title, summary, topics }: Pick<Lesson, 'title' | 'summary' | 'topics'>,
): boolean {
  const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[a-z\d]+/g) ?? [];
  const own = wordsOf([title, summary, ...topics].join(' '));

  // Drop a plural "s", so that "votes" finds "vote".
  const wanted = wordsOf(search).map((word) => word.replace(/(?<=...)s$/, ''));
  const has = (word: string): boolean => own.some((each) => each.startsWith(word));
  return wanted.every(has) || has(wanted.join(''));
}
