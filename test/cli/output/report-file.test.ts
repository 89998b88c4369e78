import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { embeddedPlugIns } from '../../../src/cli/output/report-file.ts';
import type { PlugInDescription } from '../../../src/host/plug-ins/index.ts';
import { emptyFolder } from '../invoke.ts';

/** Whether a report can embed a plug-in that imports this name from etcdsim. */
function canEmbed(name: string) {
  const file = join(emptyFolder(), 'mine.mjs');
  writeFileSync(file, `import { ${name} } from 'etcdsim';\nexport default ${name}({ name: 'mine' });\n`);
  return embeddedPlugIns([{ file } as PlugInDescription]).missing.length === 0;
}

test.each(['balancer', 'fault', 'invariant', 'variant', 'workload'])(
  'a report embeds a plug-in that uses %s()',
  (name) => {
    expect(canEmbed(name)).toBe(true);
  },
);

test('a report does not embed a plug-in that needs the library', () => {
  expect(canEmbed('run')).toBe(false);
});
