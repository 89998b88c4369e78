// How many bugs `etcdsim check` finds, from results/seeded-bugs/ and results/check-power/.

import { readFileSync } from 'node:fs';
import { mutants } from '../../dist/checking/mutants/index.js';
import { markdownTable, versionOf } from './results.mjs';

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

export function checkPowerTable() {
  const seeded = JSON.parse(read('results/seeded-bugs/mutants.json'));
  const labels = JSON.parse(read('scripts/mutation/labels.json'));
  const mutations = read('results/check-power/mutations.jsonl').trim().split('\n').map(JSON.parse);
  const outcomes = [
    ...seeded.map(({ seed, run }) => [`built-in mutants, seed ${seed}`, run === undefined ? 'missed' : 'found']),
    // A survivor without a label counts as missed.
    ...mutations.map(({ id, half, result }) => [
      `mechanical, ${half} half`,
      result === 'survived' ? (labels[id]?.split(':')[0] ?? 'missed') : result,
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

${measuredWith(versionOf('seeded-bugs'), JSON.parse(read('results/check-power/manifest.json')))}
\`etcdsim list mutants\` also has ${equivalents} equivalent changes, which must never be reported.`;
  return missed.size === 0 ? table : `${table}\n\nMissed with some seed: ${[...missed].join(', ')}.`;
}

/** Says which versions the table stands for. `repeated` is a later check of only the found changes. */
export function measuredWith(mutantsVersion, { version, repeated }) {
  const measured =
    mutantsVersion === version
      ? `All rows were measured with etcdsim ${version}.`
      : `The built-in mutants were measured with etcdsim ${mutantsVersion}. The rows of the mechanical changes are from their last full measurement, with ${version}.`;
  if (repeated === undefined) return measured;
  const gone =
    repeated.gone === 0
      ? ''
      : ` Another ${repeated.gone} can no longer be made, since their source lines have changed.`;
  const lost = (repeated.lost ?? []).map((reason) => ` One was lost: ${reason}.`).join('');
  return `${measured}\nWith ${repeated.version}, only the found changes were repeated, and ${repeated.found} were found again.${lost}${gone}`;
}
