// The invariants that `etcdsim check` evaluates at every event, and the precautions that it takes.

import { invariants } from '../../src/checking/invariants/index.ts';
import { PRECAUTIONS } from '../../src/search/core/precautions.ts';
import { SETTINGS_OF_BOTH_LEVELS } from '../../src/search/core/random-cluster.ts';
import { CORE_SETTINGS, MEMBER_SETTINGS } from '../../src/tools/check/setting-names.ts';
import { markdownTable } from './results.ts';

export function invariantsTable(): string {
  return markdownTable(
    ['property', 'meaning'],
    invariants.map(({ property, meaning }) => [property, meaning]),
  );
}

export function precautionsTable(): string {
  return markdownTable(
    ['name', 'the driver', 'without it'],
    Object.entries(PRECAUTIONS).map(([name, { measure, fault }]) => [`\`${name}\``, measure, fault]),
  );
}

/** The settings that a property test can fix, and the levels of the search that have them. */
export function checkSettingsTable(): string {
  const levelsOf = (name: string): string => {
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
