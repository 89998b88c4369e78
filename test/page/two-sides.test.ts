import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { applyEdits, type Edit } from '../../src/explain/sentence/edit.ts';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { comparedSettingsOf, differencesText, pinnedSide } from '../../src/page/two-sides.ts';

/** Describes how the two runs of a question differ after an edit. */
function after(question: string, edit: Edit): string {
  const { scenario, pinned } = QUESTIONS.find(({ name }) => name === question)!;
  const text = applyEdits(scenario, [edit]);
  return differencesText(parse(text), parse(pinnedSide(text, comparedSettingsOf(parse(scenario), parse(pinned!)))));
}

test.each([
  { path: 'network.members.egress.delay', value: '45ms' },
  { path: 'workload', value: { kind: 'sequential', operations: 'put', count: 5 } },
  { path: 'faults', value: [{ at: '1s', action: 'crash', target: 'leader' }] },
])('editing $path changes both sides of the balancer comparison', (edit) => {
  expect(after('leader-only', edit)).toBe(
    'The two runs differ in client.balancer (pick-leader instead of round-robin).',
  );
});

test('adding zones does not affect the zero-delay side of a comparison', () => {
  expect(after('distance', { path: 'network', value: { zones: { rtt: '2ms', spread: ['a', 'b'] } } })).toMatch(
    /^The two runs differ in network.zones \(.* instead of none\).$/,
  );
});

test('moving the delay to the clients does not affect the zero-delay side of a comparison', () => {
  expect(after('distance', { path: 'network', value: { clients: { egress: { delay: '30ms' } } } })).toContain(
    'network.clients.egress.delay (30ms instead of',
  );
});

test('the differences between two runs include the seed, but not a default that is set explicitly', () => {
  expect(differencesText({ seed: 2, cluster: { members: 3 } }, {})).toBe(
    'The two runs differ in seed (2 instead of 1).',
  );
});
