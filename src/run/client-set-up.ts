/*
 * Lets a synthetic workload wait until its clients are *set up*: connected to all members that their balancers want, and past their
 * first status poll (model/client/set-up-watch.ts). The run's time begins after that.
 */

import { SET_UP_LIMIT_US } from '../model/client/set-up-watch.ts';
import type { Cluster } from './cluster.ts';

/**
 * Calls `done` when all clients are set up, or after the time limit.
 *
 * It checks once per heartbeat interval, counted from `sinceUs`. So runs that compare balancers begin at the same phase of the leader's
 * heartbeats, however long their balancers take.
 *
 * @param done gets the members to which some client has no connection
 */
export function whenClientsSetUp(
  { simulator, members, programs }: Cluster,
  sinceUs: number,
  done: (unconnected: readonly string[]) => void,
): void {
  const intervalUs = members[0]!.config.raft.heartbeatIntervalUs;
  const deadlineUs = simulator.nowUs + SET_UP_LIMIT_US;
  const names = members.filter(({ config }) => !config.spare).map(({ name }) => name);
  const check = (): void => {
    if (simulator.nowUs < deadlineUs && !programs.every(({ setUp }) => setUp.isDone(names))) {
      simulator.schedule(intervalUs, check, undefined);
      return;
    }
    done(names.filter((name) => programs.some(({ setUp }) => setUp.isConnectingTo(name))));
  };
  simulator.schedule(intervalUs - ((simulator.nowUs - sinceUs) % intervalUs), check, undefined);
}
