// npm run audit -- [FAMILY...] [--count N] [--seed TEXT] [--from N] [--checkout FOLDER] [--all]
//
// Checks each printed sentence of drawn scenarios against their runs; see audit/README.md. The exit code is 1 if a sentence is false,
// or has no rule.

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { FAMILIES, type Family, failedSentences } from './audit/audit.ts';
import { loadBuild } from './audit/build.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '20' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string', default: 'audit' },
    checkout: { type: 'string', default: fileURLToPath(new URL('..', import.meta.url)) },
    all: { type: 'boolean' },
  },
});
Object.assign(process.env, { ETCDSIM_CACHE: 'off', ETCDSIM_COLUMNS: '100000', NO_COLOR: '1' });
const isFamily = (name: string): name is Family => Object.hasOwn(FAMILIES, name);
const families = (positionals.length > 0 ? positionals : Object.keys(FAMILIES)).filter(isFamily);
const unknown = positionals.find((name) => !isFamily(name));
if (unknown !== undefined) {
  console.error(`error: no family "${unknown}"\nhint: choose from ${Object.keys(FAMILIES).join(', ')}`);
  process.exit(2);
}
const build = loadBuild(options.checkout);

const noCounts = () => ({ outputs: 0, 'with a false sentence': 0, true: 0, imprecise: 0, false: 0, unchecked: 0 });
const tally: Record<string, ReturnType<typeof noCounts>> = {};
for (const family of families) {
  const counts = noCounts();
  for (let i = 0; i < Number(options.count); i++) {
    const name = `${options.seed}-${Number(options.from) + i}`;
    const audit = await FAMILIES[family](build, name);
    for (const { sentence, result, note } of audit.sentences) {
      counts[result]++;
      const remark = result !== 'true' && note ? ` [${note}]` : '';
      if (options.all || result !== 'true') console.log(`${name}: ${result}: ${sentence}${remark}`);
    }
    if (failedSentences(audit).length > 0) console.log(`${name}: ${audit.input}`);
    counts.outputs++;
    if (audit.sentences.some(({ result }) => result === 'false')) counts['with a false sentence']++;
  }
  tally[family] = counts;
}
console.table(tally);
process.exitCode = Object.values(tally).some((counts) => counts.false + counts.unchecked > 0) ? 1 : 0;
