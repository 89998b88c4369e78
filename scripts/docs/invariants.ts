// The invariants that `etcdsim check` evaluates at every event, and the precautions that it takes.

import { markdownTable } from './results.ts';

export async function invariantsTable() {
  const { invariants } = await import('../../src/checking/invariants/index.ts');
  return markdownTable(
    ['property', 'meaning'],
    invariants.map(({ property, meaning }) => [property, meaning]),
  );
}

export async function precautionsTable() {
  const { PRECAUTIONS } = await import('../../src/search/core/precautions.ts');
  return markdownTable(
    ['name', 'the driver', 'without it'],
    Object.entries(PRECAUTIONS).map(([name, { measure, fault }]) => [`\`${name}\``, measure, fault]),
  );
}

/** The settings that a property test can fix, and the levels of the search that have them. */
export async function checkSettingsTable() {
  const built = (path) => import(`../../src/${path}`);
  const { CORE_SETTINGS, MEMBER_SETTINGS } = await built('tools/check/setting-names.ts');
  const { SETTINGS_OF_BOTH_LEVELS } = await built('search/core/random-cluster.ts');
  const levelsOf = (name) => {
    if (SETTINGS_OF_BOTH_LEVELS.includes(name)) return 'both';
    return [name in MEMBER_SETTINGS && 'members', name in CORE_SETTINGS && 'core'].filter(Boolean).join(', ');
  };
  return markdownTable(
    ['setting', 'level', 'meaning', 'in a scenario'],
    Object.entries({ ...MEMBER_SETTINGS, ...CORE_SETTINGS }).map(([name, { meaning, scenarioKey }]) => [
      `\`${name}\``,
      levelsOf(name),
      meaning,
      scenarioKey === undefined ? '' : `\`${scenarioKey}\``,
    ]),
  );
}
