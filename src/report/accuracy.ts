/*
 * Summarises how well the simulator agrees with real clusters, and formats the summary.
 *
 * A *row* compares one simulated value with a reference. A *suite* is a set of related rows, and a row's *cell* has the settings
 * under which it was measured. The relative error is |simulated / measured - 1|.
 */
import type { ReproduceRow, Role } from '../run/result.ts';
import { quantile } from '../run/statistics/statistics.ts';
import { shortNames } from './cells.ts';

/** The role of a row says how strong its evidence is; the strongest comes first. */
export const ROLES: Readonly<Record<Role, string>> = {
  validation: 'The measurement was held out: nothing was adjusted after seeing it.',
  calibration:
    'The measurement, or another of its suite, set a parameter or may have shaped the model or the scenario.',
  analytic: 'The reference is a formula or another simulator, not a measurement.',
};

/** How far some rows are from their measurements. Errors are shares of the measured value. */
export interface Agreement {
  readonly role: Role;
  readonly rows: number;
  /** The number of rows within their tolerance, not counting those in `zero`. */
  readonly ok: number;
  /** Rows in which both the measured and the simulated value are 0. */
  readonly zero: number;
  /** Undefined if all measured values are 0, which leaves no relative error. */
  readonly errors: Errors | undefined;
}

export interface Errors {
  readonly median: number;
  readonly p90: number;
  readonly worst: number;
}

/** The agreement of each role that has rows, validation first. */
export function agreementByRole(rows: readonly ReproduceRow[]): readonly Agreement[] {
  return (Object.keys(ROLES) as Role[])
    .map((role) =>
      agreementOf(
        role,
        rows.filter((row) => row.role === role),
      ),
    )
    .filter((each) => each.rows > 0);
}

function agreementOf(role: Role, rows: readonly ReproduceRow[]): Agreement {
  const ok = rows.filter(({ status }) => status === 'ok');
  const zero = ok.filter(({ measured, simulated }) => measured === 0 && simulated === 0).length;
  const counts = { role, rows: rows.length, ok: ok.length - zero, zero };
  const relative = rows.filter(({ measured }) => measured !== 0);
  if (relative.length === 0) return { ...counts, errors: undefined };
  const errors = Float64Array.from(relative, ({ measured, simulated }) => Math.abs(simulated / measured - 1)).sort();
  return {
    ...counts,
    errors: {
      median: quantile(errors, 0.5),
      p90: quantile(errors, 0.9),
      worst: errors.at(-1)!,
    },
  };
}

/** Whether a row's error and tolerance are differences in its unit, rather than shares of the measured value. */
export function isDifference({ measured, absolute }: ReproduceRow): boolean {
  return measured === 0 || absolute;
}

/** `0.3 %`, `42 %`. */
export function percentText(share: number): string {
  return `${(share * 100).toFixed(share < 0.0995 ? 1 : 0)} %`;
}

/** `24 validation rows: median error 0.5 %, p90 6.1 %, worst 31 %.` */
export function agreementText({ role, rows, errors }: Agreement): string {
  const which = `${rows} ${role} ${rows === 1 ? 'row' : 'rows'}`;
  if (errors === undefined) return `${which} without a relative error.`;
  const [median, p90, worst] = [errors.median, errors.p90, errors.worst].map(percentText);
  return `${which}: median error ${median}, p90 ${p90}, worst ${worst}.`;
}

export const AGREEMENT_HEAD = ['role', 'rows', 'median error', 'p90', 'worst', 'ok', 'both 0', 'off'] as const;

/** The cells under `AGREEMENT_HEAD`. */
export function agreementCells({ role, rows, ok, zero, errors }: Agreement): readonly string[] {
  const shares = errors === undefined ? ['-', '-', '-'] : [errors.median, errors.p90, errors.worst].map(percentText);
  return [role, String(rows), ...shares, ...[ok, zero, rows - ok - zero].map(String)];
}

/** What tells a row from the others of its suite: `latency, put, leader, clients 256`. */
export function rowText({ name, cell }: ReproduceRow): string {
  const axes = shortNames(Object.keys(cell));
  const values = Object.values(cell).map((value, i) =>
    /^[\d.]+[a-z/]*$/i.test(value) ? `${axes[i]} ${value}` : withoutYaml(value),
  );
  return [name, ...values].join(', ');
}

/** `{name: fixed, to: leader}` is `fixed to leader`. */
function withoutYaml(value: string): string {
  return /^[[{]/.test(value) ? value.replace(/[[\]{}:,]|\b(name|action|target): /g, '') : value;
}

/** `1230/s`, `31.5 ms`, `0.916`. */
export function valueText(value: number, unit: string): string {
  const suffix = unit === 'ratio' || unit === 'count' ? '' : unit === '1/s' ? '/s' : ` ${unit}`;
  return `${Number(value.toPrecision(3))}${suffix}`;
}
