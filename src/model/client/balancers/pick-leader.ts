import { type LeaderView, POLL_INTERVAL, pollLeader } from '../leader-poll.ts';
import { balancer, type PolicyEnv } from '../policy.ts';
import { picksByName } from './pick-results.ts';
import { rotation } from './round-robin.ts';

/** etcdctl's default command timeout. */
const COMMAND_TIMEOUT_US = 5_000_000;

/**
 * The balancer proposed in §6.3 of the thesis that etcdsim reproduces (docs/studies/thesis.md): every call goes to the leader
 * if its connection is ready, and otherwise to the member that round robin chooses.
 *
 * A poll asks every endpoint every 5 s who leads, once for all channels of a program. Between polls the view can be out of date.
 *
 * The option `literal` imitates the thesis's own code: every picker starts a poll that never stops, even when the picker is
 * replaced, and the whole program ends when one endpoint gives no response.
 */
export const pickLeader = balancer({
  name: 'pick-leader',
  summary: "all calls to the leader, found by a status poll every 5 s; round robin while there is none (the thesis's)",
  phrase: 'by [pick leader]',
  explanation: 'all requests go to the leader, which the client polls for every 5 s',
  options: {
    'poll-interval': POLL_INTERVAL,
    literal: {
      type: 'flag',
      default: false,
      help: "whether to behave like the thesis's own code: each picker starts a poll that never stops, and a failed poll panics",
    },
  },
  shared: (env) => (env.options.literal ? undefined : pollLeader(env, env.options.pollIntervalUs)),
  newPicker(ready, env, shared) {
    const view = shared ?? pollLiterally(env, env.options.pollIntervalUs);
    const rotate = rotation(ready, env);
    const pickNamed = picksByName(ready);
    return {
      pick() {
        // The rotation advances even when the leader is picked, as in the thesis's code.
        const fallback = rotate();
        return pickNamed(view.leader) ?? fallback;
      },
    };
  },
});

/**
 * Polls for the leader as the option `literal` describes. Source: the thesis, listing 6.2.
 *
 * Model: with the `literal` option, `pick-leader` polls for the leader over connections that stay open. The code in the thesis that
 * proposed it uses `etcdctl`, which opens a new connection for each poll. That costs more CPU time and two more round trips.
 */
function pollLiterally(env: PolicyEnv, intervalUs: number): LeaderView {
  const view: LeaderView = { leader: undefined };
  const poll = (): void => {
    for (const endpoint of env.endpoints) {
      let answered = false;
      env.askStatus(endpoint, COMMAND_TIMEOUT_US, (outcome) => {
        answered = true;
        if (outcome.kind !== 'status') {
          env.panic(`endpoint status of ${endpoint}: ${outcome.kind === 'error' ? outcome.text : outcome.kind}`);
        }
        // Any member that claims to lead is believed; if there are two, the last response counts.
        else if (outcome.leader === endpoint) view.leader = endpoint;
      });
      env.after(COMMAND_TIMEOUT_US, () => {
        if (!answered) env.panic(`endpoint status of ${endpoint}: no answer`);
      });
    }
    env.after(intervalUs, poll);
  };
  poll();
  return view;
}
