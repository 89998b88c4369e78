/*
 * A balancer from the thesis that etcdsim reproduces (docs/studies/thesis.md). It relies on a *forecaster*: a separate process
 * that scrapes the leader's metrics, classifies its state, and may transfer leadership (model/forecast/). This file is the
 * client's side.
 */

import type { LeaderView } from '../leader-poll.ts';
import { balancer, type PolicyEnv } from '../policy.ts';
import { picksByName } from './pick-results.ts';
import { rotation } from './round-robin.ts';

/** The interval of pick leader's polls, and their timeout. */
const POLL_US = 5_000_000;

interface NotifiedView extends LeaderView {
  /** Whether a datagram of the forecaster has arrived. */
  hasHeard: boolean;
}

/** Options of the forecaster, which runs elsewhere and informs the clients. */
export const FORECASTER_OPTIONS = {
  model: {
    type: 'file',
    holds: 'classifier',
    default: 'thesis-xgboost',
    help: 'a built-in classifier, a .json model file, or oracle, which knows the true state',
  },
  'scrape-interval': { type: 'duration', above: '0s', default: '5s', help: 'interval between scrapes' },
  hysteresis: { type: 'whole-number', min: 1, max: 1000, default: 1, help: 'consecutive forecasts before a transfer' },
  'move-on': {
    type: 'one-of',
    words: ['delay', 'trouble'],
    default: 'delay',
    help: "what triggers a leadership transfer: delay (the thesis's states 1 and 3), or trouble (overload as well)",
  },
  move: {
    type: 'one-of',
    words: ['if-better', 'always'],
    default: 'if-better',
    help: 'if-better transfers leadership on an alarm only to a much faster member, and moves it back later; always transfers it on every alarm',
  },
  'min-gain': {
    type: 'duration',
    default: '25ms',
    help: "with move: if-better, an alarm causes a transfer only if another member's network and disk latency is this much lower than the leader's",
  },
  monitor: {
    type: 'one-of',
    words: ['own-host', 'apiserver'],
    default: 'own-host',
    help: "where the forecaster runs: on the host monitor, by default in the first client's zone; or on that client's machine, as in the thesis",
  },
  cooldown: { type: 'duration', default: '0s', help: 'minimum time between leadership transfers' },
  choose: {
    type: 'one-of',
    words: ['next', 'best', 'lowest-cost'],
    optional: 'lowest-cost, but next with move: always',
    help: 'new leader: next (by id), best (by network and disk latency) or lowest-cost (by write latency)',
  },
} as const;

/**
 * The thesis's policy with leader status forecasting (§6.4.2): calls go to the endpoint that the forecaster names.
 *
 * The forecaster watches the leader's counters. It moves leadership from a member that it considers delayed to one that would be
 * faster, and informs every client with a datagram, which a network in trouble may delay or lose. Round robin chooses while no
 * leader is known, and while its endpoint is not connected.
 */
export const pickLeaderForecast = balancer({
  name: 'pick-leader-forecast',
  summary:
    "all calls to the leader that a forecaster names; it transfers leadership away from delayed members (the thesis's)",
  phrase: 'by [pick leader with a forecast]',
  explanation: 'moves leadership away from a member whose network is predicted to degrade',
  options: FORECASTER_OPTIONS,
  shared(env) {
    const view: NotifiedView = { leader: undefined, hasHeard: false };
    env.onNotice?.((endpoint) => {
      view.hasHeard = true;
      if (env.endpoints.includes(endpoint)) view.leader = endpoint;
    });
    if (env.options.move === 'if-better') pollUntilNotified(env, view);
    return view;
  },
  isStarting: (view) => !view.hasHeard,
  newPicker(ready, env, view) {
    const rotate = rotation(ready, env);
    const pickNamed = picksByName(ready);
    return {
      pick() {
        // The round robin advances even when the leader is picked.
        const fallback = rotate();
        return pickNamed(view.leader) ?? fallback;
      },
    };
  },
});

/** A client that starts between two scrapes would use round robin until the next one. So it asks the members who leads meanwhile. */
function pollUntilNotified(env: PolicyEnv, view: NotifiedView): void {
  if (view.hasHeard) return;
  for (const endpoint of env.endpoints) {
    env.askStatus(endpoint, POLL_US, (outcome) => {
      if (!view.hasHeard && outcome.kind === 'status' && outcome.leader === endpoint) view.leader = endpoint;
    });
  }
  env.after(POLL_US, () => pollUntilNotified(env, view));
}
