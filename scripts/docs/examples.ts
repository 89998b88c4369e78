import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Quotes a whole file from examples/. */
export const exampleFile = (name: string) => (): string => {
  const text = readFileSync(fileURLToPath(new URL(`../../examples/${name}`, import.meta.url)), 'utf8');
  return `\`\`\`${name.split('.').at(-1)}\n${text}\`\`\``;
};
