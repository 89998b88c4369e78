/*
 * Compares the CPU time that each kind of work costs a simulated and a real member. Machines differ, so each cost is given in
 * *small reads*: as a multiple of the time for a serializable read of 256 B. measurements/costs/README.md describes the trials.
 */

import type { Role } from '../../../run/result.ts';
import { cpuPerOperation, type Work } from '../cost-trials.ts';
import { measurements, RAW_MEASUREMENTS } from '../measurements.ts';
import type { Results } from '../results.ts';
import type { Cell, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

interface MeasuredCost extends Work {
  readonly role: Role;
  readonly member: 'leader' | 'follower';
  readonly smallReads: number;
}

const TOLERANCE = 0.3;

function cellOf({ operation, to, tls, keys, valueBytes, previousValues }: Work): Cell {
  const hasManyKeys = operation === 'list' || operation === 'resume';
  const size = hasManyKeys ? `${keys} x ${valueBytes}B` : `${valueBytes}B`;
  return { work: previousValues === 'yes' ? `${operation} with previous values` : operation, to, tls, size };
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

const cpuUs = (results: Results, runs: Runs, member: string): number => results.mean(runs, member);

/** The table begins with the small read itself, which is 1 by definition. */
const [smallRead, ...others] = trials;

/** Source: measurements/costs/table.csv, medians of five trials on etcd 3.6.18. */
export const costs: Suite = {
  name: 'costs',
  summary: 'CPU time of writes, reads, lists, watch events and lease renewals by size, relative to a small read',
  runs: trials.map(({ runs }) => runs),
  figures: others.flatMap(({ runs, rows }) =>
    rows.map(
      (row): Measurement => ({
        name: `CPU time of the ${row.member}`,
        cell: cellOf(row),
        unit: 'small reads',
        measured: row.smallReads,
        simulated: (results) => cpuUs(results, runs, row.member) / cpuUs(results, smallRead!.runs, 'leader'),
        tolerance: TOLERANCE,
        role: row.role,
      }),
    ),
  ),
  notes: ['Accepted: 30 %. The tolerance, and the third of the work that is held out, were fixed before the trials.'],
};
