// node scripts/audit-planted.ts [--count N] [--seed TEXT]
//
// Plants each mistake of audit/planted.ts in a copy of the build, and audits up to N drawn scenarios until a sentence is false.

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const { values: options } = parseArgs({
  options: { count: { type: 'string', default: '40' }, seed: { type: 'string', default: 'planted' } },
});
Object.assign(process.env, { ETCDSIM_CACHE: 'off', NO_COLOR: '1' });
const { FAMILIES } = await import('./audit/audit.ts');
const { loadBuild } = await import('./audit/build.ts');
const { PLANTED } = await import('./audit/planted.ts');
const original = await loadBuild(join(ROOT, 'dist'), (url) => import(url));

/** Copies the compiled modules into `folder`, with one mistake. */
function plant(folder, [, , file, right, wrong]) {
  mkdirSync(folder);
  cpSync(join(ROOT, 'dist'), join(folder, 'dist'), { recursive: true });
  for (const name of ['package.json', 'node_modules', 'scenarios', 'models'])
    symlinkSync(join(ROOT, name), join(folder, name));
  const path = join(folder, 'dist', file);
  const code = readFileSync(path, 'utf8');
  if (!code.includes(right)) throw new Error(`${file} does not contain ${right}`);
  writeFileSync(
    path,
    code.replace(right, () => wrong),
  );
  return join(folder, 'dist');
}

/** The first sentence that is false with the mistake, in a scenario that has no false sentence without it. */
async function firstFalseSentence(build, family) {
  const falseIn = ({ sentences }) => sentences.find(({ result }) => result === 'false');
  for (let i = 1; i <= Number(options.count); i++) {
    const name = `${options.seed}-${i}`;
    const found = falseIn(await FAMILIES[family](build, name));
    if (found !== undefined && falseIn(await FAMILIES[family](original, name)) === undefined)
      return `${name}: ${found.sentence}`;
  }
  return undefined;
}

const work = mkdtempSync(join(tmpdir(), 'planted-'));
let foundCount = 0;
try {
  for (const [i, planted] of PLANTED.entries()) {
    const [mistake, family] = planted;
    const build = await loadBuild(plant(join(work, String(i)), planted), (url) => import(url));
    const sentence = await firstFalseSentence({ ...build, runsOf: original.runsOf }, family);
    console.log(sentence === undefined ? `missed: ${mistake}` : `found: ${mistake}\n  ${sentence}`);
    if (sentence !== undefined) foundCount++;
  }
} finally {
  rmSync(work, { recursive: true });
}
console.log(`The auditor found ${foundCount} of ${PLANTED.length} mistakes.`);
