import assert from 'node:assert';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  CounterexampleError,
  checkSafety,
  checkSchedule,
  type Invariant,
  type InvariantEvent,
  invariant,
  PlugInError,
} from '../../../src/index.ts';
import type { MemberEvent } from '../../../src/model/etcd/index.ts';
import { emptyFolder, typed } from '../../cli/invoke.ts';
import { Script } from '../../search/core/script.ts';

/** An invariant that calls `test` with each new term. */
const onTerm = (check: (term: number) => unknown): Invariant => ({
  property: 'Low Terms',
  meaning: 'terms stay below 3',
  levels: ['core', 'members'],
  events: ['term-changed'],
  start: () => ({ after: (event) => (event.kind === 'term-changed' ? check(event.term) : undefined) as undefined }),
});

const { schedule } = new Script().step(1, 'campaign').step(1, 'campaign');

function errorOf(invariant: Invariant): unknown {
  try {
    return checkSchedule(schedule, { invariants: [invariant] });
  } catch (error) {
    return error;
  }
}

expect.extend({ toBeLow: (term: number) => ({ pass: term < 3, message: () => `${term} is high` }) });

describe('a failed assertion in an invariant', () => {
  test.each<[string, (term: number) => unknown]>([
    ['expect', (term) => expect(term).toBeLessThan(3)],
    ['expect with objects', (term) => expect({ terms: [Math.max(term, 2)] }).toMatchObject({ terms: [2] })],
    ['toEqual', (term) => expect(new Set([Math.max(term, 2)])).toEqual(new Set([2]))],
    ['toStrictEqual', (term) => expect([{ low: term < 3 }]).toStrictEqual([{ low: true }])],
    ['toContain', (term) => expect([1, 2]).toContain(term)],
    ['a custom matcher', (term) => Object(expect(term)).toBeLow()],
    ['assert', (term) => assert(term < 3)],
    ['assert.deepStrictEqual', (term) => assert.deepStrictEqual({ isLow: term < 3 }, { isLow: true })],
  ])('of %s is a violation, in one line and at its own time', (_, check) => {
    const error = errorOf(onTerm(check));
    expect(error).toBeInstanceOf(CounterexampleError);
    expect(Object(error).violation).toEqual({
      property: 'Low Terms',
      atUs: 2000,
      member: 'm1',
      text: expect.stringMatching(/^[ -~]+$/),
    });
  });

  test('is shrunk by checkSafety', { tags: 'long' }, async () => {
    const invariants = [onTerm((term) => expect(term).toBeLessThan(3))];
    await expect(checkSafety({ invariants, runs: 0 })).rejects.toThrow(
      /expected 3 to be less than 3\n.*; [12] steps?:/,
    );
  });

  test('is a violation in start too', () => {
    const start: Invariant['start'] = ({ names }) => assert.fail(`${names.length} members`);
    expect(Object(errorOf({ ...onTerm(() => {}), start })).violation.text).toBe('in start: 3 members');
  });
});

test('any other exception in an invariant is a PlugInError, which names no time on the Raft core', () => {
  const error = errorOf(onTerm(() => JSON.parse('{')));
  expect(error).toBeInstanceOf(PlugInError);
  expect(String(error)).toMatch(/\[P3\] after threw SyntaxError/);
  expect(String(error)).not.toMatch(/\d ms/);
});

test('an invariant with assertions still may not read the clock', () => {
  expect(String(errorOf(onTerm(() => expect(Date.now()).toEqual(0))))).toContain('[P5] after used Date');
});

