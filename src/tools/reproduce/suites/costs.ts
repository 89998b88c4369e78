/* Compares the CPU time that each kind of work costs a simulated and a real member. measurements/costs/README.md describes the trials. */

import { cpuPerOperation, type Work } from '../cost-trials.ts';
import { measurements, RAW_MEASUREMENTS } from '../measurements.ts';
import type { Cell, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

interface MeasuredCost extends Work {
  readonly member: 'leader' | 'follower';
  readonly cpuUs: number;
}

const TOLERANCE = 0.3;

function cellOf({ operation, to, tls, keys, valueBytes, previousValues, callers, connections }: Work): Cell {
  const hasManyKeys = operation === 'list' || operation === 'resume';
  const size = hasManyKeys ? `${keys} x ${valueBytes}B` : `${valueBytes}B`;
  const work = previousValues === 'yes' ? `${operation} with previous values` : operation;
  return { work, to, tls, size, 'callers/connections': `${callers}/${connections}` };
}

const table = measurements<MeasuredCost>('costs/table', RAW_MEASUREMENTS);
const trials = [...Map.groupBy(table, (row) => JSON.stringify(cellOf(row))).values()].map((rows) => {
  const work = rows[0]!;
  const runs: Runs = {
    scenario: 'reproduce/costs',
    set: { 'cluster.tls': work.tls === 'on' ? '{ clients: "1.3" }' : 'off' },
    replications: 1,
    simulate: (scenario) => [cpuPerOperation(scenario, work)],
  };
  return { runs, rows };
});

/** Source: measurements/costs/table.csv, medians of five trials on etcd 3.6.18. */
export const costs: Suite = {
  name: 'costs',
  summary: 'CPU time of writes, reads, lists, watch events and lease renewals by size and connections',
  runs: trials.map(({ runs }) => runs),
  figures: trials.flatMap(({ runs, rows }) =>
    rows.map(
      (row): Measurement => ({
        name: `CPU time of the ${row.member}`,
        cell: cellOf(row),
        unit: 'us',
        measured: row.cpuUs,
        simulated: (results) => results.mean(runs, row.member),
        tolerance: TOLERANCE,
        role: 'calibration',
      }),
    ),
  ),
  notes: ['Accepted: 30 %. The tolerance was fixed before the trials.'],
};
