import { describe, expect, it } from 'vitest';
import { declarationProblem, describeOptions, optionProblems, optionValues } from '../../src/engine/index.ts';

const DECLARED = {
  'poll-interval': { type: 'duration', above: '0s', default: '5s', help: 'time between two polls' },
  size: { type: 'size', min: '1B', max: '1MiB', help: 'size of a value' },
  clients: { type: 'whole-number', min: 1, optional: 'as many as there are', help: 'who asks' },
  mix: { type: 'weights', words: ['put', 'get'], default: 'put', help: 'what is sent' },
} as const;

describe('options', () => {
  it('are parsed into plain values, with defaults applied and the unit added to the name', () => {
    const values = optionValues(DECLARED, { size: '2KiB' });
    // The types follow from the declaration.
    const [intervalUs, bytes, clients]: [number, number, number | undefined] = [
      values.pollIntervalUs,
      values.sizeBytes,
      values.clients,
    ];
    expect([intervalUs, bytes, clients, values.mix]).toEqual([5_000_000, 2048, undefined, { put: 1 }]);
  });

  it.each([
    [{}, 'size', /a size/],
    [{ size: '0B' }, 'size', /1B\.\.1MiB/],
    [{ size: '1B', 'poll-interval': '0s' }, 'poll-interval', /above 0s/],
    [{ size: '1B', 'poll-intervall': '1s' }, 'poll-intervall', /one of poll-interval, /],
    [{ size: '1B', mix: { put: 0 } }, 'mix', /at least one weight above 0/],
    [{ size: '1B', mix: { del: 1 } }, 'mix.del', /one of put, get/],
  ])('%j is rejected with an error at %s', (written, path, expected) => {
    const [problem, ...others] = optionProblems(DECLARED, written);
    expect([problem?.path.join('.'), others]).toEqual([path, []]);
    expect(problem?.expected).toMatch(expected);
    expect(() => optionValues(DECLARED, written)).toThrow(expected);
  });

  it('are described with their type, range and default', () => {
    expect(describeOptions(DECLARED).map((option) => [option.type, option.default])).toEqual([
      ['duration above 0s', 'default 5s'],
      ['size 1B..1MiB', 'required'],
      ['whole number at least 1', 'default: as many as there are'],
      ['put, get, or a map of their weights', 'default put'],
    ]);
  });

  it('are described with a map default in scenario syntax', () => {
    const [users] = describeOptions({ users: { type: 'map', of: {}, default: {}, help: 'who calls' } });
    expect(users!.default).toBe('default {}');
  });
});

describe('the option declarations of a plug-in', () => {
  it('are accepted if valid, and otherwise rejected with their first error', () => {
    expect(declarationProblem(DECLARED)).toBeUndefined();
    for (const [declared, problem] of [
      [{ period: 'how long' }, /option period: expected a declaration such as/],
      [{ period: { type: 'time', help: 'x' } }, /expected a type, one of duration/],
      [{ period: { type: 'duration' } }, /help/],
      [{ period: { type: 'duration', help: 'x', default: 5 } }, /default: expected a duration/],
      [{ period: { type: 'duration', help: 'x', defalt: '5s' } }, /did you mean default\?/],
      [{ pollInterval: { type: 'flag', help: 'x' } }, /kebab-case/],
    ] as const) {
      expect(declarationProblem(declared)).toMatch(problem);
      expect(declarationProblem({ ...declared, later: 'also invalid' })).toBe(declarationProblem(declared));
    }
  });
});
