import { optionValues } from '../../../engine/index.js';
import { workloads } from '../../../model/workload/index.js';
import { KEY_PREFIX } from '../../../model/workload/operation-source.js';
import type { MeasuredRun, Meter } from './meter.js';

/** The workloads that draw their keys from a key space, and need not have written them. */
const WORKLOADS = ['sequential', 'open-loop', 'closed-loop'];

/** The default `value-size`. Up to this size, a read takes about as long with its value as without. */
const SMALL_VALUE_BYTES = 256;

/** Reports the share of reads that found no key, if that is most of them although the scenario asks for larger values. */
export function emptyReads({ scenario: { workload }, observations }: MeasuredRun): Meter {
  if (!WORKLOADS.includes(workload.kind)) return {};
  const declared = workloads.find(({ kind }) => kind === workload.kind)!.options!;
  if (Number(optionValues(declared, workload.options)['valueSizeBytes']) <= SMALL_VALUE_BYTES) return {};

  let reads = 0;
  let empty = 0;
  observations.subscribe('clients', (event) => {
    if (event.kind !== 'operation-ended') return;
    const { request, outcome } = event.operation;
    if (request.kind !== 'range' || outcome.kind !== 'range' || !request.key.startsWith(KEY_PREFIX)) return;
    reads++;
    if (outcome.kvs.length === 0) empty++;
  });
  const reset = (): void => {
    reads = 0;
    empty = 0;
  };
  return {
    start: reset,
    restart: reset,
    report({ record }) {
      if (empty > reads / 2) record('reads_without_key', 'ratio', empty / reads);
    },
  };
}
