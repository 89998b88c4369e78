/*
 * Reports `reads_without_key`, the share of reads that found nothing, if that makes the run misleading: such reads are too fast.
 *
 * That is the case if reads miss keys that the workload has declared to exist, unless the scenario deletes those keys. It is also the
 * case if a workload without such keys asks for large values, but most of its reads come before any write.
 */

import { type OptionDeclarations, optionValues } from '../../../engine/index.ts';
import type { Request } from '../../../model/api/index.ts';
import { deleteKeys } from '../../../model/faults/delete-keys.ts';
import { workloads } from '../../../model/workload/index.ts';
import { KEY_PREFIX } from '../../../model/workload/operation-source.ts';
import { builtInWorkload } from '../../../scenario/built-ins.ts';
import type { MeasuredRun, Meter } from './meter.ts';

/** The default `value-size`. Up to this size, a read takes about as long with its value as without. */
const SMALL_VALUE_BYTES = 256;

/** The share of empty reads that needs no warning. A member that is still catching up may miss a few declared keys. */
const MAX_EMPTY_SHARE = { declared: 0.01, undeclared: 0.5 } as const;

export function emptyReads({ scenario, existingKeys, observations }: MeasuredRun): Meter {
  const areDeclared = existingKeys.length > 0;
  if (!areDeclared && !drawsLargeValues(scenario)) return {};

  // Count reads per key prefix. A declared prefix is dropped if a fault or a request deletes keys in it.
  const prefixes = new Set(areDeclared ? existingKeys.map(({ prefix }) => prefix) : [KEY_PREFIX]);
  let tallies = [...prefixes].map((prefix) => ({ prefix, reads: 0, empty: 0 }));
  const ignoreDeletedPrefix = (deleted: string): void => {
    if (areDeclared)
      tallies = tallies.filter(({ prefix }) => !deleted.startsWith(prefix) && !prefix.startsWith(deleted));
  };
  for (const { action, options } of scenario.faults) {
    if (action === deleteKeys.name) ignoreDeletedPrefix(optionValues(deleteKeys.options!, options).prefix);
  }

  observations.subscribe('clients', (event) => {
    if (event.kind !== 'operation-ended') return;
    const { request, outcome } = event.operation;
    for (const key of deletedKeys(request)) ignoreDeletedPrefix(key);
    if (request.kind !== 'range' || outcome.kind !== 'range') return;
    const tally = tallies.find(({ prefix }) => request.key.startsWith(prefix));
    if (tally === undefined) return;
    tally.reads++;
    if (outcome.count === 0) tally.empty++;
  });
  const reset = (): void => {
    tallies = tallies.map(({ prefix }) => ({ prefix, reads: 0, empty: 0 }));
  };
  return {
    start: reset,
    restart: reset,
    report({ record }) {
      const share = Math.max(...tallies.map(({ reads, empty }) => empty / Math.max(reads, 1)));
      if (share > MAX_EMPTY_SHARE[areDeclared ? 'declared' : 'undeclared']) record('reads_without_key', 'ratio', share);
    },
  };
}

/** What the user can do about reads that found no key. */
export function emptyReadsHint(workloadKind: string): string {
  return 'existing-keys' in optionsOf(workloadKind)
    ? 'set workload.existing-keys to true, or lower key-space'
    : 'compare the keys that the workload reads with those that it declares';
}

function optionsOf(workloadKind: string): OptionDeclarations {
  return workloads.find(({ kind }) => kind === workloadKind)?.options ?? {};
}

/** Whether the workload draws its keys from a key space that it need not have written, and has values above the default size. */
function drawsLargeValues({ workload }: MeasuredRun['scenario']): boolean {
  const builtIn = builtInWorkload(workload);
  return (
    builtIn?.options?.['existing-keys'] !== undefined && Number(builtIn.values['valueSizeBytes']) > SMALL_VALUE_BYTES
  );
}

/** The first key of each range that a request may delete. */
function deletedKeys(request: Request): readonly string[] {
  if (request.kind === 'txn') return [...request.success, ...request.failure].flatMap(deletedKeys);
  return request.kind === 'delete-range' ? [request.key] : [];
}
