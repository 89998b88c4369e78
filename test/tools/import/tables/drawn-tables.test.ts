import fc from 'fast-check';
import { expect, test } from 'vitest';
import { UsageError } from '../../../../src/cli/failure.js';
import { SEEDS, Sometimes } from '../../../seeds.js';
import { importTable } from './cluster.js';
import { drawnTables } from './drawn-tables.js';

test.for(SEEDS)(
  'a drawn table gives its RTTs, or a message that names the cause (seed %i)',
  { tags: 'long' },
  (seed) => {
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
    fc.assert(property, { seed, numRuns: 150 });
    expect(sometimes.missing()).toEqual([]);
  },
);
