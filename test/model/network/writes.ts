import type { NetworkApi } from '../../../src/model/network/index.ts';

/** Counts a host's writes to other hosts from now on. Simultaneous writes to the same host count as one. */
export function countingWrites(network: NetworkApi, host: string): () => number {
  let count = 0;
  network.listenIn((from) => {
    if (from === host) count++;
  });
  return () => count;
}
