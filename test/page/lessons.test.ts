// @module-tag long
import { describe, expect, test } from 'vitest';
import { applyEdits } from '../../src/explain/sentence/edit.ts';
import type { JudgedRun } from '../../src/explain/verdict/verdict.ts';
import { LESSONS, matchesSearch } from '../../src/page/lessons/index.ts';
import { type Lesson, stepsOf } from '../../src/page/lessons/lesson.ts';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { missingWrites, staleRead, staleReadLesson } from '../../src/page/lessons/stale-read.ts';
import { type ReplayedSchedule, type RunReply, replay, simulate } from '../../src/page/simulate.ts';
import { electionsOf } from '../../src/page/stage/elections.ts';
import { valueAt } from '../../src/run/recording/lookup.ts';

function judged(answer: RunReply): JudgedRun {
  if (answer.kind !== 'ran')
    throw new Error(answer.errors.map(({ path, message }) => `${path}: ${message}`).join('\n'));
  return { ...answer, recording: answer.recording! };
}

function run(text: string): JudgedRun {
  return judged(simulate({ text, replication: 0, version: 'test', record: true }));
}

function repeat(counterexample: ReplayedSchedule): JudgedRun {
  return judged(replay({ counterexample, version: 'test' }));
}

/** Each lesson's original run, and the run after the change that the reader is invited to try. */
const RUNS = new Map(
  LESSONS.map((lesson: Lesson) => {
    if ('schedule' in lesson) return [lesson.name, [repeat(lesson.schedule), repeat(lesson.attempt.schedule)]] as const;
    const original = run(lesson.scenario);
    return [lesson.name, [original, run(applyEdits(lesson.scenario, lesson.attempt.edits(original)))]] as const;
  }),
);
const told = (name: string): JudgedRun => RUNS.get(name)![0];
const tried = (name: string): JudgedRun => RUNS.get(name)![1];

/** The text of each step of a lesson. */
function textsOf(lesson: Lesson): readonly string[] {
  return stepsOf(lesson).map((step) => {
    if (step.kind === 'question') return step.guess.question;
    return step.kind === 'stop' ? step.stop.text(told(lesson.name)) : lesson.attempt.outcome(tried(lesson.name));
  });
}

/** The answers that the runs give to each lesson's questions. The texts that follow the questions rely on these answers. */
const ANSWERS: Readonly<Record<string, readonly string[]>> = {
  election: [expect.stringMatching(/m[23]/), 'The new leader'],
  'split-vote': ['No', 'No'],
  majority: ['Yes', 'No'],
  'three-delays': ['300 ms', '500 ms', '300 ms'],
  'slow-network': ['No', 'Yes'],
  'slow-disk': ['No', 'Yes'],
  'split-brain': ['Only the new leader', 'During the partition'],
  partition: ['No', 'Yes'],
  'stale-read': ['Yes', 'No'],
  'lost-write': ['No', 'At once'],
  witness: ['Yes', 'No'],
  'in-turn': ['About 50 s'],
  bug: ['Two', 'One'],
};

describe.each(LESSONS)('the lesson $name', (lesson) => {
  const { stops, attempt } = lesson;
  const original = told(lesson.name);

  test('pauses at times that are in order and within the run', () => {
    const { startUs, endUs } = original.recording;
    const times = stops.map(({ atUs }) => atUs(original) ?? Number.NaN);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    for (const atUs of times) expect(startUs <= atUs && atUs <= endUs).toBe(true);
  });

  test('has a valid text of at most 160 characters for each step', () => {
    for (const text of textsOf(lesson)) {
      expect(text).not.toMatch(/undefined|NaN|nobody leads|\b0 ms/);
      expect(text.length, text).toBeLessThanOrEqual(160);
    }
  });

  test('derives the expected answers to its questions from the run', () => {
    const answers = stepsOf(lesson).flatMap((step) => {
      if (step.kind !== 'question') return [];
      const { options, answer } = step.guess;
      return [options[answer(step.guess === attempt.guess ? tried(lesson.name) : original)]];
    });
    expect(answers).toEqual(ANSWERS[lesson.name]);
  });

  test('detects that the reader has made the suggested change', () => {
    expect(attempt.isDone(original)).toBe(false);
    const changed = tried(lesson.name);
    expect(attempt.isDone(changed)).toBe(true);
    const { startUs, endUs } = changed.recording;
    const atUs = attempt.atUs(changed) ?? Number.NaN;
    expect(startUs <= atUs && atUs <= endUs).toBe(true);
  });
});

test('the lessons introduce each term only once', () => {
  const words = LESSONS.flatMap(textsOf).flatMap((text) => text.match(/\*[^*]+\*/g) ?? []);
  expect(words).toEqual(expect.arrayContaining(['*apiserver*', '*log*', '*quorum*', '*control plane*']));
  expect(words).toEqual([...new Set(words)]);
});

test.each([
  ['partition', ['split-brain', 'partition']],
  ['Split-Brain', ['split-brain']],
  ['quorum', ['majority']],
  ['stale reads', ['stale-read']],
  ['pre-vote', ['partition']],
  ['paxos', []],
])('searching the lessons for "%s" finds %j', (search, names) => {
  expect(LESSONS.filter((lesson) => matchesSearch(search, lesson)).map(({ name }) => name)).toEqual(names);
});

describe('the claims in the lessons', () => {
  test('the split vote takes more than two campaigns to elect a leader', () => {
    const [first] = electionsOf(told('split-vote').recording);
    expect(first!.campaigns).toBeGreaterThan(2);
  });

  test('the partitioned member has caught up where the lesson on stale reads says so', () => {
    const stale = told('stale-read');
    const atUs = staleReadLesson.stops.at(-1)!.atUs(stale)!;
    const [leader, , cutOff] = stale.recording.states.map(({ stored, applied }) => [
      valueAt(stored, atUs),
      valueAt(applied, atUs),
    ]);
    expect(cutOff).toEqual(leader);
  });

  test('the stale read misses acknowledged writes', () => {
    const stale = told('stale-read');
    expect(missingWrites(stale, staleRead(stale)!)).toBeGreaterThanOrEqual(3);
  });

  test('in the split brain, the old leader still leads when the new one is elected', () => {
    const { moments, startUs } = told('split-brain').recording;
    const changes = moments.filter(
      ({ kind, atUs }) => atUs > startUs && (kind === 'became-leader' || kind === 'stepped-down'),
    );
    expect(changes.map(({ kind }) => kind)).toEqual(['became-leader', 'stepped-down']);
  });

  test('the partitioned member campaigns repeatedly before the partition heals', () => {
    const { moments, startUs } = told('partition').recording;
    const healed = moments.findIndex(({ kind }) => kind === 'fault-ended');
    expect(
      moments.slice(0, healed).filter(({ kind, atUs }) => kind === 'campaigned' && atUs > startUs).length,
    ).toBeGreaterThan(1);
  });

  test('a term has two leaders only if a vote is forgotten', () => {
    const termsWon = ({ recording }: JudgedRun) =>
      recording.moments.flatMap((moment) => (moment.kind === 'became-leader' ? [moment.term] : []));
    expect(termsWon(told('bug'))).toEqual([2, 2]);
    expect(termsWon(tried('bug'))).toEqual([2]);
  });
});

test.each(QUESTIONS)('the question "$text" has a scenario that runs', ({ scenario, pinned }) => {
  for (const text of [scenario, pinned ?? scenario])
    expect(run(text).recording.requests.columns.issuedUs.length).toBeGreaterThan(100);
});
