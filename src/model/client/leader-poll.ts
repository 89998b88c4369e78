import type { PolicyEnv } from './policy.ts';

/** As etcdctl's --command-timeout. */
const STATUS_TIMEOUT_US = 5_000_000;

/** Declares the poll interval as an option of a load balancer. */
export const POLL_INTERVAL = {
  type: 'duration',
  above: '0s',
  default: '5s',
  help: 'time between status polls',
} as const;

export interface LeaderView {
  /** Endpoint of the leader according to the latest responses; undefined before the first one. */
  leader: string | undefined;
}

/**
 * Asks every endpoint for its status at regular intervals, and returns a view that always names the latest known leader.
 *
 * Between polls the view can be out of date. An endpoint that fails to answer changes nothing. If two answers name different
 * leaders, the higher term wins: a deposed leader may not know yet.
 */
export function pollLeader(env: PolicyEnv, intervalUs: number, changed = () => {}): LeaderView {
  const view: LeaderView = { leader: undefined };
  let term = 0;
  const poll = (): void => {
    for (const endpoint of env.endpoints) {
      env.askStatus(endpoint, STATUS_TIMEOUT_US, (outcome) => {
        if (outcome.kind !== 'status' || outcome.leader === undefined || outcome.header.raftTerm < term) return;
        term = outcome.header.raftTerm;
        if (outcome.leader === view.leader) return;
        view.leader = outcome.leader;
        changed();
      });
    }
    env.after(intervalUs, poll);
  };
  poll();
  return view;
}
