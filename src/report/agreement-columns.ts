import type { ReproduceRow } from '../run/result.ts';

type Row = Omit<ReproduceRow, 'status'> & { readonly status: string };

/** The CSV columns in which `reproduce` and `verify` put a simulated value beside a measured one. */
export const AGREEMENT_COLUMNS: Readonly<Record<string, (row: Row) => string | number>> = {
  unit: ({ unit }) => unit,
  measured: ({ measured }) => measured,
  simulated: ({ simulated }) => simulated,
  ci_low: ({ ciLow }) => ciLow,
  ci_high: ({ ciHigh }) => ciHigh,
  error: ({ error }) => error,
  tolerance: ({ tolerance }) => tolerance,
  status: ({ status }) => status,
};
