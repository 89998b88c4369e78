import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { stableLeaderProperties } from '../../../src/checking/properties.ts';
import { Stream } from '../../../src/engine/index.ts';
import { Progress } from '../../../src/model/raft/tracker/progress.ts';
import { SAME_AS_LIBRARY } from '../../../src/search/core/comparison/compare.ts';
import { drivenBy } from '../../../src/search/core/library-node.ts';
import { PRECAUTION_NAMES } from '../../../src/search/core/precautions.ts';
import { drawCluster } from '../../../src/search/core/random-cluster.ts';
import { runRandomWalk } from '../../../src/search/core/run.ts';
import type { CoreSchedule, CoreStep } from '../../../src/search/core/schedule.ts';
import { replaySchedule } from '../../../src/search/counterexample.ts';
import { explore } from '../../../src/search/explore.ts';
import { counterexampleOf } from '../../../src/search/search.ts';
import { withRaftProgram } from '../../../src/tools/check/raft-program.ts';
import { shellWord } from '../../../src/words/shell.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { startWithNode } from '../../processes.ts';
import { EXCUSED, isStuckWithoutExcuse } from '../../search/core/excused.ts';
import { buildChangedLibrary, type Change } from './changed-library.ts';

const SCHEDULE = 'examples/precautions/keep-one-voter.json';

const check = (raft: string, out: string) =>
  invoke('check', '--raft', raft, ...'--seed 1 --core-runs 300 --jobs 1 --format json'.split(' '), '--out', out);

const SAFETY_ONLY = ['--safety-only', '--jobs', '1', '--seed', '7702'];
const SINGLE_VOTER = 'examples/precautions/hold-single-voter-reads.json';

const counterexampleIn = (out: string): string => join(out, readdirSync(out).find((name) => name.endsWith('.json'))!);

