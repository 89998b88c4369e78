// The invariants that `etcdsim check` evaluates at every event, and the precautions that it takes. Reads the compiled code in dist/.

import { markdownTable } from './results.mjs';

export async function invariantsTable() {
  const { invariants } = await import(new URL('../../dist/checking/invariants/index.js', import.meta.url).href);
  return markdownTable(
    ['property', 'meaning'],
    invariants.map(({ property, meaning }) => [property, meaning]),
  );
}

export async function precautionsTable() {
  const { PRECAUTIONS } = await import(new URL('../../dist/search/core/precautions.js', import.meta.url).href);
  return markdownTable(
    ['name', 'the driver', 'without it'],
    Object.entries(PRECAUTIONS).map(([name, { measure, fault }]) => [`\`${name}\``, measure, fault]),
  );
}
