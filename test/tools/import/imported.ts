import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { ResolvedScenario } from '../../../src/scenario/config.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { type ImportOptions, importCluster } from '../../../src/tools/import/imported.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { summary } from '../../../src/tools/import/summary.ts';
import { emptyFolder, inFolder, invoke } from '../../cli/invoke.ts';

type Files = Readonly<Record<string, string>>;

/** Imports texts that are keyed by file name. */
export function imported(files: Files, options?: ImportOptions) {
  const cluster = importCluster(
    Object.entries(files).flatMap(([source, text]) => readText(text, source)!),
    options,
  );
  const { scenario } = parseScenario(cluster.text, 'imported.yaml') as { scenario: ResolvedScenario };
  /** The first row about a setting. */
  const known = (name: string) => cluster.knowledge.find(({ setting }) => `${setting},`.startsWith(`${name},`))!;
  return { ...cluster, scenario, known, written: parse(cluster.text), said: summary(cluster) };
}

/** Runs `etcdsim import` on files, and joins the lines of what it prints. */
export async function importing(files: Files, ...args: readonly string[]) {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const outcome = await inFolder(folder, () => invoke('import', ...Object.keys(files), ...args));
  return { ...outcome, folder, printed: `${outcome.stderr} ${outcome.stdout}`.replace(/\s+/g, ' ') };
}
