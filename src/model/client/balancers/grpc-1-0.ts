import { balancer, type ChannelControl, type PickableSubconnection, type PolicyEnv } from '../policy.ts';
import { pickIfReady } from './pick-results.ts';

/** How long the endpoint that was drawn at the start may take to connect once another one is ready, µs. */
const HEAD_START_US = 1_000_000;

/**
 * The balancer of clientv3 up to 3.1, as the thesis of docs/studies/thesis.md describes it: the client connects to every
 * endpoint, but *pins* one at random, which gets all calls.
 *
 * Another endpoint is drawn when the connection to the current one breaks, or when that endpoint answers with an error
 * that may be temporary. Calls that the client itself gave up do not count, so a member that is up but cut off from the
 * others keeps receiving all calls.
 *
 * Source: the thesis, after etcd's docs, learning/client-architecture (clientv3-grpc1.0).
 *
 * Model: the `grpc-1.0` balancer switches to another member after an error. The released clientv3 3.1 pins the first member that it
 * connects to, and switches only when that connection ends. Far more of its calls therefore fail if that member returns errors. Use
 * the `fixed` balancer to simulate this case.
 */
export const grpc10 = balancer({
  name: 'grpc-1.0',
  summary:
    'connects to all members, pins a random one, and picks another after an error (clientv3 3.1 as the thesis describes it)',
  phrase: 'by [the etcd 3.1 balancer]',
  explanation: 'pins one member until it fails',
  remember: pinAtRandom,
  newPicker(_ready, _env, _shared, pin) {
    return {
      pick: () => pickIfReady(pin.pinned),
      ended({ endpoint, outcome }) {
        const isTransient = outcome.kind === 'error' && (outcome.code === 'Unavailable' || outcome.code === 'Internal');
        if (isTransient && pin.pinned.endpoint === endpoint) pin.leave();
      },
    };
  },
});

/** Creates the state of one channel, which outlives its pickers. The channel calls `stateChanged` for each subconnection. */
function pinAtRandom(channel: ChannelControl, env: PolicyEnv) {
  const draws = env.stream('pin');
  /** Whether the first endpoint has connected, or has used up its head start. */
  let settled = false;
  let hasHeadStartTimer = false;
  const pin = {
    pinned: draws.pickFrom(channel.subconnections),
    /** Changes to another endpoint that is ready, if there is one. */
    leave(): void {
      settled = true;
      const others = channel.subconnections.filter((each) => each !== pin.pinned && each.state === 'READY');
      if (others.length > 0) pin.pinned = draws.pickFrom(others);
    },
    stateChanged({ state }: PickableSubconnection): void {
      if (pin.pinned.state === 'READY') settled = true;
      else if (settled || pin.pinned.state === 'TRANSIENT_FAILURE') pin.leave();
      else if (state === 'READY' && !hasHeadStartTimer) {
        hasHeadStartTimer = true;
        env.after(HEAD_START_US, endHeadStart);
      }
    },
  };
  const endHeadStart = (): void => {
    if (pin.pinned.state === 'READY') return;
    pin.leave();
    channel.renewPicker();
  };
  return pin;
}
