import { readdirSync, readFileSync } from 'node:fs';
import { type ParseOptions, parseScenario } from '../../../src/scenario/index.ts';

const FOLDERS = ['scenarios', 'scenarios/reproduce'];

/** The text of each built-in scenario, by name. */
export const SHIPPED: ReadonlyMap<string, string> = new Map(
  FOLDERS.flatMap((folder) =>
    readdirSync(folder)
      .filter((file) => file.endsWith('.yaml'))
      .map((file): [string, string] => [file.replace('.yaml', ''), readFileSync(`${folder}/${file}`, 'utf8')]),
  ),
);

/** The settings and data of a scenario that must be valid. */
export function read(text: string, { sweep }: Pick<ParseOptions, 'sweep'> = { sweep: 'ignored' }) {
  const parsed = parseScenario(text, 'scenario.yaml', { sweep });
  if (!parsed.ok) throw new Error(parsed.errors.map(({ path, message }) => `${path}: ${message}`).join('\n'));
  return { settings: parsed.scenario, data: parsed.document };
}
