// How many bugs `etcdsim check` finds, from results/seeded-bugs/ and results/check-power/.

import { readFileSync } from 'node:fs';
import { mutants } from '../../src/checking/mutants/index.ts';
import { journalRows } from '../mutation/journal.ts';
import { KNOWN_LOSSES } from '../mutation/known-losses.ts';
import type { PublishedBugSearch } from '../mutation/published-bugs.ts';
import type { MutantSearch } from '../mutation/seeded-bugs.ts';
import { markdownTable, readJson, versionOf } from './results.ts';

const LABELS = new URL('../mutation/labels.json', import.meta.url);

/** The versions in results/check-power/manifest.json. */
interface MutationManifest {
  readonly version: string;
  readonly repeated?: { readonly version: string; readonly gone: number };
}

export function checkPowerTable(): string {
  const seeded = readJson<MutantSearch[]>('seeded-bugs/mutants.json');
  const labels: Readonly<Record<string, string>> = JSON.parse(readFileSync(LABELS, 'utf8'));
  const outcomes = [
    ...seeded.map(({ seed, run }) => [`built-in mutants, seed ${seed}`, run === undefined ? 'missed' : 'found']),
    // A change that today's search no longer finds is a survivor too. A survivor without a label counts as missed.
    ...journalRows().map(({ id, half, result }) => [
      `mechanical, ${half} half`,
      result === 'survived' || id in KNOWN_LOSSES ? (labels[id]?.split(':')[0] ?? 'missed') : result,
    ]),
  ];
  const rows = [...new Set(outcomes.map(([name]) => name))].map((name) => {
    const own = outcomes.filter(([each]) => each === name);
    const counts = ['crashed', 'found', 'harmless', 'missed'].map(
      (kind) => own.filter(([, each]) => each === kind).length,
    );
    return [name, own.length, ...counts].map(String);
  });
  const missed = new Set(seeded.filter(({ run }) => run === undefined).map(({ mutant }) => `\`${mutant}\``));
  const equivalents = mutants.filter(({ equivalent }) => equivalent).length;
  const table = `${markdownTable(['changes', 'number', 'crashed', 'found', 'harmless', 'missed'], rows)}

${measuredWith(versionOf('seeded-bugs'), readJson('check-power/manifest.json'))}
\`etcdsim list mutants\` also has ${equivalents} equivalent changes, which must never be reported.`;
  return missed.size === 0 ? table : `${table}\n\nMissed with some seed: ${[...missed].join(', ')}.`;
}

/** Says which versions the table stands for. `repeated` is a later check of only the found changes. */
export function measuredWith(mutantsVersion: string, { version, repeated }: MutationManifest): string {
  if (mutantsVersion === version && repeated === undefined) return `All rows were measured with etcdsim ${version}.`;
  const again = repeated === undefined ? '' : `, and the found ones again with ${repeated.version}`;
  const gone = repeated?.gone ? `, except ${repeated.gone} whose source lines have changed` : '';
  return `The built-in mutants were measured with etcdsim ${mutantsVersion}. All mechanical changes were measured with ${version}${again}${gone}.`;
}

/** How many of its searches found each imitation of a published bug, from results/published-bugs/. */
export function publishedBugsTable(): string {
  const searches = Map.groupBy(readJson<PublishedBugSearch[]>('published-bugs/searches.json'), ({ bug }) => bug);
  const rows = [...searches.values()].map((own) => {
    const { imitates, isHeldOut } = own[0]!;
    return [
      imitates,
      isHeldOut ? 'yes' : 'no',
      `${own.filter(({ result }) => result === 'found').length} of ${own.length}`,
    ];
  });
  return markdownTable(['bug', 'held out', 'found in'], rows);
}
