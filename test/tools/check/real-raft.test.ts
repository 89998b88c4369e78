import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Progress } from '../../../src/model/raft/tracker/progress.js';
import { SAME_AS_LIBRARY } from '../../../src/run/check/core/comparison/compare.js';
import { PRECAUTION_NAMES } from '../../../src/run/check/core/precautions.js';
import { explore } from '../../../src/run/check/explore.js';
import { counterexampleOf } from '../../../src/run/check/search.js';
import { withRaftProgram } from '../../../src/tools/check/raft-program.js';
import { emptyFolder, invoke } from '../../cli/invoke.js';
import { buildGoProgram, go } from '../../go-programs.js';

const BUILD_TIMEOUT_MS = 600_000;
const SCHEDULE = 'examples/precautions/keep-one-voter.json';

const check = (raft: string, out: string) =>
  invoke('check', '--raft', raft, ...'--seed 1 --core-runs 300 --jobs 1 --format json'.split(' '), '--out', out);

/** Builds the program as a contributor does: with a `replace` line that names a changed copy of the library. */
function buildWithChange(folder: string, change: (code: string) => string): string {
  const library = go('driver/raft', 'list', '-m', '-f', '{{.Dir}}', 'go.etcd.io/raft/v3');
  for (const name of readdirSync(library, { recursive: true, encoding: 'utf8' })) {
    if (!/\.(go|mod)$/.test(name)) continue;
    mkdirSync(dirname(join(folder, 'raft', name)), { recursive: true });
    writeFileSync(join(folder, 'raft', name), change(readFileSync(join(library, name), 'utf8')));
  }
  for (const name of ['go.mod', 'go.sum']) writeFileSync(join(folder, name), readFileSync(`driver/raft/${name}`));
  const modFile = `-modfile=${join(folder, 'go.mod')}`;
  go('driver/raft', 'mod', 'edit', modFile, `-replace=go.etcd.io/raft/v3=${join(folder, 'raft')}`);
  return buildGoProgram('driver/raft', folder, modFile);
}

describe('the real etcd-io/raft', { tags: 'go', timeout: BUILD_TIMEOUT_MS }, () => {
  let raft: string;
  beforeAll(() => {
    raft = buildGoProgram('driver/raft', join(process.cwd(), 'node_modules/.cache/etcdsim-raft'));
  }, BUILD_TIMEOUT_MS);

  it('answers as the port does', async () => {
    const { exitCode, stdout } = await check(raft, emptyFolder());
    expect(JSON.parse(stdout)).toMatchObject({ coreCoverage: { runs: 300 }, coverage: { runs: 0 } });
    expect(stdout).toMatch(/compared with etcd-io\/raft v3\./);
    expect(exitCode).toBe(0);
  });

  it.each(PRECAUTION_NAMES)('has the fault that %s avoids', async (name) => {
    const { exitCode, stdout, stderr } = await invoke('replay', `examples/precautions/${name}.json`, '--raft', raft);
    expect(stderr).toMatch(/^confirmed: .*\nthe same as recorded/);
    expect(stderr.includes('and panics')).toBe(stdout.includes('No Panic'));
    expect(exitCode).toBe(1);
  });

  it('differs after a change of one line, in a schedule that is shrunk, stored and replayed', async () => {
    const [folder, out] = [emptyFolder(), emptyFolder()];
    const changed = buildWithChange(folder, (code) =>
      code.replace('min(pr.Match, r.raftLog.committed)', 'r.raftLog.committed'),
    );
    const { exitCode, stdout } = await check(changed, out);
    const { violation, steps } = JSON.parse(stdout).counterexample;
    expect(violation.text).toMatch(/Ready\(\): result\.messages\[\d\]\.commit is 0 in etcdsim, but \d in the library/);
    expect(steps.length).toBeLessThanOrEqual(10);
    expect(exitCode).toBe(1);
    const file = join(out, readdirSync(out).find((name) => name.endsWith('.json'))!);
    expect(await invoke('replay', file, '--raft', changed)).toMatchObject({
      exitCode: 1,
      stderr: 'the same as recorded\n',
    });
    expect(await invoke('replay', file, '--raft', raft, '--fixed')).toMatchObject({ exitCode: 0 });
    expect(await invoke('replay', file)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('add --raft') });
  });

  it('differs from a port with a change that violates no invariant', async () => {
    const spy = vi.spyOn(Progress.prototype, 'canBumpCommit').mockReturnValue(false);
    onTestFinished(() => spy.mockRestore());
    const search = { seed: '1', runs: 0, coreRuns: 50, raft };
    expect((await explore(search)).found).toBeUndefined();
    const { counterexample } = await withRaftProgram(raft, async (library) =>
      counterexampleOf((await explore({ ...search, library })).found!, { version: 'test', library }),
    );
    expect(counterexample.violation.property).toBe(SAME_AS_LIBRARY);
    expect(counterexample.steps.length).toBeLessThanOrEqual(20);
  });
});

describe('another program', () => {
  const GREETS = 'console.log("etcdsim-raft 1 v0");';
  const answering = (code: string): string => `${GREETS} process.stdin.on('data', () => { ${code} });`;
  function programOf(code: string): string {
    const file = join(emptyFolder(), 'program.cjs');
    writeFileSync(file, `#!${process.execPath}\n${code}`, { mode: 0o755 });
    return file;
  }

  it.each([
    ['prints something else', 'console.log("hello")', 'expected the greeting of etcdsim-raft, found "hello"'],
    ['is of another release', 'console.log("etcdsim-raft 99 v0")', 'expected protocol 1, found 99'],
    [
      'dies',
      answering('console.error("out of memory"); process.exit(7)'),
      'exit code 7 before it had answered\n  out of memory',
    ],
    ['dies within an answer', answering('process.stdout.write("a", () => process.exit())'), 'exit code 0'],
    ['answers with text', answering('console.log("debug")'), 'malformed'],
    ['answers too little', answering('process.stdout.write(Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]))'), 'malformed'],
  ])('that %s is an error', async (_, code, problem) => {
    const outcome = await invoke('replay', SCHEDULE, '--raft', programOf(code));
    expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(problem) });
  });

  it('that dies during a search is an error, and no violation', { tags: 'long' }, async () => {
    const out = emptyFolder();
    const outcome = await check(programOf(answering('process.exit(7)')), out);
    expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining('exit code 7') });
    expect(readdirSync(out)).toEqual([]);
  });

  it('that hangs is given up', async () => {
    const hung = withRaftProgram(
      programOf(answering('')),
      (library) => explore({ seed: '1', runs: 0, coreRuns: 1, library }),
      300,
    );
    await expect(hung).rejects.toThrow('no answer within 0.3 s');
  });

  it.each([
    ['check --raft ./missing', 'no such program'],
    ['check --raft ./README.md', 'cannot be executed'],
    ['check --raft PROGRAM --mutant all', 'expected no --mutant'],
    ['check --raft PROGRAM --runs 5', 'use --core-runs'],
    ['check --raft PROGRAM --variant examples/variants/flexible-quorums.js', 'expected no variant'],
    ['check leader-crash --raft PROGRAM', 'needs the Raft core'],
    ['check --without store-term-frist', 'did you mean store-term-first?'],
    ['replay test/released/8ffd0e43/counterexample-core.json --raft PROGRAM', 'expected no mutant'],
  ])('%s is refused', async (line, problem) => {
    const outcome = await invoke(...line.split(' ').map((word) => (word === 'PROGRAM' ? programOf(GREETS) : word)));
    expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(problem) });
  });
});
