/*
 * npm run build: builds the program, the playground and the types in dist/, unless they were built from the same files.
 *
 * npm builds when it installs (`prepare`), and again before anything that uses dist/. Only the first build does any work.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runSteps } from './bundling/steps.ts';
import { filesIn, hashOf } from './file-hashes.ts';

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
  'scripts/accuracy',
  'scripts/build.ts',
  'scripts/bundling',
  'src',
  'tsconfig.json',
];
/** Stores the hash of the sources that dist/ was built from. */
const STAMP = 'dist/.built-from';
/** What belongs in dist/. A build removes everything else, such as the single modules that releases up to 2.1 wrote there. */
const OUTPUTS = ['.tsbuildinfo', 'commit', 'declarations', 'for-tests', 'main.js', 'playground', 'program', 'types'];

const STEPS = [
  'npm run --silent declarations',
  'node node_modules/vite/bin/vite.js build --logLevel warn --config config/vite.program.config.ts',
  'npm run --silent page',
];

/** Brings dist/ up to date. The current folder must be the project's root. @returns an exit code */
export async function buildDist(): Promise<number> {
  mkdirSync('dist', { recursive: true });
  writeFileSync('dist/commit', commit());

  // The playground links to the repository that publishes it.
  const hash = hashOf(SOURCES.flatMap(filesIn).filter(isRead), process.env.GITHUB_REPOSITORY);
  if (existsSync(STAMP) && readFileSync(STAMP, 'utf8') === hash) return 0;

  // This also removes the stamp, so that a failed build is repeated.
  for (const name of readdirSync('dist')) if (!OUTPUTS.includes(name)) rmSync(`dist/${name}`, { recursive: true });
  const { exitCode, output } = await runSteps(STEPS);
  process.stderr.write(output);
  if (exitCode !== 0) return exitCode;

  // Loading TypeScript takes longer than a build that has nothing to do.
  (await import('./bundling/types.ts')).writePublicTypes();
  copyFileSync('src/main.ts', 'dist/main.js');
  writeFileSync(STAMP, hash);
  return 0;
}

/** A run of the main job leaves reports among the results, which the build does not read. */
function isRead(file: string): boolean {
  return !/^results.*(machine\.json|\.html)$/.test(file);
}

/** The first eight digits of the current commit. Empty unless this folder is the root of a Git repository. */
function commit(): string {
  const git = (...args: readonly string[]): string | undefined => {
    const { status, stdout } = spawnSync('git', args, { encoding: 'utf8', timeout: 600_000 });
    return status === 0 ? stdout.trim() : undefined;
  };
  if (git('rev-parse', '--show-prefix') !== '') return '';
  const isChanged = git('status', '--porcelain', '--untracked-files=no', '--', ...SOURCES) !== '';
  return `${git('rev-parse', '--short=8', 'HEAD') ?? ''}${isChanged ? '-changed' : ''}`;
}

if (import.meta.main) {
  process.chdir(fileURLToPath(new URL('..', import.meta.url)));
  const isInstallation = process.env.npm_lifecycle_event === 'prepare';
  if (isInstallation && !existsSync('node_modules/typescript')) {
    console.error('etcdsim is not built, since its development dependencies are not installed. Run: npm ci');
    // An installation without them is fine, but a package without the program is useless.
    process.exit(['pack', 'publish'].includes(process.env.npm_command ?? '') ? 1 : 0);
  }
  process.exitCode = await buildDist();
}
