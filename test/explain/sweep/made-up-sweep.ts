import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import type { SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { declarationOf } from '../../../src/run/measuring/metrics.ts';

export const DELAY = 'network.members.egress.delay';
export const BALANCER = 'client.balancer';
export const DISK = 'cluster.disk';

type Cell = Readonly<Record<string, string>>;

/** A sweep with synthetic results. @param figures gives a run's metrics from its axis values, in the order of the axes */
export function madeUpSweep(
  axes: Readonly<Record<string, readonly string[]>>,
  figures: (values: readonly string[], replication: number) => Readonly<Record<string, number>>,
  replications = 3,
): SweptScenario {
  const combinations = Object.entries(axes).reduce<readonly Cell[]>(
    (cells, [path, values]) => cells.flatMap((cell) => values.map((value) => ({ ...cell, [path]: value }))),
    [{}],
  );
  const cells = combinations.flatMap((cell) =>
    Array.from({ length: replications }, (_, replication): CellResult => {
      const measured = Object.entries(figures(Object.values(cell), replication));
      const metrics = measured.map(([name, value]) => [name, { value, unit: declarationOf(name)!.unit }]);
      return { index: 0, cell, replication, metrics: Object.fromEntries(metrics) };
    }),
  );
  return {
    name: 'made-up',
    set: [],
    cells,
    text: 'name: made-up\nworkload: { kind: closed-loop, operations: put, clients: 2, count: 10 }',
    axes: Object.entries(axes).map(([path, values]) => ({ path, values })),
  };
}
