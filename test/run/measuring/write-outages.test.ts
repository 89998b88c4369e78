/* Tests the detection of write outages on the writes of one caller, with the examples of docs/reference/conclusions.md. */

import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import type { SeenRequest } from '../../../src/run/measuring/usual-latency.js';
import { type Disturbances, type Outages, WriteOutages } from '../../../src/run/measuring/write-outages.js';

type Write = readonly [tookMs: number, outcome?: SeenRequest['outcome']];

/** Each write is sent when the previous one ends, and the run ends with the last write. */
function outagesOf(writes: readonly Write[], disturbances: Partial<Disturbances>): Outages {
  const outages = new WriteOutages(0, {
    injectionUs: undefined,
    electedUs: [],
    stoppedUs: [],
    resumedUs: [],
    ...disturbances,
  });
  let nowUs = 0;
  for (const [tookMs, outcome = 'succeeded'] of writes) {
    const sentUs = nowUs;
    nowUs += tookMs * 1000;
    outages.add({ kind: 'put', isWrite: true, sentUs, endedUs: nowUs, outcome });
  }
  return outages.found({ endUs: nowUs, usualWithoutFaults: () => ({ writes: 0, requests: 0 }) });
}

const repeated = (count: number, ...writes: Write[]): Write[] => Array.from({ length: count }, () => writes).flat();
/** These take 0.1 s and 32 s. */
const FAST_WRITES = repeated(50, [2]);
const SLOW_WRITES = repeated(10, [1200], [2000]);

test.each<[string, number, Write[], Partial<Disturbances>]>([
  ['three disk stalls of 4 s', 12, repeated(3, ...FAST_WRITES, [4000]), {}],
  ['three disk stalls of 0.5 s', 0, repeated(3, ...FAST_WRITES, [500]), {}],
  [
    'an election after 0.5 s',
    0.5,
    [...FAST_WRITES, [500], ...FAST_WRITES],
    { injectionUs: 100_000, stoppedUs: [100_000], electedUs: [598_000] },
  ],
  ['writes that always take 1.2 to 2 s', 0, SLOW_WRITES, {}],
])('with %s, the time without writes is %d s', (_, seconds, writes, disturbances) => {
  const { spans } = outagesOf(writes, disturbances);
  expect(sum(spans, ({ fromUs, endUs }) => endUs - fromUs)).toBe(seconds * 1e6);
});

test.each<[string, boolean, Write[]]>([
  ['successful writes took 2 s', false, SLOW_WRITES],
  ['only a failed write took 2 s', true, [...FAST_WRITES, [2000, 'failed'], ...FAST_WRITES]],
])('if %s before the fault, a final wait of 0.9 s is an open outage: %s', (_, isOpen, before) => {
  const injectionUs = sum(before, ([tookMs]) => tookMs * 1000);
  expect(outagesOf([...before, [2], [900, 'unanswered']], { injectionUs }).isOpen).toBe(isOpen);
});
