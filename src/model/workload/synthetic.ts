/*
 * What the *synthetic* workloads share: `sequential`, `open-loop`, `closed-loop` and `mixed`. They stand for clients that have been
 * running for long, so the run's time begins only when their clients are connected and their balancers know the cluster.
 * With `cold-start`, the clients connect during the run instead. Requests are due from 0 s, so they wait for a connection, or time out.
 * With `dial-first`, the clients also connect during the run, but the load begins only when each of them has one connection.
 */

import type { OptionDeclarations, OptionValues } from '../../engine/index.ts';
import type { EtcdClient } from '../client/index.ts';
import { dialAll } from './load.ts';
import type { COLD_START_OPTION } from './operation-source.ts';
import type { Workload, WorkloadEnv } from './workload.ts';

/** The clients of a workload, and what it does with them. */
interface ClientLoad {
  readonly clients: readonly EtcdClient[];
  /** Opens whatever else the load needs, such as watches. */
  readonly open?: (opened: () => void) => void;
  readonly begin: () => void;
}

interface SyntheticWorkload<Declared extends OptionDeclarations> extends Omit<Workload<Declared>, 'start' | 'prepare'> {
  /** Makes the clients, without connecting them. */
  newLoad(env: WorkloadEnv, options: OptionValues<Declared>): ClientLoad;
}

/**
 * Builds a workload from `newLoad`, by adding `start` and `prepare`. `prepare` runs before the measured time, and passes to
 * `ready` the function to call at 0 s.
 */
export function syntheticWorkload<const Declared extends OptionDeclarations & typeof COLD_START_OPTION>({
  newLoad,
  ...declaration
}: SyntheticWorkload<Declared>): Workload<Declared> {
  const startOptions = (options: OptionValues<Declared>) => options as OptionValues<typeof COLD_START_OPTION>;
  const start = (env: WorkloadEnv, options: OptionValues<Declared>): void => {
    const { clients, open = atOnce, begin } = newLoad(env, options);
    if (startOptions(options).coldStart && !startOptions(options).dialFirst) {
      dialAll(clients, () => {});
      open(() => {});
      begin();
    } else dialAll(clients, () => open(begin));
  };
  return {
    ...declaration,
    start,
    prepare(env, options, ready) {
      const { coldStart, dialFirst } = startOptions(options);
      if (coldStart || dialFirst) {
        ready(() => start(env, options));
        return;
      }
      const { clients, open = atOnce, begin } = newLoad(env, options);
      const { whenClientsSetUp = atOnce } = env;
      dialAll(clients, () => whenClientsSetUp(() => open(() => ready(begin))));
    },
  };
}

function atOnce(next: () => void): void {
  next();
}
