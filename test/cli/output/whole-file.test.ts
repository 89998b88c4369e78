import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { writeWhole } from '../../../src/cli/output/whole-file.ts';
import { HAS_SYMLINKS } from '../../platform.ts';
import { execFileSync, spawn } from '../../processes.ts';
import { emptyFolder, inShell, invoke, start } from '../invoke.ts';

/* Each test creates its own device nodes, pipes and links in a temporary folder. */

const isRoot = process.getuid?.() === 0;
const LONG = 'a line of a report\n'.repeat(50_000);

/** Runs `work` as a user who owns only the files that the test has assigned to that user. */
async function asNobody<T>(work: () => Promise<T>): Promise<T> {
  process.seteuid!(65534);
  try {
    return await work();
  } finally {
    process.seteuid!(0);
  }
}

function makeDevice(path: string, minor: number): boolean {
  try {
    execFileSync('mknod', [path, 'c', '1', String(minor)], { stdio: 'ignore' });
    writeFileSync(path, '', { flag: 'a' });
    return true;
  } catch {
    return false;
  }
}

describe('writing to a device', { tags: 'bash' }, () => {
  test.runIf(isRoot)('succeeds without replacing the device', async () => {
    const device = join(emptyFolder(), 'null');
    if (!makeDevice(device, 3)) return;
    await writeWhole(device, ['some', 'pieces']);
    expect(lstatSync(device).isCharacterDevice()).toBe(true);
    for (const option of ['--report', '--openmetrics', '--tla']) {
      expect(await invoke('run', 'hello', '--set', 'workload.count=5', option, device)).toMatchObject({ exitCode: 0 });
      expect(lstatSync(device).isCharacterDevice()).toBe(true);
    }
    expect(await invoke('playground', '--out', device)).toMatchObject({ exitCode: 0 });
    expect(lstatSync(device).isCharacterDevice()).toBe(true);
  });

  test.runIf(isRoot)('reports which output has no space left if the device is full', async () => {
    const device = join(emptyFolder(), 'full');
    if (!makeDevice(device, 7)) return;
    const { exitCode, stderr } = await invoke('playground', '--out', device);
    expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: `error: ${device}: no space left\n` });
    const redirected = await inShell(`etcdsim schema > '${device}'`);
    expect(redirected).toEqual({ exitCode: 2, stdout: '', stderr: 'error: stdout: no space left\n' });
    expect(lstatSync(device).isCharacterDevice()).toBe(true);
  });
});

describe('writing to a named pipe', { tags: 'bash' }, () => {
  function makePipe(): string {
    const pipe = join(emptyFolder(), 'pipe');
    execFileSync('mkfifo', [pipe]);
    return pipe;
  }

  test('delivers all the content, even if the reader starts later', async () => {
    const pipe = makePipe();
    const written = writeWhole(pipe, [LONG, 'the end\n']);
    await new Promise((resume) => setTimeout(resume, 100));
    const reader = spawn('cat', [pipe], { stdio: ['ignore', 'pipe', 'inherit'] });
    let read = '';
    reader.stdout.on('data', (chunk) => {
      read += String(chunk);
    });
    await Promise.all([written, once(reader, 'close')]);
    expect(read === `${LONG}the end\n`).toBe(true);
    expect(lstatSync(pipe).isFIFO()).toBe(true);
  });

  test('succeeds if the reader closes the pipe early', async () => {
    const pipe = makePipe();
    const reader = spawn('head', ['-c', '10', pipe], { stdio: 'ignore' });
    await Promise.all([writeWhole(pipe, [LONG, LONG, LONG]), once(reader, 'close')]);
  });

  test('can be interrupted with Ctrl-C while there is no reader', { tags: 'long' }, async () => {
    const pipe = makePipe();
    const { child, ended } = start(['playground', '--out', pipe]);
    await once(child.stderr, 'data');
    child.kill('SIGINT');
    expect(await ended).toMatchObject({ exitCode: 130, stderr: `${pipe}: waiting for a reader on this pipe\n` });
  });
});