describe('the real etcd-io/raft', { tags: 'go' }, () => {
  let raft: string;
  let changedBy: (...changes: Change[]) => string;
  beforeAll(() => {
    changedBy = buildChangedLibrary(join(process.cwd(), 'node_modules/.cache/etcdsim-raft'));
    raft = changedBy();
  });

  it("behaves the same as etcdsim's port in 300 runs", async () => {
    const { exitCode, stdout } = await check(raft, emptyFolder());
    expect(JSON.parse(stdout)).toMatchObject({ coreCoverage: { runs: 300 }, coverage: { runs: 0 } });
    expect(stdout).toMatch(/compared with etcd-io\/raft at /);
    expect(JSON.parse(stdout)).toMatchObject({ neverReached: [], lacks: [] });
    expect(JSON.parse(stdout).properties).toEqual(expect.arrayContaining([...stableLeaderProperties()]));
    expect(exitCode).toBe(0);
  });

  it.each(PRECAUTION_NAMES)('has the bug that the precaution %s avoids', async (name) => {
    const { exitCode, stdout, stderr } = await invoke('replay', `examples/precautions/${name}.json`, '--raft', raft);
    expect(stderr).toMatch(/^confirmed: .*\nthe same as recorded/);
    expect(stderr.includes('and panics')).toBe(stdout.includes('No Panic'));
    expect(exitCode).toBe(1);
  });

  it.each(EXCUSED)('is stuck too if $name', async ({ schedule }) => {
    const stuck = async (library: Parameters<typeof drivenBy>[0]) => isStuckWithoutExcuse(schedule, drivenBy(library));
    expect(await withRaftProgram(raft, stuck, { safetyOnly: true })).toBe(true);
  });

  it('differs from the port after a one-line change, which yields a short, replayable counterexample', async () => {
    const [changed, out] = [changedBy('eager-heartbeat'), emptyFolder()];
    const { exitCode, stdout, stderr } = await check(changed, out);
    expect(stderr).toMatch(/safety was not judged.*\nhint: add --safety-only/);
    const { violation, steps } = JSON.parse(stdout).counterexample;
    expect(violation.text).toMatch(/Ready\(\): result\.messages\[\d\]\.commit is 0 in etcdsim, but \d in the library/);
    expect(steps.length).toBeLessThanOrEqual(10);
    expect(exitCode).toBe(1);
    const file = counterexampleIn(out);
    expect(await invoke('replay', file, '--raft', changed)).toMatchObject({
      exitCode: 1,
      stderr: 'the same as recorded\n',
    });
    expect(await invoke('replay', file, '--raft', raft, '--fixed')).toMatchObject({ exitCode: 0 });
    expect(await invoke('replay', file)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('add --raft') });
    // A run that compares nothing cannot show that a difference is gone.
    expect(await invoke('replay', file, '--raft', changed, '--safety-only', '--fixed')).toMatchObject({ exitCode: 2 });
  });

  it('reveals a change to the port that violates no invariant', { tags: 'slow' }, async () => {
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

  describe('with --safety-only', () => {
    const search = (program: string, runs: number, ...more: string[]) =>
      invoke('check', '--raft', program, ...SAFETY_ONLY, '--core-runs', String(runs), ...more);
    const replay = (file: string, program: string, ...more: string[]) =>
      invoke('replay', file, '--raft', program, '--safety-only', ...more);
    const drive = <Result>(program: string, use: Parameters<typeof withRaftProgram<Result>>[1], patienceMs = 20_000) =>
      withRaftProgram(program, use, { safetyOnly: true, patienceMs });

    it('the unchanged library passes with the same events as the port', () =>
      drive(raft, async (library) => {
        for (let run = 1; run <= 12; run++) {
          const drawn = drawCluster(new Stream(`same events/${run}`), {});
          const steps: CoreStep[] = [];
          runRandomWalk(drawn, { onStep: (step) => steps.push(step) });
          const schedule: CoreSchedule = { ...drawn, steps };
          const driven = replaySchedule(schedule, drivenBy(library));
          expect(driven).toEqual({ ...replaySchedule(schedule), violation: undefined });
        }
      }));

    // The optimisation differs from the port within 10 runs. A lost context would end the first election.
    it('a library with harmless changes passes', { tags: 'slow' }, async () => {
      const { exitCode, stdout } = await search(changedBy('optimisation', 'own-context', 'print'), 20);
      expect(stdout).toMatch(/drove every run.*no violation in 20 runs of the Raft core/s);
      expect(exitCode).toBe(0);
    });

    it("the summary lists the program's name, its missing features and the waived properties", {
      tags: 'bash',
    }, async () => {
      const program = join(emptyFolder(), 'renamed');
      const greeting = 'etcdsim-raft 3 {"name": "my-raft", "lacks": ["ReadIndex"]}';
      writeFileSync(program, `#!/usr/bin/env bash\n'${raft}' | { read -r; echo '${greeting}'; cat; }\n`, {
        mode: 0o755,
      });
      const { exitCode, stdout } = await search(program, 3, '--waive', 'Election Quorum');
      expect(stdout).toMatch(
        /Linearizability.*my-raft lacks them: ReadIndex\n.*only to etcd-io\/raft: One Uncommitted Change\nwaived, and so not checked: Election Quorum/s,
      );
      expect(stdout).toContain('does not opt in: EmptyLog, StableLeader');
      expect(stdout).not.toMatch(/stable leader|A Leader Stays/);
      expect(exitCode).toBe(0);
    });

    it('omitting the flag reports a harmless optimisation as a difference from the port', {
      tags: 'slow',
    }, async () => {
      const { stdout } = await check(changedBy('optimisation'), emptyFolder());
      expect(JSON.parse(stdout).counterexample.violation.property).toBe(SAME_AS_LIBRARY);
    });

    // Each library also has the optimisation, at which a comparison would stop. The counterexample must also fail without the optimisation.
    it.each<[Change, RegExp]>([
      ['stale-read', /violated: Linearizability.*\n.*may serve its read/],
      ['panic', /violated: No Panic.*\n.*m\d panics: error scanning unapplied entries/],
    ])('the %s bug yields a short, replayable counterexample', { tags: 'slow' }, async (change, violation) => {
      const [changed, out] = [changedBy(change, 'optimisation'), emptyFolder()];
      const { exitCode, stdout } = await search(changed, 1000, '--out', out);
      const file = counterexampleIn(out);
      expect(stdout).toMatch(violation);
      expect(stdout).toContain(
        `replay: etcdsim replay ${shellWord(file)} --raft ${shellWord(changed)} --safety-only\n`,
      );
      expect(JSON.parse(readFileSync(file, 'utf8')).steps.length).toBeLessThanOrEqual(30);
      expect(exitCode).toBe(1);

      expect((await replay(file, changed)).stderr).toMatch(/\nthe same as recorded\n$/);
      expect((await replay(file, changedBy(change))).stdout).toMatch(violation);
      expect(await replay(file, changedBy('optimisation'), '--fixed')).toMatchObject({ exitCode: 0 });
      // The port never had this bug, so it cannot show that the bug is gone.
      expect(await invoke('replay', file, '--fixed')).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining('add --raft PROGRAM --safety-only'),
      });
    });

    it('replay --fixed confirms a fix for the single-voter stale read', async () => {
      const unfixed = await replay(SINGLE_VOTER, raft, '--fixed');
      expect(unfixed).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('violated: Linearizability') });
      const fixed = await replay(SINGLE_VOTER, changedBy('single-voter-fix'), '--fixed');
      expect(fixed).toMatchObject({ exitCode: 0, stdout: 'no violation\n' });
      expect(fixed.stderr).not.toContain('no longer');
    });

    it('replay reports the steps that no longer apply', async () => {
      const file = join(emptyFolder(), 'heartbeat.json');
      const recorded = JSON.parse(readFileSync(SINGLE_VOTER, 'utf8'));
      recorded.schedule.settings = { ...recorded.schedule.settings, spares: 1, learners: 1 };
      recorded.schedule.steps = [
        { atMs: 1, action: 'campaign', member: 1 },
        { atMs: 2, action: 'tick', member: 1 },
        { atMs: 3, action: 'receive', member: 2, peer: 1, message: { type: 'MsgHeartbeat', sentMs: 2, nth: 0 } },
      ];
      writeFileSync(file, JSON.stringify(recorded));
      expect((await replay(file, raft, '--fixed')).stderr).not.toContain('no longer');
      expect(await replay(file, changedBy('no-heartbeat'), '--fixed')).toMatchObject({
        exitCode: 0,
        stderr: expect.stringMatching(
          /1 step no longer applies.*\n {2}3 ms m2 receives MsgHeartbeat from m1 .*: skipped/,
        ),
      });
    });

    const ticking: CoreSchedule = { ...drawCluster(new Stream('ticking'), {}), steps: [], healsWithout: 0 };
    const tick = (change: Change, patienceMs?: number) =>
      drive(changedBy(change), async (library) => replaySchedule(ticking, drivenBy(library)).violation, patienceMs);

    it('a Go runtime error is reported with the name of its function', async () => {
      expect((await tick('nil-pointer'))?.text).toMatch(/nil pointer dereference, in raft\.\(\*raft\)\.tickElection$/);
    });

    it('a library that loops forever or exits causes an error', async () => {
      await expect(tick('endless-loop', 1000)).rejects.toThrow('no answer within 1 s');
      await expect(tick('exit')).rejects.toThrow('ended with exit code 7');
    });
  });
});

