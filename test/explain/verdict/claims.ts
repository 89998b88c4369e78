import { expect } from 'vitest';
import { verdictOf } from '../../../src/explain/verdict/verdict.js';
import { durationText } from '../../../src/words/duration.js';
import { countText, countWord } from '../../../src/words/number.js';
import type { recorded } from '../../page/recorded.js';

export type Run = ReturnType<typeof recorded>;

/** Compares everything that a verdict says in numbers with the metrics and the requests of its run. */
export function falseClaims(run: Run): readonly string[] {
  const { answer, reason, figure } = verdictOf(run);
  const text = `${answer} ${reason}`;
  const { metrics } = run.result;
  const { endedUs, issuedUs, error, kind } = run.recording.requests.columns;
  const value = (name: string): number => metrics[name]?.value ?? Number.NaN;
  const claims: [string, boolean][] = [
    ['is short enough for large type', answer.length <= 60],
    ['is made of sentences', /^[^.]+.*\.$/.test(answer) && (reason === '' || /\.$/.test(reason))],
    ['names no unknown value', !/NaN|undefined|Infinity|null/.test(text)],
    ['has a figure that the run knows', figure === undefined || metrics[figure.metric] !== undefined],
    [
      'says that nothing failed only if it is so',
      !/No request failed|(?<!other) requests? succeeded[,.]/.test(text) || value('errors') === 0,
    ],
  ];
  const missing = /(\w+) of (\w+) members \w+ missing/.exec(text);
  if (missing !== null) {
    const voters = run.settings.cluster.members.filter(({ spare }) => !spare).length;
    const isChanged = run.settings.faults.some(({ action }) => /learner|members/.test(action));
    claims.push(['counts only members that vote', isChanged || missing[2] === countWord(voters)]);
  }
  const others = /All ([\d,]+) other requests succeeded/.exec(text);
  if (others !== null && run.settings.workload.kind === 'open-loop') {
    claims.push(['counts the successes', others[1] === countText(value('operations'))]);
  }
  const up = /up after (.+)\.$/.exec(answer);
  if (up !== null) claims.push(['tells the time until everything is up', up[1] === durationText(value('total') * 1e6)]);
  const failed = /([\d,]+) of [\d,]+ requests failed/.exec(text);
  if (failed !== null) claims.push(['counts the failures', failed[1] === countText(value('errors'))]);
  const outage = /No \w+ succeeded for (.+)\.$/.exec(answer);
  if (outage !== null) {
    const successes = [run.recording.startUs, ...endedUs.filter((_, row) => error[row] === -1), run.recording.endUs];
    successes.sort((a, b) => a - b);
    const gaps = successes.slice(1).map((atUs, i) => atUs - successes[i]!);
    // The outage begins with the first request after the last success, so the gap is at least as long.
    const longest = Math.max(...gaps);
    const told = Number.parseFloat(outage[1]!) * (outage[1]!.endsWith(' ms') ? 1e3 : 1e6);
    const hasStale = run.recording.requests.kinds[kind[0]!] === 'stale read';
    claims.push(['tells of an outage that there was', hasStale || told <= longest * 1.05]);
    claims.push(['tells of it when requests were there', issuedUs.length > 0]);
  }
  const unanswered = /got no answer for (.+)\.$/.exec(answer);
  if (unanswered !== null) {
    const isTrue = issuedUs.some((us, row) => error[row]! >= 0 && durationText(endedUs[row]! - us) === unanswered[1]);
    claims.push(['tells how long a client waited in vain', isTrue]);
  }
  for (const [, leader, later] of text.matchAll(/(\w+) was elected (?:again )?(.+?) later/g)) {
    const elected = run.recording.moments.some(
      (moment) =>
        moment.kind === 'became-leader' &&
        (leader === 'it' || moment.member === leader) &&
        run.recording.moments.some(
          (strike) => strike.kind === 'fault-struck' && durationText(moment.atUs - strike.atUs) === later,
        ),
    );
    claims.push([`names ${leader}, which was elected ${later} after a fault`, elected]);
  }
  return claims.filter(([, isTrue]) => !isTrue).map(([claim]) => `${claim}: ${text}`);
}

export function expectVerdict(run: Run, [answer, reason]: readonly [answer: string | RegExp, reason: string]): void {
  const verdict = verdictOf(run);
  if (typeof answer === 'string') expect(verdict.answer).toBe(answer);
  else expect(verdict.answer).toMatch(answer);
  expect(verdict.reason).toContain(reason);
}