describe('writing to an inherited file descriptor', { tags: 'bash' }, () => {
  test("works with the shell's process substitution, >(...)", async () => {
    const file = join(emptyFolder(), 'a.gz');
    // gzip inherits stderr, so `inShell` waits for it too. The Bash 3.2 of macOS could not `wait` for it.
    const { exitCode, stderr } = await inShell(
      `etcdsim run hello --set workload.count=5 --openmetrics >(gzip > ${file}) >/dev/null`,
    );
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    expect(gunzipSync(readFileSync(file)).toString()).toMatch(/^# TYPE [\s\S]*\n# EOF\n$/);
  });

  test('continues at the current offset', async () => {
    const folder = emptyFolder();
    symlinkSync('/proc/self/fd/3', join(folder, 'three'));
    if (!existsSync('/proc/self/fd')) return;
    await inShell(`cd ${folder}; { echo before >&3; etcdsim playground --out three; echo after >&3; } 3> file`);
    const text = readFileSync(join(folder, 'file'), 'utf8');
    expect([text.slice(0, 22), text.slice(-7)]).toEqual(['before\n<!doctype html>', '\nafter\n']);
  });

  test('treats a link to stdout like the file name -', { tags: 'slow' }, async () => {
    const folder = emptyFolder();
    symlinkSync('/proc/self/fd/1', join(folder, 'out'));
    if (!existsSync('/proc/self/fd')) return;
    const run = `cd ${folder}; etcdsim run hello --set workload.count=5`;
    for (const option of ['--report', '--openmetrics']) {
      const expected = await inShell(`${run} ${option} -`);
      expect(await inShell(`${run} ${option} out`)).toEqual(expected);
      await inShell(`${run} ${option} out > file`);
      expect(readFileSync(join(folder, 'file'), 'utf8') === expected.stdout).toBe(true);
    }
  });
});

describe.runIf(HAS_SYMLINKS)('writing through a symbolic link', () => {
  test.each(['there', 'not there yet'])('keeps the link and writes to a target that is %s', async (state) => {
    const folder = emptyFolder();
    mkdirSync(join(folder, 'reports'));
    mkdirSync(join(folder, 'deep/er'), { recursive: true });
    const real = join(folder, 'reports/real.html');
    if (state === 'there') writeFileSync(real, 'old');
    // Through a linked folder, from which .. is not the folder with the link.
    symlinkSync('deep/er', join(folder, 'linked'));
    symlinkSync('linked/../../reports/real.html', join(folder, 'first.html'));
    symlinkSync('first.html', join(folder, 'latest.html'));
    await writeWhole(join(folder, 'latest.html'), 'new');
    expect(readFileSync(real, 'utf8')).toBe('new');
    expect(lstatSync(join(folder, 'latest.html')).isSymbolicLink()).toBe(true);
    expect(lstatSync(join(folder, 'first.html')).isSymbolicLink()).toBe(true);
    expect(readdirSync(join(folder, 'reports'))).toEqual(['real.html']);
  });

  test.each([
    ['itself.html', /itself\.html: a symbolic link loop/],
    ['folder.html', /folder\.html: is a folder, expected a file/],
    ['nowhere/a.html', /there is no folder/],
    ['lost.html', /lost\.html: there is no folder .*gone/],
  ])('%s is refused before any work is done', async (name, words) => {
    const folder = emptyFolder();
    symlinkSync('itself.html', join(folder, 'itself.html'));
    symlinkSync('.', join(folder, 'folder.html'));
    symlinkSync('gone/a.html', join(folder, 'lost.html'));
    const { exitCode, stdout, stderr } = await invoke('run', 'hello', '--report', join(folder, name));
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toMatch(words);
  });

  test('keeps a link among the result files of a sweep', async () => {
    const folder = emptyFolder();
    writeFileSync(join(folder, 'elsewhere.csv'), 'old');
    mkdirSync(join(folder, 'out'));
    symlinkSync('../elsewhere.csv', join(folder, 'out/sweep.csv'));
    const sweep = ['sweep', 'hello', '--set', 'workload.count=5', '--replications', '2', '--jobs', '1', '--out'];
    expect((await invoke(...sweep, join(folder, 'out'))).exitCode).toBe(0);
    expect(lstatSync(join(folder, 'out/sweep.csv')).isSymbolicLink()).toBe(true);
    expect(readFileSync(join(folder, 'elsewhere.csv'), 'utf8')).toMatch(/^metric|^[\w.]+,/);
  });
});

describe('overwriting an existing file', () => {
  test('keeps its mode and its owner', async () => {
    const file = join(emptyFolder(), 'secret.html');
    writeFileSync(file, 'old');
    chmodSync(file, 0o640);
    if (isRoot) chownSync(file, 1234, 2345);
    const before = statSync(file);
    await writeWhole(file, 'new');
    const { mode, uid, gid, ino } = statSync(file);
    expect({ mode, uid, gid }).toEqual({ mode: before.mode, uid: before.uid, gid: before.gid });
    expect(ino).not.toBe(before.ino);
  });

  test.runIf(isRoot)("works for another user's file or folder if the file is writable", async () => {
    const folder = emptyFolder();
    const file = join(folder, 'shared.html');
    chmodSync(folder, 0o755);
    writeFileSync(file, 'a longer text than the new one');
    chmodSync(file, 0o666);
    await asNobody(() => writeWhole(file, ['n', 'ew']));
    chmodSync(folder, 0o777);
    expect(readFileSync(file, 'utf8')).toBe('new');
    await asNobody(() => writeWhole(file, ['new', 'er']));
    expect(readFileSync(file, 'utf8')).toBe('newer');
    expect(statSync(file)).toMatchObject({ uid: 0, mode: 0o100666 });
    expect(readdirSync(folder)).toEqual(['shared.html']);
  });

  test.runIf(isRoot)('fails without changing the file if it is read-only', async () => {
    const folder = emptyFolder();
    const file = join(folder, 'final.html');
    writeFileSync(file, 'final');
    chownSync(file, 65534, 65534);
    chownSync(folder, 65534, 65534);
    chmodSync(file, 0o444);
    await asNobody(() => expect(writeWhole(file, 'new')).rejects.toMatchObject({ code: 'EACCES', path: file }));
    expect(readFileSync(file, 'utf8')).toBe('final');
  });

  test('keeps the old content if writing fails partway', { tags: 'bash' }, async () => {
    const folder = emptyFolder();
    const file = join(folder, 'report.html');
    await invoke('playground', '--out', file);
    const old = readFileSync(file, 'utf8');
    function* unfinished() {
      yield 'new';
      throw new Error('a bug');
    }
    await expect(writeWhole(file, unfinished())).rejects.toThrow('a bug');
    // Files of more than 8 blocks are refused, as on a full disk.
    const { exitCode, stderr } = await inShell(`ulimit -f 8; etcdsim playground --out ${file}`);
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(/^error: .*report\.html: file too large/);
    expect(readFileSync(file, 'utf8') === old).toBe(true);
    expect(readdirSync(folder)).toEqual(['report.html']);
  });
});

test("files in pieces are written even if writeFile takes no pieces, as under Yarn's Plug'n'Play", {
  tags: 'long',
}, () => {
  const folder = emptyFolder();
  const preload = `
    const { promises } = require('node:fs');
    const { writeFile } = promises;
    promises.writeFile = (path, data, ...rest) =>
      typeof data === 'string' || ArrayBuffer.isView(data) ? writeFile(path, data, ...rest) : Promise.reject(new TypeError('pieces'));
  `;
  writeFileSync(join(folder, 'preload.cjs'), preload);
  const etcdsim = (command: string) =>
    execFileSync(process.execPath, ['--require', './preload.cjs', resolve('dist/main.js'), ...command.split(' ')], {
      cwd: folder,
      stdio: 'pipe',
    });
  etcdsim('sweep hello --vary delay=1ms,2ms --set workload.count=5 --jobs 1 --out delays');
  etcdsim('run hello --set workload.count=5 --openmetrics run.om');
  expect(readFileSync(join(folder, 'delays/runs.csv'), 'utf8')).toContain('put_latency_mean');
  expect(readFileSync(join(folder, 'run.om'), 'utf8')).toMatch(/# EOF\n$/);
});
