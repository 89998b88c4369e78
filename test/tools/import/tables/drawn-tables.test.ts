import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { UsageError } from '../../../../src/cli/failure.ts';
import { importCluster } from '../../../../src/tools/import/imported.ts';
import { inputsOfKind } from '../../../../src/tools/import/parsed-input.ts';
import { readFiles } from '../../../../src/tools/import/sources/files.ts';
import { emptyFolder } from '../../../empty-folder.ts';
import { SEEDS, Sometimes } from '../../../seeds.ts';
import { importTable, memberList } from './cluster.ts';
import { type DrawnFiles, drawnFiles } from './drawn-files.ts';
import { drawnTables } from './drawn-tables.ts';

test.for(SEEDS)(
  'a drawn table gives its RTTs, or a message that names the cause (seed %i)',
  { tags: 'slow' },
  async (seed) => {
    const sometimes = new Sometimes('read', 'warned', 'refused');
    const property = fc.property(drawnTables, ({ members, rttsMs, text, cause }) => {
      let result: ReturnType<typeof importTable>;
      try {
        result = importTable(text, members);
      } catch (error) {
        if (!(error instanceof UsageError) || cause === undefined) throw error;
        sometimes.saw('refused');
        expect(error.message).toMatch(cause);
        return;
      }
      // A twin's delays have three digits.
      const isRight = result.rttsMs.every((ms, i) => Math.abs(ms / rttsMs[i]! - 1) < 0.006);
      sometimes.saw(isRight ? 'read' : 'warned');
      if (isRight) return;
      expect(cause, `the RTTs are ${result.rttsMs}`).toBeDefined();
      expect(result.warnings.join('\n')).toMatch(cause!);
    });
    await fc.assert(property, { seed, numRuns: 150 });
    expect(sometimes.missing()).toEqual([]);
  },
);

/** Saves the files in a folder, and imports that folder. */
function importFolder({ members, table, notes = '' }: DrawnFiles, folder: string) {
  writeFileSync(join(folder, 'members.txt'), memberList(members));
  writeFileSync(join(folder, 'rtt.txt'), table);
  writeFileSync(join(folder, 'notes.txt'), notes);
  const { parsedInputs, warnings } = importCluster(readFiles([folder], () => {}));
  const trips = inputsOfKind(parsedInputs, 'round-trip');
  /** The distinct RTTs that were read for a pair, in either direction. */
  const between = (...ends: readonly string[]): number[] => [
    ...new Set(trips.filter(({ from, to }) => ends.includes(from) && ends.includes(to)).map(({ us }) => us / 1000)),
  ];
  return {
    rttsMs: members.flatMap((a, i) => members.slice(i + 1).map((b) => between(a, b))),
    warnings: warnings.join('\n'),
  };
}

test.for(SEEDS)(
  'a drawn folder with a table and notes gives its RTTs, or a message that names the cause (seed %i)',
  { tags: 'slow' },
  async (seed) => {
    const folder = emptyFolder();
    const sometimes = new Sometimes('read', 'refused', 'value missing', 'notes left out');
    const property = fc.property(drawnFiles, (files) => {
      let result: ReturnType<typeof importFolder>;
      try {
        result = importFolder(files, folder);
      } catch (error) {
        if (!(error instanceof UsageError) || files.cause === undefined) throw error;
        sometimes.saw('refused');
        expect(error.message).toMatch(files.cause);
        return;
      }
      const { rttsMs, warnings } = result;
      expect(rttsMs).toEqual(files.rttsMs.map((ms) => (ms === 0 ? [] : [ms])));
      sometimes.saw('read');
      sometimes.saw('value missing', warnings.includes('has no time between'));
      sometimes.saw('notes left out', warnings.includes('looks like prose'));
    });
    await fc.assert(property, { seed, numRuns: 400 });
    expect(sometimes.missing()).toEqual([]);
  },
);
