/*
 * All that `npm test` checks: lint, types, and every test. Its last line is `N passed, N failed`, with `, N skipped` where
 * some were; those are named above it. Lint counts as a test, and so do the types of each part.
 *
 *   node test/run.mjs [what vitest takes, such as a part of a path]
 *   node test/run.mjs --quick    leaves out long tests, further seeds, and what needs a build, a thread, a browser or a server
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { filesIn, hashOf } from '../scripts/file-hashes.mjs';
import { missingPrograms } from '../scripts/optional-programs.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const packages = createRequire(import.meta.url);

/** The script behind a package's command. */
function script(name, command = name) {
  const manifest = packages.resolve(`${name}/package.json`);
  const { bin } = packages(manifest);
  return join(dirname(manifest), typeof bin === 'string' ? bin : bin[command]);
}

const count = { passed: 0, failed: 0, skipped: 0 };
const failed = [];
const skipped = [];
const long = [];
const missing = missingPrograms();

/** Lint and type checks take a minute or two, even beside the tests. */
const CHECK_TIMEOUT_MS = 900_000;

/** Runs a check beside whatever else runs. Its output comes when it has ended. @returns whether it passed */
async function check(name, args) {
  const child = spawn(process.execPath, args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: CHECK_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  const output = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => output.push(text));
  const [status] = await once(child, 'close');
  console.log(`\n${name}\n${Buffer.concat(output)}`);
  count[status === 0 ? 'passed' : 'failed']++;
  if (status !== 0) failed.push(name);
  return status === 0;
}

const NEEDS_MORE = /dist\/|worker_threads|playwright|^(?:import|\}) .*'(?:node:child_process|[./]+processes\.js)'/m;

/** Whether a test, or what it imports from its neighbours, uses a build, a thread, a browser or a server. */
function needsMore(path, seen = new Set()) {
  if (seen.has(path)) return false;
  seen.add(path);
  const text = readFileSync(path, 'utf8');
  if (NEEDS_MORE.test(text)) return true;
  const imports = [...text.matchAll(/ from '(\.[^']*\.m?js)'/g)].map(([, name]) => join(dirname(path), name));
  const neighbours = imports.map((name) => (name.endsWith('.mjs') ? name : name.replace(/js$/, 'ts')));
  return neighbours.some((each) => /^(test|scripts)\b/.test(each) && existsSync(each) && needsMore(each, seen));
}

/** Files of which all tests are long. Single tests have `{ tags: 'long' }`. */
const IS_LONG = /@module-tag long\b/;
/** The longest tests over this are named after a quick run, so that nobody has to know about the mark before. */
const LONG_MS = 2000;

function quickTests() {
  const all = readdirSync('test', { recursive: true }).map((name) => join('test', name));
  return all.filter(
    (path) => path.endsWith('.test.ts') && !IS_LONG.test(readFileSync(path, 'utf8')) && !needsMore(path),
  );
}

