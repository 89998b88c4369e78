// node scripts/audit-planted.ts [--count N] [--seed TEXT]
//
// Plants each mistake of audit/planted.ts in a copy of the sources, and audits up to N drawn scenarios until a sentence is false.

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { type Audit, FAMILIES, type Family } from './audit/audit.ts';
import { type Build, loadBuild } from './audit/build.ts';
import { PLANTED, type PlantedMistake } from './audit/planted.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const { values: options } = parseArgs({
  options: { count: { type: 'string', default: '40' }, seed: { type: 'string', default: 'planted' } },
});
Object.assign(process.env, { ETCDSIM_CACHE: 'off', NO_COLOR: '1' });
const original = loadBuild(ROOT);

/** Makes `folder` a checkout with one mistake. */
function plant(folder: string, [, , file, right, wrong]: PlantedMistake): void {
  mkdirSync(folder);
  cpSync(join(ROOT, 'src'), join(folder, 'src'), { recursive: true });
  for (const name of ['package.json', 'node_modules', 'scenarios', 'models'])
    symlinkSync(join(ROOT, name), join(folder, name));
  const path = join(folder, 'src', file);
  const code = readFileSync(path, 'utf8');
  if (!code.includes(right)) throw new Error(`${file} does not contain ${right}`);
  writeFileSync(
    path,
    code.replace(right, () => wrong),
  );
}

/** The first sentence that is false with the mistake, in a scenario that has no false sentence without it. */
async function firstFalseSentence(build: Build, family: Family): Promise<string | undefined> {
  const falseIn = ({ sentences }: Audit) => sentences.find(({ result }) => result === 'false');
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
    const folder = join(work, String(i));
    plant(folder, planted);
    const build = loadBuild(folder);
    const sentence = await firstFalseSentence({ ...build, runsOf: original.runsOf }, family);
    console.log(sentence === undefined ? `missed: ${mistake}` : `found: ${mistake}\n  ${sentence}`);
    if (sentence !== undefined) foundCount++;
  }
} finally {
  rmSync(work, { recursive: true });
}
console.log(`The auditor found ${foundCount} of ${PLANTED.length} mistakes.`);
