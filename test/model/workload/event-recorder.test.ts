import { describe, expect, it } from 'vitest';
import { EventCorrelator } from '../../../src/model/workload/kubernetes/event-recorder.js';

/** What becomes of `count` events of one reason about one object, all at once. */
function send(correlator: EventCorrelator, count: number, nowUs = 0, about = 'web'): string[] {
  return Array.from({ length: count }, (_, i) => {
    const correlated = correlator.correlate({ about, reason: 'created', name: `event-${i + 1}` }, nowUs);
    return correlated.kind === 'repeat' ? correlated.name : correlated.kind;
  });
}

describe('events about one object', () => {
  it('are combined from the tenth on, and lost from the twenty-sixth on', () => {
    const all = send(new EventCorrelator(), 30);
    expect(all.slice(0, 10)).toEqual(new Array(10).fill('create'));
    expect(all.slice(10, 25)).toEqual(new Array(15).fill('event-10'));
    expect(all.slice(25)).toEqual(new Array(5).fill('drop'));
  });

  it('may go on at one every five minutes', () => {
    const correlator = new EventCorrelator();
    send(correlator, 25);
    expect(send(correlator, 2, 299_000_000)).toEqual(['drop', 'drop']);
    expect(send(correlator, 2, 301_000_000)).toEqual(['event-10', 'drop']);
  });

  it('do not count for other objects', () => {
    const correlator = new EventCorrelator();
    send(correlator, 25);
    expect(send(correlator, 1, 0, 'other')).toEqual(['create']);
  });
});
