import { election } from './election.js';
import { forgottenVote } from './forgotten-vote.js';
import { inTurn } from './in-turn.js';
import type { Lesson } from './lesson.js';
import { lostWrite } from './lost-write.js';
import { majority } from './majority.js';
import { partition } from './partition.js';
import { slowDisk } from './slow-disk.js';
import { slowNetwork } from './slow-network.js';
import { splitBrain } from './split-brain.js';
import { splitVote } from './split-vote.js';
import { staleReadLesson } from './stale-read.js';
import { threeDelays } from './three-delays.js';
import { witness } from './witness.js';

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
