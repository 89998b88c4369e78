import { expect } from 'vitest';
import { verdictOf } from '../../../src/explain/verdict/verdict.ts';
import { durationText } from '../../../src/words/duration.ts';
import { countText, countWord } from '../../../src/words/number.ts';
import type { recorded } from '../../page/recorded.ts';

export type Run = ReturnType<typeof recorded>;

/** Checks every number in a verdict against the metrics and requests of its run. */
export function falseClaims(run: Run): readonly string[] {
  const { answer, reason, figure } = verdictOf(run);
  const text = `${answer} ${reason}`;
  const { metrics } = run.result;
  const { endedUs, error, kind } = run.recording.requests.columns;
  const value = (name: string): number => metrics[name]?.value ?? Number.NaN;
  const claims: [string, boolean][] = [
    ['is short enough for large type', answer.length <= 60],
    ['is made of sentences', /^[^.]+.*\.$/.test(answer) && (reason === '' || /\.$/.test(reason))],
    ['names no unknown value', !/NaN|undefined|Infinity|null/.test(text)],
    ['has a figure that the run knows', figure === undefined || metrics[figure.metric] !== undefined],
    ['says that nothing failed only if it is so', !/No request failed/.test(text) || value('errors') === 0],
  ];
  const missing = /(\w+) of (\w+) members \w+ missing/.exec(text);
  if (missing !== null) {
    const voters = run.settings.cluster.members.filter(({ spare }) => !spare).length;
    const isChanged = run.settings.faults.some(({ action }) => /learner|members/.test(action));
    claims.push(['counts only members that vote', isChanged || missing[2] === countWord(voters)]);
  }
  const up = /up after (.+)\.$/.exec(answer);
  if (up !== null) claims.push(['tells the time until everything is up', up[1] === durationText(value('total') * 1e6)]);
  const failed = /([\d,]+) of [\d,]+ requests failed/.exec(text);
  if (failed !== null) claims.push(['counts the failures', failed[1] === countText(value('errors'))]);
  const calls = /([\d,]+) of [\d,]+ API calls failed/.exec(text);
  if (calls !== null) claims.push(['counts the failed calls', calls[1] === countText(value('api_calls_failed'))]);
  const outage = /No write succeeded for ([\d.]+) (m?s)\./.exec(text);
  if (outage !== null) {
    const toldUs = Number(outage[1]) * (outage[2] === 'ms' ? 1e3 : 1e6);
    const { kinds } = run.recording.requests;
    const writes = endedUs.filter((_, row) => error[row] === -1 && ['put', 'txn'].includes(kinds[kind[row]!]!));
    const successes = [run.recording.startUs, ...writes, run.recording.endUs].sort((a, b) => a - b);
    const hasGap = successes.some((atUs, i) => i > 0 && (atUs - successes[i - 1]!) * 1.05 >= toldUs);
    claims.push(['tells of an outage that there was', hasGap && toldUs <= value('no_writes') * 1.05e6]);
  }
  for (const [, leader, at] of text.matchAll(/(\w+) was elected at ([\d.]+) s/g)) {
    const isElected = run.recording.moments.some(
      (moment) =>
        moment.kind === 'became-leader' &&
        moment.member === leader &&
        Math.abs(moment.atUs - run.recording.startUs - Number(at) * 1e6) <= 1e5,
    );
    claims.push([`names ${leader}, which was elected at ${at} s`, isElected]);
  }
  return claims.filter(([, isTrue]) => !isTrue).map(([claim]) => `${claim}: ${text}`);
}

export function expectVerdict(run: Run, [answer, reason]: readonly [answer: string | RegExp, reason: string]): void {
  const verdict = verdictOf(run);
  if (typeof answer === 'string') expect(verdict.answer).toBe(answer);
  else expect(verdict.answer).toMatch(answer);
  expect(verdict.reason).toContain(reason);
}