/** vitest's own report, test by test, read back from its JSON. */
async function vitest(args) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-tests-'));
  try {
    const file = join(folder, 'report.json');
    const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${file}`];
    const run = spawn(process.execPath, [script('vitest'), 'run', '--mode', 'compiled', ...reporters, ...args], {
      stdio: 'inherit',
      env: { ...process.env, ETCDSIM_TEST_QUICK: isQuick ? '1' : '' },
    });
    const status = await new Promise((resolve) => run.on('close', resolve));
    const before = count.failed;
    for (const { name, status: fileStatus, assertionResults } of readReport(file)) {
      const path = relative(root, name);
      for (const test of assertionResults) {
        const title = `${path} > ${test.fullName}`;
        if (test.status === 'passed') {
          count.passed++;
          if (test.duration > LONG_MS) long.push({ title, ms: test.duration });
        } else if (test.status === 'failed') {
          count.failed++;
          failed.push(title);
        } else if (!isQuick || !test.tags.includes('long')) {
          count.skipped++;
          const needed = test.tags.filter((tag) => missing.includes(tag));
          skipped.push(needed.length > 0 ? `${title} (not installed: ${needed.join(', ')})` : title);
        }
      }
      // A file that does not load has no tests, and has failed.
      if (fileStatus === 'failed' && !assertionResults.some((test) => test.status === 'failed')) {
        count.failed++;
        failed.push(path);
      }
    }
    if (status !== 0 && count.failed === before) {
      count.failed++;
      failed.push('vitest itself: see above');
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).testResults;
  } catch {
    return [];
  }
}

process.chdir(root);
/** Its threads would repeat each other's work, and the tests keep all cores busy anyway. */
const TSC = [script('typescript-7', 'tsc'), '--singleThreaded'];
const isQuick = process.argv[2] === '--quick';
const filters = isQuick ? quickTests() : process.argv.slice(2);
const isWhole = isQuick || filters.length === 0;

/** V8 flags that speed up vue-tsc, which ends before most optimising has paid off. Later versions of V8 may not know them. */
const SHORT_LIVED =
  Number.parseInt(process.versions.v8, 10) <= 14
    ? ['--min-semi-space-size=128', '--max-semi-space-size=128', '--no-turbo-inlining']
    : [];
// Only for Node 20, as in src/cli/v8-flags.ts.
if (process.versions.v8.startsWith('11.')) SHORT_LIVED.push('--interrupt-budget=300000');

/** Holds the hash of the files with which the page's types last passed. */
const PAGE_CHECKED = 'node_modules/.cache/page-checked';

async function checkTypes() {
  // The page is checked against the types that this writes.
  await check('declarations of src/', [...TSC, '-p', 'tsconfig.build.json']);
  await Promise.all([check('types of src/ and the tests', [...TSC, '--noEmit', '-p', 'tsconfig.json']), checkPage()]);
}

/** The slowest check. The quick run does not repeat it if neither the page nor the types of src/ have changed. */
async function checkPage() {
  const read = ['src/page', 'dist/types', 'package-lock.json', 'tsconfig.json', 'tsconfig.page.json'];
  const hash = hashOf(read.filter(existsSync).flatMap(filesIn));
  if (isQuick && existsSync(PAGE_CHECKED) && readFileSync(PAGE_CHECKED, 'utf8') === hash) {
    console.log('\ntypes of the page\nunchanged since they passed');
    count.passed++;
    return;
  }
  const args = [...SHORT_LIVED, script('vue-tsc'), '--noEmit', '-p', 'tsconfig.page.json'];
  if (await check('types of the page', args)) writeFileSync(PAGE_CHECKED, hash);
}

/** Holds the hash of each file with which lint last passed. */
const LINTED = 'node_modules/.cache/linted.json';
/** If one of these has changed, so may the rules. */
const LINT_RULES = ['biome.json', 'package-lock.json'];
/** More names may not fit into a command line. */
const MAX_NAMED = 100;

/** The quick run looks only at files that have changed since lint passed. */
async function lint() {
  const listed = spawnSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    encoding: 'utf8',
    timeout: CHECK_TIMEOUT_MS,
  });
  const names = listed.status === 0 ? listed.stdout.split('\0') : [];
  // Git also lists deleted files, and other repositories inside this one.
  const files = names.filter((name) => existsSync(name) && statSync(name).isFile());
  const hashes = Object.fromEntries(files.map((file) => [file, hashOf([file])]));
  const before = isQuick && existsSync(LINTED) ? JSON.parse(readFileSync(LINTED, 'utf8')) : {};
  const changed = files.filter((file) => hashes[file] !== before[file]);
  const isAll = files.length === 0 || changed.length > MAX_NAMED || changed.some((file) => LINT_RULES.includes(file));
  // Without any name, Biome would check all files.
  const chosen = isAll ? ['.'] : ['package.json', ...changed];
  if (!(await check('lint', [script('@biomejs/biome', 'biome'), 'check', '--error-on-warnings', ...chosen]))) return;
  mkdirSync(dirname(LINTED), { recursive: true });
  writeFileSync(LINTED, JSON.stringify(hashes));
}

const checked = isWhole ? Promise.all([checkTypes(), lint()]) : undefined;
await vitest(isQuick ? ['--tags-filter', '!long', ...filters] : filters);
await checked;

if (isQuick) {
  for (const { title, ms } of long.sort((a, b) => b.ms - a.ms).slice(0, 3)) {
    console.log(`took ${(ms / 1000).toFixed(1)} s; { tags: 'long' } leaves it out here: ${title}`);
  }
}
for (const title of skipped) console.log(`skipped: ${title}`);
for (const title of failed) console.log(`failed: ${title}`);
console.log(`${count.passed} passed, ${count.failed} failed${count.skipped > 0 ? `, ${count.skipped} skipped` : ''}`);
process.exitCode = count.failed > 0 ? 1 : 0;
