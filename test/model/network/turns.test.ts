/* Short messages may overtake long ones of other HTTP/2 streams, but never a message of their own stream. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { connect, setting } from './setting.ts';

const egresses = fc.record({
  delayUs: fc.constant(1000),
  jitterUs: fc.constantFrom(0, 1000),
  lossRatio: fc.constantFrom(0, 0, 0.02),
  rateBitsPerSec: fc.constantFrom(0, 0, 1e8),
});
const message = fc.record({
  stream: fc.nat(2),
  bytes: fc.constantFrom(70, 70, 70, 12_000, 100_000),
  pauseUs: fc.constantFrom(0, 20, 20, 700, 3000),
});

describe.each(SEEDS)('HTTP/2 streams that share a connection (seed %d)', (seed) => {
  test('each stream delivers its messages in order', async () => {
    const sometimes = new Sometimes('a message overtakes');
    const property = fc.property(egresses, fc.array(message, { minLength: 12 }), fc.nat(), (egress, messages, own) => {
      const world = setting({ a: egress, b: {} }, { seed: own });
      const { dialling, accepting } = connect(world);
      const arrived: number[] = [];
      accepting.onMessage = (number) => arrived.push(number as number);
      let afterUs = 0;
      for (const [number, { stream, bytes, pauseUs }] of messages.entries()) {
        afterUs += pauseUs;
        world.simulator.schedule(afterUs, () => dialling.send(number, bytes, stream), undefined);
      }
      world.simulator.run();

      const byStream = (numbers: number[]) => numbers.toSorted((a, b) => messages[a]!.stream - messages[b]!.stream);
      expect(byStream(arrived)).toEqual(byStream([...messages.keys()]));
      sometimes.saw('a message overtakes', arrived.join() !== [...messages.keys()].join());
    });
    await fc.assert(property, { seed, numRuns: 300 });
    expect(sometimes.missing()).toEqual([]);
  });
});
