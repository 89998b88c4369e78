// The invariants that `etcdsim check` evaluates at every event. Reads the compiled code in dist/.

import { markdownTable } from './results.mjs';

export async function invariantsTable() {
  const { invariants } = await import(new URL('../../dist/checking/invariants/index.js', import.meta.url).href);
  return markdownTable(
    ['property', 'meaning'],
    invariants.map(({ property, meaning }) => [property, meaning]),
  );
}
