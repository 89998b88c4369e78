import { describe, expect, test } from 'vitest';
import {
  failuresOf,
  panToInclude,
  panView,
  placeMarks,
  type TimeMark,
  zoomView,
} from '../../../src/page/time/time-bar.ts';
import { recorded } from '../recorded.ts';

const WHOLE = { fromUs: 1e6, toUs: 61e6 };

test('the time bar marks failed requests from when they were sent until they failed', () => {
  const { recording, result } = recorded(`name: hung
client: { request-timeout: 2s }
workload: { kind: open-loop, operations: put, rate: 20/s, count: 100 }
faults: [{ at: 1s, action: pause, target: follower }]`);
  const { issuedUs, endedUs, error } = recording.requests.columns;
  const failed = [...error.keys()].filter((row) => error[row]! >= 0);
  const [first, last] = [failed[0]!, failed.at(-1)!];
  expect(failuresOf(recording, recording.endUs)).toEqual({
    count: result.metrics['errors']!.value,
    stretches: [{ fromUs: issuedUs[first], toUs: endedUs[last] }],
  });
  // A lesson that hides the future must not give away a failure that is still to come.
  expect(failuresOf(recording, endedUs[first]! - 1)).toEqual({ count: 0, stretches: [] });
});

describe('the visible range of the time bar', () => {
  test('zooms around the time under the pointer', () => {
    const view = zoomView(WHOLE, WHOLE, { factor: 0.1, atUs: 31e6 });
    expect(view).toEqual({ fromUs: 28e6, toUs: 34e6 });
  });

  test('stays within the run', () => {
    const view = zoomView(WHOLE, WHOLE, { factor: 0.5, atUs: 2e6 });
    expect(panView(view, WHOLE, -1e9).fromUs).toBe(WHOLE.fromUs);
    expect(panView(view, WHOLE, 1e9).toUs).toBe(WHOLE.toUs);
    expect(zoomView(view, WHOLE, { factor: 100, atUs: 5e6 })).toEqual(WHOLE);
  });

  test('follows the cursor', () => {
    const view = { fromUs: 10e6, toUs: 20e6 };
    expect(panToInclude(view, WHOLE, 15e6)).toBe(view);
    expect(panToInclude(view, WHOLE, 20.5e6)).toEqual({ fromUs: 19.5e6, toUs: 29.5e6 });
  });
});

test('labels on the time bar never overlap, and faults take priority', () => {
  const marks = Array.from(
    { length: 60 },
    (_, i): TimeMark => ({ atUs: i, text: `m${i} leads`, member: i % 3, rank: i % 20 === 7 ? 4 : 3 }),
  );
  const placed = placeMarks(marks, { x: (us) => us * 12, width: 720, rows: 2 });
  const boxes = placed.flatMap(({ mark, label }) => {
    if (label === undefined) return [];
    const length = mark.text.length * 6.5;
    const left = label.anchor === 'start' ? label.x : label.x - length;
    return [{ row: label.row, left, right: left + length }];
  });
  expect(boxes.length).toBeGreaterThan(10);
  expect(placed.filter(({ mark }) => mark.rank === 4).every(({ label }) => label !== undefined)).toBe(true);
  for (const [i, one] of boxes.entries()) {
    for (const other of boxes.slice(i + 1)) {
      expect(one.row !== other.row || one.right <= other.left || other.right <= one.left).toBe(true);
    }
  }
});

test('two nearly simultaneous faults share one label on the time bar', () => {
  const marks = ['m2 killed', 'm1 killed'].map(
    (text, i): TimeMark => ({ atUs: 300 + i / 2, text, member: undefined, rank: 4 }),
  );
  const placed = placeMarks(marks, { x: (us) => us, width: 720, rows: 1 });
  expect(placed).toMatchObject([{ mark: { text: 'm2 killed, m1 killed' }, label: { row: 0 } }]);
});
