import { describe, expect, it } from 'vitest';
import { EventCorrelator } from '../../../../src/model/workload/kubernetes/event-recorder.ts';

/** Sends `count` simultaneous events with the same reason and object, and returns how each was handled. */
function send(correlator: EventCorrelator, count: number, nowUs = 0, about = 'web'): string[] {
  return Array.from({ length: count }, (_, i) => {
    const correlated = correlator.correlate({ about, reason: 'created', name: `event-${i + 1}` }, nowUs);
    return correlated.kind === 'repeat' ? correlated.name : correlated.kind;
  });
}

describe('events about one object', () => {
  it('are combined from the 10th event on, and dropped after the 25th', () => {
    const all = send(new EventCorrelator(), 30);
    expect(all.slice(0, 10)).toEqual(new Array(10).fill('create'));
    expect(all.slice(10, 25)).toEqual(new Array(15).fill('event-10'));
    expect(all.slice(25)).toEqual(new Array(5).fill('drop'));
  });

  it('are limited to one every five minutes after the first 25', () => {
    const correlator = new EventCorrelator();
    send(correlator, 25);
    expect(send(correlator, 2, 299_000_000)).toEqual(['drop', 'drop']);
    expect(send(correlator, 2, 301_000_000)).toEqual(['event-10', 'drop']);
  });

  it('do not count towards the limit of another object', () => {
    const correlator = new EventCorrelator();
    send(correlator, 25);
    expect(send(correlator, 1, 0, 'other')).toEqual(['create']);
  });
});
