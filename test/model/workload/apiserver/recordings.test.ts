import { describe, expect, it } from 'vitest';
import type { ChainSteps, ProgramSteps, RecordedStep } from '../../../../src/model/workload/apiserver/recording.ts';
import { KUBERNETES_RELEASES, type Release } from '../../../../src/model/workload/apiserver/release.ts';
import { BURSTS, CPU, TIMER_RANGES, TIMERS_US } from '../../../../src/model/workload/apiserver/timing.ts';

/* Validates the recordings, because the compiler cannot check their steps. */

const KEYS = {
  get: 0,
  list: 0,
  sync: 0,
  watch: 1,
  create: 1,
  keep: 1,
  update: 1,
  write: 1,
  ensure: 1,
  reconcile: 1,
  elect: 1,
  lease: 2,
  event: 1,
};
const NAMES = {
  work: Object.keys(CPU),
  serve: Object.keys(CPU),
  burst: Object.keys(BURSTS),
  sleep: [...Object.keys(TIMERS_US), ...Object.keys(TIMER_RANGES)],
};

/** Returns the invalid steps of a chain. */
function mistakes(program: ProgramSteps, { thinks, creates, steps }: ChainSteps): string[] {
  const chains = Object.keys(program.chains);
  const known: Readonly<Record<string, readonly string[]>> = {
    ...NAMES,
    start: chains,
    run: chains,
    react: Object.keys(program.reactions ?? {}),
    follow: Object.keys(program.followers ?? {}),
  };
  const check = (step: RecordedStep): string[] => {
    if (typeof step !== 'string') {
      const wrong = step.thinks === undefined || step.thinks === 'call' || step.thinks in CPU ? [] : [step.thinks];
      return [...wrong, ...step.steps.flatMap(check)];
    }
    const [verb = '', what = '', ...rest] = step.split(' ');
    if (verb in known) return known[verb]!.includes(what) ? [] : [step];
    if (['think', 'join', 'health', 'readiness', 'reach', 'await'].includes(verb)) return [];
    const sizes = KEYS[verb as keyof typeof KEYS];
    const isRight =
      sizes !== undefined && what !== '' && rest.slice(0, sizes).every((size) => /^(\d+|\{\w+\})$/.test(size));
    return isRight && rest.length >= sizes ? [] : [step];
  };
  const kinds = [thinks, creates].filter((kind) => kind !== undefined && kind !== 'call' && !(kind in CPU));
  return [...(kinds as string[]), ...steps.flatMap(check)];
}

describe.each<Release>(Object.values(KUBERNETES_RELEASES))('the recording for $name', ({ recording }) => {
  it.each(Object.entries(recording.programs))('contains only valid steps for %s', (_, program) => {
    const all = [...Object.values(program.chains), ...Object.values(program.reactions ?? {})];
    expect(all.flatMap((chain) => mistakes(program, chain))).toEqual([]);
  });
});
