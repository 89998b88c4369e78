import { existsSync, readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { modelProblem } from '../../src/host/files/models.ts';
import { recordingProblem } from '../../src/host/files/trace-file.ts';
import { formatScenarioError, parseScenario } from '../../src/scenario/index.ts';
import { BAD_FILES, BAD_FOLDER } from './bad-files.ts';

/*
 * Checks the exact error messages for each invalid file. After a deliberate change of wording, run
 *
 *   npx vitest run test/scenario/bad.test.ts --update
 *
 * and read the diff.
 */
describe('an invalid scenario file', () => {
  test('is paired with exactly one .expected file in the fixture folder', () => {
    expect(BAD_FILES.length).toBeGreaterThan(45);
    const missing = BAD_FILES.filter(({ expected }) => !existsSync(expected)).map(({ file }) => file);
    expect(missing).toEqual([]);
    const messages = readdirSync(BAD_FOLDER).filter((file) => file.endsWith('.expected'));
    expect(messages).toHaveLength(BAD_FILES.length);
  });

  test.each(BAD_FILES)('produces the expected error messages: $file', async ({ file, bytes, expected }) => {
    const fileProblem = (holds: 'recording' | 'classifier', name: string) =>
      holds === 'recording' ? recordingProblem(name) : modelProblem(name);
    const parsed = parseScenario(bytes, file, { fileProblem });
    expect(parsed.ok).toBe(false);
    const errors = parsed.ok ? [] : parsed.errors;
    for (const error of errors) {
      const text = formatScenarioError(error);
      expect(text).toMatch(new RegExp(`^error: ${file.replaceAll('.', '\\.')}:\\d+:\\d+: `));
      expect(text).toMatch(/expected/);
      expect(text).toMatch(/\nhint: ./);
      expect(text.split('\n').length).toBeLessThanOrEqual(4 + (error.examples?.length ?? 0));
    }
    await expect(`${errors.map((error) => formatScenarioError(error)).join('\n')}\n`).toMatchFileSnapshot(expected);
  });

  test('has all of its errors reported, in line order', () => {
    const many = BAD_FILES.find(({ file }) => file === 'many-at-once.yaml')!;
    const parsed = parseScenario(many.bytes, many.file);
    const errors = parsed.ok ? [] : parsed.errors;
    const lines = errors.map(({ place }) => (place.kind === 'file' ? place.line : 0));
    expect(lines).toEqual([...lines].sort((a, b) => a - b));
    expect(new Set(errors.map(({ path }) => path))).toEqual(
      new Set([
        'name',
        'descripton',
        'seed',
        'cluster.members[2]',
        'cluster.leader',
        'cluster.raft.heartbeat-interval',
        'network.members.egress.delay',
        'network.members.egress.loss',
        'client.balancer',
        'workload.rate',
        'faults[0].target',
        'faults[1].at',
        'stop.after',
      ]),
    );
  });
});
