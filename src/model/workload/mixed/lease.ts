import { type Process, sleep } from '../../../engine/index.js';
import { prefixRangeEnd } from '../../api/index.js';
import type { EtcdClient, WatchHandlers } from '../../client/index.js';
import { datedValue } from './keys.js';
import { operation, type StreamEnv } from './operation.js';

/** How often clientv3 looks which leases are due, and how long it waits after a failed keep-alive, µs. */
const POLL_INTERVAL_US = 500_000;
/** How often it looks for leases to give up, and how long it waits for the first response, which tells it the TTL. */
const DEADLINE_LOOK_US = 1_000_000;
const FIRST_DEADLINE_US = 5_000_000;

interface HeldLease {
  readonly ttlUs: number;
  /** When etcd last confirmed it. */
  confirmedUs: number;
}

/**
 * Leases with keys attached. When the keep-alives stop, etcd deletes the keys.
 *
 * A lease is due a third of its TTL after the last response, and is kept alive when the client next looks. With a TTL of 5 s, that is
 * every 2 s. The client gives a lease up if etcd has not confirmed it for a whole TTL, whether it has expired or not.
 *
 * Model: each keep-alive of a lease goes to the member that the balancer chooses. etcd's client sends all of them over
 * one stream, to one member.
 * Source: etcd clientv3/lease.go.
 */
export const lease = operation({
  name: 'lease',
  summary: 'grants a lease, attaches keys to it, and keeps it alive for a while; then it expires',
  lasts: true,
  options: {
    ttl: {
      type: 'duration',
      min: '1s',
      max: '8760h',
      default: '15s',
      help: 'TTL of each lease, in whole seconds',
    },
    keys: { type: 'whole-number', min: 0, max: 10_000, default: 1, help: 'keys attached to each lease' },
    'value-size': { type: 'size', max: '1GiB', default: '256B', help: 'size of their values' },
    lifetime: {
      type: 'duration',
      optional: 'until the stream ends',
      help: 'how long each lease is kept alive; 0s: never',
    },
  },
  begin(env, options) {
    const { simulator, name, prefix, endUs, record, call } = env;
    const ttlSec = Math.ceil(options.ttlUs / 1e6);
    const held = new Map<string, HeldLease>();
    let granted = 0;
    record.count('leases_lost', 0);
    if (options.keys > 0) watchExpiries(env, held);
    /** When each client first looked for leases that are due. */
    const firstLooks = new Map<EtcdClient, number>();

    /** @returns whether the lease was alive until the end */
    const keepAlive = function* (
      client: EtcdClient,
      leaseId: number,
      of: HeldLease,
      untilUs: number,
    ): Process<boolean> {
      const firstUs = firstLooks.get(client) ?? simulator.nowUs;
      firstLooks.set(client, firstUs);
      const lookAfter = (dueUs: number, everyUs = POLL_INTERVAL_US): number =>
        firstUs + Math.ceil((dueUs - firstUs) / everyUs) * everyUs;
      let nextUs = lookAfter(simulator.nowUs);
      let giveUpUs = lookAfter(simulator.nowUs + FIRST_DEADLINE_US, DEADLINE_LOOK_US);
      for (;;) {
        // Its time may be over before the keys are written, or while a keep-alive is in flight.
        yield* sleep(simulator, Math.max(0, Math.min(nextUs, giveUpUs, untilUs) - simulator.nowUs));
        if (Math.min(nextUs, giveUpUs) >= untilUs) return true;
        if (simulator.nowUs >= giveUpUs) return false;
        const sentUs = simulator.nowUs;
        const answer = yield* call(client, 'lease_keep_alive', { kind: 'lease-keep-alive', leaseId }, giveUpUs);
        if (answer.kind === 'lease' && answer.ttlSec > 0) {
          record.succeeded(sentUs);
          of.confirmedUs = simulator.nowUs;
          nextUs = lookAfter(simulator.nowUs + Math.round(of.ttlUs / 3));
          giveUpUs = lookAfter(simulator.nowUs + of.ttlUs, DEADLINE_LOOK_US);
        } else if (answer.kind !== 'error' || answer.code === 'NotFound') return false;
        else nextUs = simulator.nowUs + POLL_INTERVAL_US;
      }
    };

    return function* (client) {
      const number = ++granted;
      const answer = yield* call(client, 'lease_grant', { kind: 'lease-grant', ttlSec });
      if (answer.kind !== 'lease') return false;
      const { leaseId } = answer;
      const own: HeldLease = { ttlUs: answer.ttlSec * 1e6, confirmedUs: simulator.nowUs };
      const untilUs = Math.min(simulator.nowUs + (options.lifetimeUs ?? Number.POSITIVE_INFINITY), endUs);
      for (let i = 0; i < options.keys; i++) {
        const key = `${prefix}${name}-${number}/${i}`;
        if (i === 0) held.set(key, own);
        const value = datedValue(`${name}-${number}/${i}`, options.valueSizeBytes, simulator.nowUs);
        const { kind } = yield* call(client, 'put', { kind: 'put', key, value, leaseId });
        if (kind !== 'put') record.failed();
      }
      const wasAlive = yield* keepAlive(client, leaseId, own, untilUs);
      if (!wasAlive) record.count('leases_lost');
      return wasAlive;
    };
  },
});

/** Notices that leases have expired by the deletion of their first key. It watches every member, since any may be cut off. */
function watchExpiries(
  { simulator, name, prefix, record, observe, newObservers }: StreamEnv,
  held: Map<string, HeldLease>,
) {
  record.count('leases_expired', 0);
  const events: WatchHandlers['events'] = (changes) => {
    for (const { type, kv } of changes) {
      const lease = type === 'delete' ? held.get(kv.key) : undefined;
      if (lease === undefined) continue;
      held.delete(kv.key);
      record.count('leases_expired');
      observe(`lease_expiry_${name}`, 's', (simulator.nowUs - lease.confirmedUs) / 1e6);
    }
  };
  for (const client of newObservers('expiries'))
    client.watch({ key: prefix, rangeEnd: prefixRangeEnd(prefix) }, { events });
}
