// The reference kernel: a naive simulator built on a binary heap of objects with closures, each of which
// delivers a small message. It uses no etcdsim code, so that it stays the same while etcdsim changes. A step delivers a
// message and schedules the next one.

import type { Round, Settings } from './benchmark.ts';
import { cpuUsOf, speed } from './figures.ts';

const PENDING = 1000;
const STEPS = 500_000;

interface Message {
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

interface PlainEvent {
  readonly time: number;
  readonly sequence: number;
  readonly run: () => void;
}

export const rounds = 9;

export function prepare({ isTrial }: Settings): Round {
  const steps = isTrial ? 100 : STEPS;
  const deliver = messagesInPlainHeap(PENDING);
  deliver(steps);
  return () => [speed('steps', 'steps', { count: steps, cpuUs: cpuUsOf(() => deliver(steps)) })];
}

function messagesInPlainHeap(pending: number): (steps: number) => void {
  const heap = new PlainHeap();
  let nowUs = 0;
  let left = 0;
  let draw = 1;
  const schedule = (message: Message): void => {
    draw = (draw * 48_271) % 2_147_483_647;
    heap.push({ time: nowUs + 1 + (draw % 2000), sequence: heap.sequence++, run: () => handle(message) });
  };
  const handle = (message: Message): void => {
    left--;
    schedule({ from: message.to, to: message.from, term: left });
  };
  for (let i = 0; i < pending; i++) schedule({ from: i, to: i + 1, term: 0 });
  return (steps) => {
    left = steps;
    while (left > 0) {
      const event = heap.pop();
      nowUs = event.time;
      event.run();
    }
  };
}

class PlainHeap {
  items: PlainEvent[] = [];
  sequence = 0;

  push(event: PlainEvent): void {
    const { items } = this;
    items.push(event);
    let i = items.length - 1;
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if (!before(items[i]!, items[parent]!)) return;
      [items[i], items[parent]] = [items[parent]!, items[i]!];
      i = parent;
    }
  }

  pop(): PlainEvent {
    const { items } = this;
    const top = items[0]!;
    const last = items.pop()!;
    if (items.length === 0) return top;
    items[0] = last;
    let i = 0;
    for (;;) {
      const left = 2 * i + 1;
      if (left >= items.length) return top;
      const right = left + 1;
      const least = right < items.length && before(items[right]!, items[left]!) ? right : left;
      if (!before(items[least]!, items[i]!)) return top;
      [items[i], items[least]] = [items[least]!, items[i]!];
      i = least;
    }
  }
}

function before(a: PlainEvent, b: PlainEvent): boolean {
  return a.time < b.time || (a.time === b.time && a.sequence < b.sequence);
}
