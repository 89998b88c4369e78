import { expect, it } from 'vitest';
import { FairQueue } from '../../../src/tools/verify/real/fair-queue.ts';

it('the packet switch lets a small flow overtake a bulk transfer, and keeps the order within each flow', () => {
  const turns: (() => void)[] = [];
  const sent: (number | string)[] = [];
  const queue = new FairQueue((run) => turns.push(run));
  const bulk = Array.from({ length: 100 }, (_, i) => i);
  for (const packet of bulk.slice(0, 90)) queue.add('backup', () => sent.push(packet));
  queue.add('request', () => sent.push('request'));
  expect(sent.indexOf('request')).toBeLessThan(10);

  // Packets that arrive during the backlog wait behind those of their own flow.
  turns.shift()!();
  for (const packet of bulk.slice(90)) queue.add('backup', () => sent.push(packet));
  while (turns.length > 0) turns.shift()!();
  expect(sent.filter((packet) => packet !== 'request')).toEqual(bulk);
});
