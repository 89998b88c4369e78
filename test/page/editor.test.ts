import { describe, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { schemasAt } from '../../src/page/editor/assistance.ts';
import { cursorPlace } from '../../src/page/editor/cursor-place.ts';

/** The path around the cursor, which `|` marks. */
function placeIn(marked: string) {
  const offset = marked.indexOf('|');
  const { path, expects, from } = cursorPlace(marked.replace('|', ''), offset);
  return [path.join('.'), expects, marked.slice(from, offset)];
}

describe('the scenario editor', () => {
  test.each([
    ['at a section', 'name: a\nclu|', '', 'key', 'clu'],
    ['below a section', 'cluster:\n  members: 3\n  di|', 'cluster', 'key', 'di'],
    ['at a value', 'cluster:\n  disk: sl|', 'cluster.disk', 'value', 'sl'],
    ['in braces', 'network:\n  members:\n    egress: { delay: 1ms, ji|', 'network.members.egress', 'key', 'ji'],
    ['at a value in braces', 'faults:\n  - { at: 2s, action: cr|', 'faults.0.action', 'value', 'cr'],
    ['in a list of maps', 'faults:\n  - at: 2s\n    act|', 'faults.0', 'key', 'act'],
    ['in a list without indentation', 'faults:\n- at: 2s\n  act|', 'faults.0', 'key', 'act'],
    ['after an apostrophe in a comment', "name: a # it's {\nclient:\n  bal|", 'client', 'key', 'bal'],
  ])('finds the path of a cursor %s', (_, marked, path, expects, word) => {
    expect(placeIn(marked)).toEqual([path, expects, word]);
  });
});

test('the editor offers the options of the chosen workload kind or fault action', () => {
  const data: unknown = parseDocument('workload: { kind: open-loop }\nfaults: [{ action: slow-disk }]').toJS();
  const keys = (path: readonly (string | number)[]) =>
    schemasAt(path, data).flatMap(({ properties = {} }) => Object.keys(properties));
  expect(keys(['workload'])).toEqual(expect.arrayContaining(['kind', 'rate', 'arrivals']));
  expect(keys(['workload'])).not.toContain('think-time');
  expect(keys(['faults', 0])).toEqual(expect.arrayContaining(['at', 'target', 'extra']));
  expect(keys(['client'])).toContain('balancer');
});
