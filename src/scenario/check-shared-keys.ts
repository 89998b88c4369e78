/*
 * Warns if a scenario gives the same keys two sizes: in two request streams of the workload `mixed`, or in a stream and the
 * *prefill*, which is the content of the database before the run.
 * model/workload/mixed/key-layout.ts decides which size holds.
 */

import { optionProblems } from '../engine/index.js';
import { groupsOf } from '../model/etcd/database/prefill.js';
import { keyLength } from '../model/etcd/storage/population.js';
import { covers, type DeclaredKeys } from '../model/workload/mixed/key-layout.js';
import { OPERATIONS } from '../model/workload/mixed/operations.js';
import { declaredKeysOf, type StreamChoice } from '../model/workload/mixed/stream.js';
import type { CheckContext } from './check-context.js';
import { resolvePrefill } from './resolve.js';

/** The size of prefilled values is derived from the database size, so it counts as equal to a stream's within this ratio. */
const PREFILL_TOLERANCE = 0.25;

export function checkSharedKeys(
  { file, add, isInvalid }: CheckContext,
  choices: Readonly<Record<string, StreamChoice>>,
): void {
  // The user has already been told about options that do not fit.
  const fits = ({ operation, options }: StreamChoice): boolean =>
    optionProblems(OPERATIONS.find(({ name }) => name === operation)!.options, options).length === 0;
  if (!Object.values(choices).every(fits)) return;

  const streams = declaredKeysOf(choices);
  const written = isInvalid('cluster.prefill') ? undefined : file.cluster?.prefill;
  const prefilled = groupsOf(written && resolvePrefill(written, { kind: 'mixed', options: {} }));
  const warn = ({ stream }: DeclaredKeys, option: string, message: string): void =>
    add({
      path: ['workload', 'streams', stream, option],
      message,
      hint: 'write the size only once, or give this stream a prefix of its own',
      isWarning: true,
    });

  for (const own of streams) {
    const { prefix, keyBytes, valueBytes } = own;
    if (keyBytes !== undefined) {
      const prefill = prefilled.find((group) => group.prefix === prefix && keyLength(group) !== keyBytes);
      const longer = streams.find((other) => other.prefix === prefix && (other.keyBytes ?? 0) > keyBytes);
      if (prefill)
        warn(own, 'key-size', `has no effect: cluster.prefill gives the same keys ${keyLength(prefill)} bytes`);
      else if (longer)
        warn(
          own,
          'key-size',
          `has no effect: the stream ${longer.stream} gives the same keys ${longer.keyBytes} bytes`,
        );
    }
    if (valueBytes === undefined) continue;

    const larger = streams.find((other) => other.prefix === prefix && (other.valueBytes ?? 0) > valueBytes);
    if (larger)
      warn(own, 'value-size', `the stream ${larger.stream} gives the same keys values of ${larger.valueBytes} bytes`);

    // A stream that writes replaces the prefilled values, so its size has an effect.
    const isReader = ['get', 'list'].includes(choices[own.stream]!.operation);
    const prefill = prefilled.find(
      (group) => covers(own, group.prefix) && Math.abs(group.valueBytes - valueBytes) > PREFILL_TOLERANCE * valueBytes,
    );
    if (isReader && prefill)
      warn(
        own,
        'value-size',
        `does not apply to the keys of cluster.prefill, whose values have ${prefill.valueBytes} bytes`,
      );
  }
}