// `npm run types` checks these.
describe('the type of an event', () => {
  const named = { property: 'Typed', meaning: 'compiles', levels: ['core'] } as const;

  test('has the fields of the kinds in events, and no others', () => {
    const typedInvariant = invariant({
      ...named,
      events: ['term-changed', 'committed'],
      start: () => ({
        // @ts-expect-error: only one of the two kinds has an index
        before: (event) => (event.index < 0 ? 'negative' : undefined),
        after(event) {
          if (event.kind === 'committed') return undefined;
          const term: number = event.term;
          return term < 3 ? undefined : `term ${term}`;
        },
      }),
    });
    expect(Object(errorOf(typedInvariant)).violation.text).toBe('term 3');
  });

  test('is inferred if start declares its parameter, and is any event otherwise', () => {
    const events = ['term-changed'] as const;
    const tooHigh = (term: number): string | undefined => (term < 3 ? undefined : `term ${term}`);
    const forms = [
      invariant({ ...named, events, start: (_view) => ({ after: (event) => tooHigh(event.term) }) }),
      invariant({
        ...named,
        events,
        start(_view) {
          return { after: (event) => tooHigh(event.term) };
        },
      }),
      invariant({
        ...named,
        events,
        start: () => ({
          after(event) {
            // Inferring the fields here would break this line, which has always compiled.
            const seen: (typeof event)[] = [event as InvariantEvent];
            return seen[0]?.kind === 'term-changed' ? tooHigh(seen[0].term) : undefined;
          },
        }),
      }),
      // The changelog's upgrade step for the same line in the other forms.
      invariant({
        ...named,
        events,
        start: (_view) => ({
          after(event: InvariantEvent) {
            const seen: (typeof event)[] = [event as InvariantEvent];
            return seen[0]?.kind === 'term-changed' ? tooHigh(seen[0].term) : undefined;
          },
        }),
      }),
    ];
    expect(forms.map((form) => Object(errorOf(form)).violation.text)).toEqual(Array(4).fill('term 3'));
  });

  test('still allows tests for other kinds, and annotations of its own', () => {
    const after = (event: MemberEvent): string | undefined => (event.atUs < 0 ? event.member : undefined);
    const lenient = [
      invariant({
        ...named,
        events: ['term-changed'],
        start: () => ({
          after(event) {
            if (event.kind === 'term-changed') return undefined;
            return event.kind === 'committed' ? `index ${event.index + 1}` : event.member;
          },
        }),
      }),
      invariant({ ...named, events: ['term-changed'], start: () => ({ after }) }),
      invariant({ ...named, start: () => ({ after: ({ atUs }) => (atUs < 0 ? 'early' : undefined) }) }),
    ];
    expect(lenient.map(errorOf)).toEqual([undefined, undefined, undefined]);
  });
});

test('replay needs the invariant of a counterexample from a test, and says so first', { tags: 'slow' }, async () => {
  const folder = emptyFolder();
  const { counterexample } = Object(errorOf(onTerm((term) => assert(term < 3, 'too high'))));
  writeFileSync(join(folder, 'found.json'), JSON.stringify(counterexample));
  const code = (property: string, limit: number): string => `import assert from 'node:assert';
    export default { property: '${property}', meaning: 'low', levels: ['core'], events: ['term-changed'],
      start: () => ({ after({ term }) { assert(term < ${limit}, 'too high'); } }) };`;
  writeFileSync(join(folder, 'low.mjs'), code('Low Terms', 3));
  writeFileSync(join(folder, 'other.mjs'), code('Other', 9));
  writeFileSync(join(folder, 'fixed.mjs'), code('Low Terms', 9));
  const replay = (args: string) => typed(`etcdsim replay ${args}`, folder);
  const missing = {
    exitCode: 2,
    stdout: '',
    stderr: expect.stringMatching(/^error: \S+ needs the invariant Low Terms.*--invariant/s),
  };

  expect(await replay('found.json')).toMatchObject(missing);
  expect(await replay('found.json --invariant other.mjs')).toMatchObject(missing);
  expect(await replay('found.json --invariant low.mjs --out drawn')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('replay: etcdsim replay found.json --invariant low.mjs'),
    stderr: 'the same as recorded\n',
  });
  expect(existsSync(join(folder, 'drawn/found.svg'))).toBe(true);

  // The browser cannot run the invariant, so the report has the diagram.
  await replay('found.json --invariant low.mjs --report found.html');
  const diagram = readFileSync(join(folder, 'drawn/found.svg'), 'utf8');
  expect(readFileSync(join(folder, 'found.html'), 'utf8').includes(diagram)).toBe(true);

  // The copy records the invariant's file. Another file with the same invariant replaces it.
  expect((await replay('drawn/found.json')).stderr).toBe('the same as recorded\n');
  expect(await replay('drawn/found.json --invariant fixed.mjs --fixed')).toMatchObject({ exitCode: 0 });
  renameSync(join(folder, 'low.mjs'), join(folder, 'moved.mjs'));
  expect(await replay('drawn/found.json')).toMatchObject(missing);
  expect((await replay('drawn/found.json --invariant moved.mjs')).stderr).toContain('the same as recorded');
});
