import { kindOf } from '../latency-counts.ts';
import type { Probe } from './probe.ts';

/**
 * How long the callers of reads and writes wait, whatever the workload is: `write` and `read`, in ms.
 *
 * A failed request counts with the time until its caller got the error. Otherwise a cluster that loses its slowest requests would
 * seem fast.
 */
export const latencies: Probe = (_observations, requests) => {
  const ended: { readonly kind: 'write' | 'read'; readonly invokedUs: number; readonly ms: number }[] = [];
  requests.onEnded.push(({ request, sentUs, endedUs }) => {
    const kind = request && kindOf(request);
    if (kind !== undefined) ended.push({ kind, invokedUs: sentUs, ms: (endedUs - sentUs) / 1000 });
  });
  return ({ startUs }) => {
    const of = (wanted: string): readonly number[] =>
      ended.filter(({ kind, invokedUs }) => kind === wanted && invokedUs >= startUs).map(({ ms }) => ms);
    return { write: of('write'), read: of('read') };
  };
};
