import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import {
  describeDifference,
  differingFields,
  type Recording,
  replay,
} from '../../../scripts/differential/comparison.ts';
import { INTENDED_DIFFERENCES } from '../../../scripts/differential/intended.ts';
import { shifted } from '../../../scripts/differential/offsets.ts';
import { unreachedParts } from '../../../scripts/differential/search.ts';
import { mutants } from '../../../src/checking/mutants/index.ts';
import { emptyFolder } from '../../empty-folder.ts';
import { buildGoProgram } from '../../go-programs.ts';
import { execFile } from '../../processes.ts';

/*
 * Compares the simulated server with etcd; see scripts/differential/README.md. Each file in recordings/ has a few steps and the
 * responses of real members. `mutant-NAME.json` is the shrunk sequence that the search found with that mutant.
 */

const FOLDER = fileURLToPath(new URL('recordings', import.meta.url));
const SCRIPT = fileURLToPath(new URL('../../../scripts/differential.ts', import.meta.url));
const FILES = readdirSync(FOLDER);

const read = (file: string): Recording => JSON.parse(readFileSync(join(FOLDER, file), 'utf8'));

describe('replaying recordings of real members', () => {
  it.each(FILES)('gives the recorded responses for %s', async (file) => {
    const recording = read(file);
    const { compared, difference } = await replay(recording);
    expect(difference && describeDifference(difference)).toBeUndefined();
    expect(compared).toHaveLength(recording.observations.length);
  });

  it.each(FILES.filter((file) => file.startsWith('mutant-')))('detects the mutant in %s', async (file) => {
    const { overrides } = mutants.find(({ name }) => file === `mutant-${name}.json`)!;
    expect((await replay(read(file), { overrides })).difference).toBeDefined();
  });

  it('exercises every intended difference that is compared', async () => {
    const results = await Promise.all(FILES.map((file) => replay(read(file))));
    const steps = results.flatMap(({ compared }) => compared);
    const unused = INTENDED_DIFFERENCES.filter(
      ({ covers }) =>
        covers !== undefined &&
        !steps.some((step) => differingFields(step.simulated, step.real).some((field) => covers(field, step))),
    );
    expect(unused.map(({ what }) => what)).toEqual([]);
  });

  it('reports which field differs', async () => {
    const changed = JSON.stringify(read('keys-only-with-leases.json')).replace('"version":1', '"version":2');
    const { difference } = await replay(JSON.parse(changed));
    expect(difference?.fields).toEqual([{ path: 'outcome.kvs.0.version', simulated: 1, real: 2 }]);
  });
});

it('a revision offset shifts revisions, but not revision 0 or other numbers', () => {
  const compares = (operand: number) => [
    { target: 'mod', operand },
    { target: 'create', operand: 0 },
    { target: 'version', operand: 2 },
  ];
  const offsets = { revision: 500, term: 0, index: 0 };
  expect(shifted({ revision: 3, limit: 3, compares: compares(2) }, offsets, 1)).toEqual({
    revision: 503,
    limit: 3,
    compares: compares(502),
  });
});

// Building etcd takes minutes if Go's cache is empty.
it('the simulated server gives the same responses as real members', {
  tags: ['go', 'slow'],
}, async () => {
  const etcd = buildGoProgram('driver/server', emptyFolder());
  const themes = 'calls,calls,limits,calls,quota';
  const { stdout } = await execFile(process.execPath, [SCRIPT, '--etcd', etcd, '--steps', '1000', '--themes', themes]);
  expect(stdout).toMatch(/: \d{4} steps in \d+ sequences without a difference/);
});

it('a short search names the parts of the grammar that it did not reach', () => {
  const { themes, kinds } = unreachedParts({ sequences: 25, stepsByKind: { put: 100 } });
  expect(themes).toEqual(['expiry', 'membership', 'quota']);
  expect(kinds).toEqual(expect.arrayContaining(['await-expiry', 'change-members', 'disarm', 'range']));
  expect(kinds).not.toContain('put');
});
