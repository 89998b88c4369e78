import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** A file of examples/, whole. */
export const exampleFile = (name) => () => {
  const text = readFileSync(fileURLToPath(new URL(`../../examples/${name}`, import.meta.url)), 'utf8');
  return `\`\`\`${name.split('.').at(-1)}\n${text}\`\`\``;
};
