/*
 * Declares the keys of a scenario's `client` section.
 *
 * `declareKey(type)(help, details)` declares one key, and `duration(help, details)` and the like are its shorthands.
 * `derived(type, convert)` converts a value after parsing. `optional` says in words what applies if a key is omitted.
 */

import type { BalancerChoice, NamedOptions } from '../engine/index.ts';
import { balancers } from '../model/client/balancers/index.ts';
import { cpuTime, declareKey, derived, duration, flag, map, positiveDuration, ratio, wholeNumber } from './declare.ts';
import { distribution } from './distribution.ts';
import { patch, version } from './releases.ts';

/** Like `declareKey`, for a key that names one of `choices`. Editors offer these names, and plug-ins may add others. */
export function choiceOf(choices: readonly NamedOptions[]) {
  return declareKey({ type: 'name', known: choices.map(({ name }) => name) });
}

const balancerName = choiceOf(balancers);

/** The name of a balancer, or a map of its name and options. */
const BALANCER = derived(
  {
    type: 'any-of',
    of: [
      balancerName(''),
      map(
        '',
        { name: balancerName('etcdsim list balancers says what each does and which options it has') },
        { others: { by: 'name', choices: balancers } },
      ),
    ],
  },
  (balancer): BalancerChoice => (typeof balancer === 'string' ? { name: balancer, options: {} } : balancer),
);

/** A list of members, or their names with commas, as in --etcd-servers. */
const ENDPOINTS = derived(
  { type: 'any-of', of: [{ type: 'list', of: { type: 'name' }, minLength: 1 }, { type: 'text' }] },
  (names): readonly string[] => (typeof names === 'string' ? names.split(',').map((name) => name.trim()) : names),
);

// Source: gRPC proposal A6, which also limits the attempts to 5.
const HEDGING = derived(
  {
    type: 'any-of',
    of: [
      { type: 'one-of', words: ['off'] },
      map('', {
        delay: duration('time without a response after which a read is sent again, to another member if one is ready'),
        attempts: wholeNumber('maximum number of copies of a read, the first included', { min: 2, max: 5, default: 2 }),
      }),
    ],
  },
  (hedging) => (hedging === 'off' ? undefined : hedging),
);

/** grpc-go and clientv3: how an etcd client behaves when its caller sets nothing. */
export const CLIENT = {
  balancer: declareKey(BALANCER)(
    'which member a call goes to: a name, a file of your own, or a map of name and options',
    { default: 'round-robin' },
  ),
  proxy: flag(
    'whether each program reaches etcd through leader-proxy: its clients share connections, and its balancer can move their streams',
    { default: false },
  ),
  version: version('the release of clientv3, with or without its patch', {
    optional: "Kubernetes', or else the cluster's",
  }),
  patch,
  endpoints: declareKey(ENDPOINTS)("the members that clients connect to, as in kube-apiserver's --etcd-servers", {
    optional: 'all members; if stacked, only the local one',
  }),
  'request-timeout': duration('deadline of a call; 0s: none', { default: '0s' }),
  'dial-timeout': positiveDuration('timeout for establishing a connection', { default: '20s' }),
  'keepalive-time': duration(
    'interval between keepalive pings on an idle connection, at least 10s; 0s: no pings, except that API servers use 30s with a 10s timeout',
    { default: '0s' },
  ),
  'keepalive-timeout': positiveDuration('timeout for the response to a keepalive ping', { default: '20s' }),
  'call-cpu': cpuTime('CPU time of one call', { default: '42us' }),
  'event-cpu': cpuTime('CPU time of one watch response', { default: '14us' }),
  'loop-cpu': cpuTime("CPU time of waking a connection's reader or writer", { default: '16us' }),
  'byte-cpu': cpuTime('CPU time of each byte received', { default: '0us' }),
  // With a one-way delay D, recorded dials take 2 D + 1.8 ms, and an apiserver's three subconnections become ready 0.6 ms (at 30 ms) to
  // 1.9 ms (at 0 ms, when it has more to do) apart (init-trace-*).
  'connect-cpu': distribution('CPU time of a new connection', { default: { lognormal: { median: '1ms', sigma: 1 } } }),
  // Measured with RSA keys of 2048 bits (tls/client.csv).
  'handshake-cpu': cpuTime("CPU time of the client's part of a TLS handshake", { default: '2.6ms' }),
  retry: map(
    'how failed calls are retried, where that is safe',
    {
      // Source: clientv3/options.go: defaultUnaryMaxRetries, defaultBackoffWaitBetween, defaultBackoffJitterFraction.
      attempts: wholeNumber('maximum number of attempts', { min: 1, max: 1e6, default: 100 }),
      backoff: duration('how long to wait each time a quorum of the endpoints has been tried', { default: '25ms' }),
      jitter: ratio('jitter of the backoff', { default: 0.1 }),
    },
    { default: {} },
  ),
  hedging: declareKey(HEDGING)('hedged reads, which clientv3 does not have: off, or a map', { default: 'off' }),
} as const;
