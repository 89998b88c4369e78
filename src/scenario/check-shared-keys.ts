/*
 * Warns if a scenario gives the same keys two sizes: in two request streams of the workload `mixed`, or in a stream and the
 * *prefill*, which is the content of the database before the run. It also warns if a stream silently inherits such a size.
 * model/workload/mixed/key-layout.ts decides which size holds.
 */

import { optionProblems } from '../engine/index.ts';
import { groupsOf } from '../model/etcd/database/prefill.ts';
import { keyLength } from '../model/etcd/storage/population.ts';
import type { PrefilledKeys } from '../model/workload/existing-keys.ts';
import { covers, DEFAULT_VALUE_BYTES, type DeclaredKeys, KeyLayout } from '../model/workload/mixed/key-layout.ts';
import { OPERATIONS } from '../model/workload/mixed/operations.ts';
import { declaredKeysOf, type StreamChoice } from '../model/workload/mixed/stream.ts';
import type { CheckContext } from './check-context.ts';
import { lineToPaste } from './examples.ts';
import type { Problem } from './issues.ts';
import { resolvePrefill } from './resolve.ts';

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
    const isWriter = ['put', 'update'].includes(choices[own.stream]!.operation);
    if (valueBytes === undefined) {
      const inherited = inheritedSize(own, { streams, prefilled, isWriter });
      if (inherited !== undefined) add(inherited);
    }
    // A stream that writes replaces the values, so its own size always has an effect.
    if (valueBytes === undefined || isWriter) continue;

    const larger = streams.find(
      (other) => other.prefix === prefix && other.use !== 'writes' && (other.valueBytes ?? 0) > valueBytes,
    );
    if (larger)
      warn(own, 'value-size', `the stream ${larger.stream} gives the same keys values of ${larger.valueBytes} bytes`);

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

interface Neighbours {
  readonly streams: readonly DeclaredKeys[];
  readonly prefilled: readonly PrefilledKeys[];
  readonly isWriter: boolean;
}

/**
 * The warning for a stream without a `value-size`, if it writes another size than the default, or if its keys exist from the start with
 * the size of a stream that only writes. A reader that finds the keys of another reader or of the prefill needs no warning.
 */
function inheritedSize(own: DeclaredKeys, { streams, prefilled, isWriter }: Neighbours): Problem | undefined {
  const layout = new KeyLayout(streams, prefilled);
  const prefill = prefilled.find(({ prefix }) => prefix === own.prefix);
  const sharers = streams.filter(({ prefix }) => prefix === own.prefix);

  // Sizes change only where the keys of some stream end, so the last key of each stream shows them all.
  for (const { keys } of prefill === undefined ? sharers : [prefill, ...sharers]) {
    const number = Math.min(keys, own.keys) - 1;
    const bytes = layout.valueBytesAt(own.prefix, number);
    const isPrefilled = prefill !== undefined && number < prefill.keys;
    const givers = isPrefilled ? [] : sharers.filter((each) => each.valueBytes === bytes && number < each.keys);
    const isFromWriter = givers.length > 0 && givers.every(({ use }) => use === 'writes');
    if (bytes === DEFAULT_VALUE_BYTES || !(isWriter || isFromWriter)) continue;

    const source = isPrefilled ? 'cluster.prefill' : `the stream ${givers[0]!.stream}`;
    const path = ['workload', 'streams', own.stream];
    // If a stream that needs its keys asked for more than another stream, it would override that stream's size.
    const suggestedBytes =
      own.use === 'writes' || isFromWriter ? DEFAULT_VALUE_BYTES : Math.min(bytes, DEFAULT_VALUE_BYTES);
    const example = { path: [...path, 'value-size'], value: `${suggestedBytes}B` };
    return {
      path,
      atKey: true,
      message: `has no value-size, so ${isWriter ? 'it writes' : 'its keys begin with'} values of ${bytes} bytes, the size that ${source} gives the same keys`,
      advise: (place) => ({
        hint: 'write the size that you mean, for example:',
        examples: [lineToPaste(example, place)],
      }),
      isWarning: true,
      isCorrected: true,
    };
  }
  return undefined;
}
