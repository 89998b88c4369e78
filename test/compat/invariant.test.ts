import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { expectationOf } from '../../src/compat/event-names.js';
import type { Invariant } from '../../src/index.js';
import { emptyFolder, typed } from '../cli/invoke.js';

const expectation = (source: string, declared = {}) => expectationOf(declared as Invariant, source);

describe('detecting the event names that an invariant uses', () => {
  test.for([
    "if (event.kind === 'restart') restarts++;",
    'if ("log-append" !== e?.kind) return;',
    'after({ kind }) { if (kind == `crash`) down++; }',
    "switch (event.kind) { case 'applied': case 'kv-hash': break; }",
    "['crash', 'restart'].includes(event.kind)",
    "new Set(['vote-persisted']).has(event.kind)",
    'const handlers = { crash(event) {} }; handlers[event.kind]?.(event);',
    "if (e.kind === 'commit-advanced') return 'committed'; // e.kind === 'started'",
    "const quote = /['\"]/; if (e.kind === 'crash') return 'http://example';",
  ])('detects the original names in %s', (source) => {
    expect(expectation(source)).toMatchObject({ names: 'original', warning: undefined });
  });

  test.for([
    '// TODO: compare a digest too',
    "// See also the 'crash' fault.",
    "/* Once, this was\n event.kind === 'restart'. */",
    `const meaning = "not after event.kind === 'crash'";`,
    "const help = `\n case 'log-append':\n`;",
    "const pattern = /kind === 'crash'/;",
    "if (e.kind === 'crashed') return 'crash';",
  ])('detects the current names even if the source contains %s', (addition) => {
    expect(expectation(`if (e.kind === 'applied') count++;\n${addition}`)).toEqual(expectation(''));
    expect(expectation('')).toMatchObject({ names: 'current', alsoAs: [], warning: undefined });
  });

  test('warns about an ambiguous name unless the invariant declares eventNames', () => {
    const source = "const WANTED = 'restart'; if (e.kind === WANTED) count++;";
    expect(expectation(source)).toMatchObject({
      names: 'current',
      alsoAs: ['restart'],
      warning: expect.stringContaining('eventNames'),
    });
    expect(expectation(source, { eventNames: 'current' })).toEqual(expectation(''));
    expect(expectation(source, { eventNames: 'original' })).toMatchObject({ names: 'original', warning: undefined });
  });

  test('warns if original and current names are mixed', () => {
    expect(expectation("e.kind === 'crash' || e.kind === 'started'").warning).toContain('never gets it');
  });
});

describe('a run that violates a plug-in invariant', { tags: 'long' }, () => {
  const NO_WRITES = "if (e.kind === 'applied' && e.entry.dataBytes > 0) return 'a write';";

  function run(body: string, addition = '') {
    const folder = emptyFolder();
    const invariant = `{ property: 'Mine', meaning: 'is mine', start: () => ({ after(e) { ${body} } }) }`;
    writeFileSync(join(folder, 'mine.mjs'), `export default ${invariant};\n${addition}\n`);
    return typed('etcdsim run hello --invariant ./mine.mjs', folder);
  }

  test.for(['', '// TODO: compare a digest too', "const fault = 'crash';", 'const digest = 0;'])(
    'exits with 1 regardless of unrelated code in the file: %s',
    async (addition) => {
      expect((await run(NO_WRITES, addition)).exitCode).toBe(1);
    },
  );

  test('exits with 1 if the invariant uses the old field `digest`', async () => {
    expect((await run("if (e.kind === 'applied' && e.entry.digest > 0) return 'a digest';")).exitCode).toBe(1);
  });

  test('exits with 1 and warns if the invariant keeps an old event name in a variable', async () => {
    const { exitCode, stderr } = await run("if (e.kind === WANTED) return 'seen';", "const WANTED = 'log-append';");
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/^warning: .*mine\.mjs: cannot tell .*"log-append"/m);
  });
});
