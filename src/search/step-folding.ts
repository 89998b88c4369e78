/*
 * Shortens the printed steps of a counterexample, in which a few steps may repeat many times. The stored schedule keeps all of them.
 *
 * Example: "m1 proposes a write" at each of 8 to 60 ms becomes that step at 8 ms, and "9 ms to 60 ms the previous step, 52 more times".
 */

export interface StepText {
  readonly when: string;
  readonly what: string;
}

/** The longest sequence of steps whose repetitions are folded. */
const MAX_PERIOD = 6;
const MIN_REPETITIONS = 2;

export function foldSteps(steps: readonly StepText[]): StepText[] {
  // Each repetition of an exchange receives messages that were sent at other times.
  const texts = steps.map(({ what }) => what.replace(/ \(sent at \d+ ms\)/, ''));
  const folded: StepText[] = [];
  for (let start = 0; start < steps.length;) {
    const { period, repetitions } = longestRepetition(texts, start);
    const end = start + period * (repetitions + 1);
    folded.push(...steps.slice(start, start + period));
    if (repetitions > 0) {
      folded.push({
        when: [...new Set([steps[start + period]!.when, steps[end - 1]!.when])].join(' to '),
        what: `the previous ${period === 1 ? 'step' : `${period} steps`}, ${repetitions} more times`,
      });
    }
    start = end;
  }
  return folded;
}

/** The sequence at `start` whose repetitions cover the most steps. */
function longestRepetition(texts: readonly string[], start: number): { period: number; repetitions: number } {
  let best = { period: 1, repetitions: 0 };
  for (let period = 1; period <= MAX_PERIOD; period++) {
    let end = start + period;
    while (end < texts.length && texts[end] === texts[end - period]) end++;
    const repetitions = Math.floor((end - start) / period) - 1;
    if (repetitions >= MIN_REPETITIONS && period * repetitions > best.period * best.repetitions)
      best = { period, repetitions };
  }
  return best;
}

/** Applies `foldSteps` to lines that begin with their time, such as `8 ms m1 proposes a write`. */
export function foldStepLines(lines: readonly string[]): string[] {
  const steps = lines.map((line) => {
    const when = /^\S*(?: ms)?/.exec(line)![0];
    return { when, what: line.slice(when.length + 1) };
  });
  return foldSteps(steps).map(({ when, what }) => `${when} ${what}`);
}
