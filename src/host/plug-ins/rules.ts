/** The rules for plug-ins: B for balancers (docs/studies/balancers.md explains them), P for the other kinds. Ids never change. */
export const RULES = {
  B1: 'is one object with a name (kebab-case), a summary and a newPicker; optional members have the right types',
  B2: 'pick returns complete, queue, transient-failure or drop, each with its required fields',
  B3: 'a completed pick names one of the ready subconnections, and it is READY at that moment',
  B4: 'nothing throws, whatever happens to the members',
  B5: 'every call of the policy returns after a bounded number of steps, and within the memory limit',
  B6: 'no call waits in the queue for 20 s while a member is up and can be reached',
  B7: 'within 30 s after the last fault every call succeeds again',
  B8: 'the same seed gives the same picks',
  B9: "time and randomness come from the policy's env alone",
  B10: 'it does not modify its arguments, built-in objects or the process',
  B11: 'it connects, disconnects and polls only endpoints that it was given',
  B12: 'it polls the status of an endpoint at most once a second, per run and program',
  B13: 'its timers do not pile up: at most 50 are pending at any time',
  B14: 'within 30 s after the last fault every watch is open again',
  P1: 'its file loads and exports one object of one kind, under a name that is not taken',
  P2: 'it returns, and passes on, values of the right type',
  P3: 'nothing throws, except that an invariant may fail an assertion, which counts as a violation',
  P4: 'every call returns, virtual time advances, and memory does not run out',
  P5: 'time and randomness come from the simulator alone',
  P6: 'it does not modify its arguments, built-in objects or the process',
} as const;

export type RuleId = keyof typeof RULES;

/** The kinds of errors that any plug-in can make, and the rules that they break. `machine` is a use of real time or randomness. */
const BROKEN_BY = {
  shape: { balancer: 'B1', other: 'P1' },
  value: { balancer: 'B2', other: 'P2' },
  throws: { balancer: 'B4', other: 'P3' },
  endless: { balancer: 'B5', other: 'P4' },
  machine: { balancer: 'B9', other: 'P5' },
  tampers: { balancer: 'B10', other: 'P6' },
} as const satisfies Readonly<Record<string, { readonly balancer: RuleId; readonly other: RuleId }>>;

export type ErrorKind = keyof typeof BROKEN_BY;

/** The rule that a kind of error breaks. The id of a rule is returned unchanged. */
export function brokenRule(mistake: ErrorKind | RuleId, isBalancer: boolean): RuleId {
  return mistake in RULES ? (mistake as RuleId) : BROKEN_BY[mistake as ErrorKind][isBalancer ? 'balancer' : 'other'];
}

/** Adds the plug-in's line and the virtual time to the text of an error, as far as they are known. */
export function located(text: string, line: string | undefined, nowUs: number | undefined): string {
  const parts = [line ?? [], nowUs === undefined ? [] : `at ${nowUs / 1000} ms`].flat();
  return parts.length === 0 ? text : `${text} (${parts.join(', ')})`;
}

/** A plug-in cannot be used. This is bad input, so the message names the file and the broken rule. */
export class PlugInError extends Error {
  override readonly name = 'PlugInError';
  readonly file: string;
  readonly rule: RuleId;
  /** What the plug-in did, and when. */
  readonly text: string;
  /** The rule and the text, as in the message. */
  readonly problem: string;

  constructor(file: string, rule: RuleId, text: string) {
    const problem = `[${rule}] ${text}`;
    super(`${file}: ${problem}`);
    this.file = file;
    this.rule = rule;
    this.text = text;
    this.problem = problem;
  }
}