describe('--raft error handling', () => {
  const GREETS = 'console.log("etcdsim-raft 2 v0");';
  const answering = (code: string): string => `${GREETS} process.stdin.on('data', () => { ${code} });`;

  /** A program that runs `code`. Windows cannot execute a script, so the file is started through Node on every system. */
  function programOf(code: string): string {
    const file = join(emptyFolder(), 'program.cjs');
    // A search starts the program from a worker thread, which `startWithNode` does not reach.
    writeFileSync(file, `#!/usr/bin/env node\n${code}`, { mode: 0o755 });
    startWithNode(file);
    return file;
  }

  it.each([
    ['prints an invalid greeting', 'console.log("hello")', 'expected the greeting of etcdsim-raft, found "hello"'],
    ['uses an unsupported protocol version', 'console.log("etcdsim-raft 99 v0")', 'expected protocol 2 or 3, found 99'],
    ['has no name', 'console.log("etcdsim-raft 3 {}")', 'greeting.name: missing'],
    [
      'lacks an unknown feature',
      `console.log('etcdsim-raft 3 {"name": "x", "lacks": ["Luck"]}')`,
      'greeting.lacks[0]: expected one of',
    ],
    [
      'opts in to something unknown',
      `console.log('etcdsim-raft 2 v0 {"has": ["Luck"]}')`,
      'greeting.has[0]: expected one of',
    ],
    [
      'lacks a feature that the schedule needs',
      `console.log('etcdsim-raft 3 {"name": "x", "lacks": ["ConfChange"]}')`,
      'lacks ConfChange',
    ],
    [
      'dies',
      answering('console.error("out of memory"); process.exit(7)'),
      'exit code 7 before it had answered\n  out of memory',
    ],
    ['exits in mid-response', answering('process.stdout.write("a", () => process.exit())'), 'exit code 0'],
    ['responds with text', answering('console.log("debug")'), 'malformed'],
    [
      'sends too short a response',
      answering('process.stdout.write(Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]))'),
      'malformed',
    ],
  ])('a program that %s causes exit code 2', async (_, code, problem) => {
    const outcome = await invoke('replay', SCHEDULE, '--raft', programOf(code));
    expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(problem) });
  });

  it('a program that exits during a search causes an error instead of a counterexample', { tags: 'long' }, async () => {
    const out = emptyFolder();
    const outcome = await check(programOf(answering('process.exit(7)')), out);
    expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining('exit code 7') });
    expect(readdirSync(out)).toEqual([]);
  });

  it('a program that hangs causes a timeout error', async () => {
    const hung = withRaftProgram(
      programOf(answering('')),
      (library) => explore({ seed: '1', runs: 0, coreRuns: 1, library }),
      { patienceMs: 300 },
    );
    await expect(hung).rejects.toThrow('no answer within 0.3 s');
  });

  it.each([
    ['check --raft ./missing', 'no such program'],
    ['check --raft ./README.md', 'cannot be executed'],
    ['check --raft PROGRAM --mutant all', 'cannot be combined with --mutant'],
    ['check --raft PROGRAM --runs 5', 'use --core-runs'],
    ['check --raft PROGRAM --variant examples/variants/flexible-quorums.js', 'cannot be combined with a variant'],
    ['check leader-crash --raft PROGRAM', 'needs the Raft core'],
    ['check --safety-only', 'needs --raft'],
    [`replay ${SCHEDULE} --safety-only`, 'needs --raft'],
    ['check --without store-term-frist', 'did you mean store-term-first?'],
    ['replay test/released/1.0.0-8ffd0e43/counterexample-core.json --raft PROGRAM', 'cannot be combined with a mutant'],
  ])('%s exits with a usage error', { tags: 'long' }, async (line, problem) => {
    const outcome = await invoke(...line.split(' ').map((word) => (word === 'PROGRAM' ? programOf(GREETS) : word)));
    expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(problem) });
  });
});
