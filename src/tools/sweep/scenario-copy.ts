import { readFileSync } from 'node:fs';
import { commit } from '../../cli/package-info.js';
import { filesFor } from '../../cli/report-file.js';
import type { ScenarioSource, ValidScenario } from '../../cli/scenario-file.js';
import type { ReportOfCommand } from '../../explain/report/document.js';
import { fingerprint, programFingerprint } from '../../run/cache/fingerprints.js';
import { fileInput } from '../../run/cache/identity.js';
import type { PlugInDescription } from '../../run/index.js';
import type { Setting, SweepAxis } from '../../scenario/index.js';
import type { Origin } from './identity.js';

/** A scenario as a sweep has read it, with all that it names, so that others can draw its results without these files. */
export interface ScenarioCopy {
  readonly text: string;
  readonly set: readonly Setting[];
  readonly vary: readonly SweepAxis[];
  readonly where?: readonly string[] | undefined;
  readonly plugIns: readonly PlugInDescription[];
  readonly files: Pick<ReportOfCommand, 'files' | 'plugIns' | 'missing'>;
}

export async function copyOf(source: ScenarioSource, valid: ValidScenario): Promise<ScenarioCopy> {
  const { set, vary, where, described } = valid;
  const text = source.text;
  return { text, set, vary, where, plugIns: described, files: await filesFor(source, valid) };
}

/** Fingerprints of all files that a scenario names; undefined if it names none. */
export function fingerprints({ files: { files = {} }, plugIns }: ScenarioCopy): Record<string, string> | undefined {
  const texts = [...Object.entries(files), ...plugIns.map(({ name, file }) => [name, readFileSync(file, 'utf8')])];
  if (texts.length === 0) return undefined;
  return Object.fromEntries(texts.map(([name, text]) => [name, fingerprint(text!)]));
}

/** This loads the plug-ins, to see what they import. */
export async function originOf({ files: { files = {} }, plugIns }: ScenarioCopy): Promise<Origin> {
  const { inspectPlugIns } = await import('../../run/index.js');
  const { inputs, unknown } = (await inspectPlugIns(plugIns.map(({ file }) => file))).identity;
  const named = Object.entries(files).map(([path, text]) => fileInput(path, text));
  return { build: programFingerprint(), commit: commit(), inputs: [...named, ...inputs], unknown };
}

/** The scenario, as `loadScenario` returned it to the sweep. */
export async function fromCopy(copy: ScenarioCopy): Promise<{ source: ScenarioSource; valid: ValidScenario }> {
  const { text, set, vary, where, plugIns } = copy;
  const [{ choicesWith }, { InvalidScenario, parseScenario }] = await Promise.all([
    import('../../run/index.js'),
    import('../../scenario/index.js'),
  ]);
  // Plug-ins that are not there may have any name.
  const choices = { ...choicesWith(plugIns), unloadedPlugIns: (copy.files.missing ?? []).length > plugIns.length };
  // It has been checked before it ran.
  const parsed = parseScenario(text, 'scenario.yaml', { set, vary, where, choices, sweep: 'by-value' });
  if (!parsed.ok) throw new InvalidScenario(parsed.errors);
  return {
    source: { path: 'scenario.yaml', shownAs: 'scenario.yaml', text, bytes: new TextEncoder().encode(text) },
    valid: { ...parsed, set, vary, where, choices, plugIns: [], described: plugIns, namedFiles: new Map() },
  };
}
