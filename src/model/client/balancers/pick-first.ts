import { balancer, type ChannelControl, type DialTimer, type PickableSubconnection } from '../policy.ts';
import { pickIfReady } from './pick-results.ts';

/**
 * gRPC's default: one connection, to the first endpoint of the list that accepts one, for all calls.
 *
 * When the connection breaks, the list is tried again from its beginning. If an attempt is still pending after 250 ms, newer releases
 * of gRPC also dial the next endpoint, and keep whichever connects first ("happy eyeballs"). Older ones wait for the attempt to fail,
 * which takes 20 s if the endpoint is silent.
 *
 * Source: grpc/doc/load-balancing.md, gRPC A62 (shuffling); grpc-go balancer/pickfirst/pickfirst.go.
 */
export const pickFirst = balancer({
  name: 'pick-first',
  summary: "all calls to the first endpoint of the list that accepts a connection (gRPC's default)",
  phrase: 'by [pick first]',
  explanation: 'the client pins the first endpoint that it can reach',
  options: { shuffle: { type: 'flag', default: false, help: 'whether each client shuffles its list once' } },
  remember(channel, env) {
    const list = env.options.shuffle ? env.stream('shuffle').shuffled(env.endpoints) : env.endpoints;
    return tryInTurn(channel, () => list, env.startDialTimer);
  },
  newPicker: (_ready, _env, _shared, memory) => ({ pick: () => pickIfReady(memory.chosen) }),
});

/** The state of one channel, which outlives its pickers. The channel calls `start` on first use, and then `stateChanged`. */
export interface Choice {
  chosen: PickableSubconnection | undefined;
  start(): void;
  stateChanged(subconnection: PickableSubconnection): void;
}

/**
 * Keeps one connection.
 *
 * @param nextList gives the order in which to try the endpoints, at first and whenever that connection ends
 * @param startDialTimer without it, an endpoint is only dialled when the previous one has failed
 */
export function tryInTurn(
  channel: ChannelControl,
  nextList: () => readonly string[],
  startDialTimer?: DialTimer,
): Choice {
  let list: readonly string[] = [];
  /** The index in `list` of the endpoint that was dialled last. */
  let trying = 0;
  let cancelTimer: (() => void) | undefined;
  const dial = (index: number): void => {
    trying = index;
    cancelTimer?.();
    if (index + 1 < list.length) cancelTimer = startDialTimer?.(() => dial(index + 1));
    channel.connect(list[index]!);
  };
  const memory: Choice = {
    chosen: undefined,
    start() {
      list = nextList();
      dial(0);
    },
    stateChanged(subconnection) {
      const { endpoint, state } = subconnection;
      if (subconnection === memory.chosen) {
        if (state === 'READY') return;
        memory.chosen = undefined;
        // Otherwise this endpoint would be dialled again before its turn.
        channel.disconnect(endpoint);
        memory.start();
      } else if (state === 'READY' && memory.chosen === undefined) {
        memory.chosen = subconnection;
        cancelTimer?.();
        for (const other of list) if (other !== endpoint) channel.disconnect(other);
      } else if (state === 'TRANSIENT_FAILURE' && endpoint === list[trying]) {
        // At the end of the list all have failed, and each is tried again after its own back-off.
        if (trying + 1 < list.length) dial(trying + 1);
      }
    },
  };
  return memory;
}
