/*
 * Builds everything in dist/, unless it was built from the same files: the modules, their types, the program and the playground.
 *
 * npm builds when it installs (`prepare`), and again before it starts, tests or packs. Only the first build does any work.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runSteps } from './bundling/steps.ts';
import { filesIn, hashOf } from './file-hashes.ts';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

/** The inputs of the build. */
const SOURCES = [
  'LICENSE',
  'config',
  'measurements',
  'licenses',
  'models',
  'package-lock.json',
  'package.json',
  'results/reproduce',
  'scenarios',
  'scripts/build.ts',
  'scripts/bundling',
  'src',
  'tsconfig.json',
];
/** Stores the hash of the sources that dist/ was built from. */
const STAMP = 'dist/.built-from';

/** A run of the main job leaves reports among the results, which the build does not read. */
const isRead = (file) => !/^results.*(machine\.json|\.html)$/.test(file);

/** The first eight digits of the current commit. Empty unless this folder is the root of a Git repository. */
function commit() {
  const git = (...args) => {
    const { status, stdout } = spawnSync('git', args, { encoding: 'utf8' });
    return status === 0 ? stdout.trim() : undefined;
  };
  if (git('rev-parse', '--show-prefix') !== '') return '';
  const isChanged = git('status', '--porcelain', '--untracked-files=no', '--', ...SOURCES) !== '';
  return `${git('rev-parse', '--short=8', 'HEAD') ?? ''}${isChanged ? '-changed' : ''}`;
}

const isInstallation = process.env.npm_lifecycle_event === 'prepare';
if (isInstallation && !existsSync('node_modules/typescript')) {
  console.error('etcdsim is not built, since its development dependencies are not installed. Run: npm ci');
  // An installation without them is fine, but a package without the program is useless.
  process.exit(['pack', 'publish'].includes(process.env.npm_command) ? 1 : 0);
}

mkdirSync('dist', { recursive: true });
writeFileSync('dist/commit', commit());

// The playground links to the repository that publishes it.
const hash = hashOf(SOURCES.flatMap(filesIn).filter(isRead), process.env.GITHUB_REPOSITORY);
if (!existsSync(STAMP) || readFileSync(STAMP, 'utf8') !== hash) {
  rmSync(STAMP, { force: true });
  const { exitCode, output } = await runSteps(['modules', 'program', 'page'].map((name) => `npm run --silent ${name}`));
  process.stderr.write(output);
  process.exitCode = exitCode;
  if (exitCode === 0) {
    (await import('./bundling/types.ts')).writePublicTypes();
    copyFileSync('src/main.ts', 'dist/main.js');
    writeFileSync(STAMP, hash);
  }
}
