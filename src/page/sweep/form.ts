/*
 * What the reader of the playground chooses for a sweep. It is plain data, so that a link can hold it (share/link.ts).
 * plan.ts checks it against the scenario, and turns it into runs and a command.
 */

export interface SweepForm {
  /** The setting that is varied, such as `cluster.members`. */
  readonly path: string;
  /** The ends of its range, as typed: `15ms`. */
  readonly from: string;
  readonly to: string;
  readonly points: number;
  readonly replications: number;
  readonly balancer: string;
  /** The balancer that it is compared with; empty: none. */
  readonly otherBalancer: string;
  /** One of the two balancers, or a value of the setting; empty: the first of these. */
  readonly baseline: string;
  /** Empty: the one that the scenario's question is about. */
  readonly metric: string;
  /** Whether the chart shows ratios to the baseline instead of values. */
  readonly showsRatios: boolean;
}

/** Every field has a value of its type here, which `readForm` relies on. */
export const BLANK_FORM: SweepForm = {
  path: '',
  from: '',
  to: '',
  points: 5,
  replications: 3,
  balancer: 'round-robin',
  otherBalancer: 'pick-leader',
  baseline: '',
  metric: '',
  showsRatios: false,
};

/** The maximum length of a field. */
export const MAX_FIELD = 200;

/**
 * Reads a form that came from outside. Fields that this version does not know are left out.
 *
 * @returns undefined if a field is missing, too long, or of another type
 */
export function readForm(stored: unknown): SweepForm | undefined {
  const form: Record<string, unknown> = {};
  for (const [field, example] of Object.entries(BLANK_FORM)) {
    const value: unknown = Object(stored)[field];
    if (typeof value !== typeof example || String(value).length > MAX_FIELD) return undefined;
    form[field] = value;
  }
  return form as unknown as SweepForm;
}
