/* The two files that describe a folder of results: `manifest.json`, which is reproducible, and `machine.json`, which is not. */

import { availableParallelism } from 'node:os';
import { fingerprint } from '../../host/files/fingerprints.ts';
import { toJson } from '../../report/json.ts';
import { commit, version } from '../package-info.ts';
import type { RecordedCommand } from '../repeating/recorded-command.ts';
import { hideSecrets } from '../secrets.ts';

/** The version of each format in which commands write results into a folder. docs/reference/files.md lists all formats. */
const FORMAT_VERSIONS = {
  run: 2,
  sweep: 4,
  comparison: 2,
  drill: 2,
  advice: 2,
  limit: 2,
  atlas: 2,
  reproduction: 2,
  'data-set': 2,
  evaluation: 2,
  'forecast-value': 2,
  verification: 1,
};

type Kind = keyof typeof FORMAT_VERSIONS;

/** The content of `manifest.json`: the folder's format, and everything needed to reproduce its results. */
export function manifestJson(kind: Kind, content: object): string {
  return toJson(withFormat(kind, content));
}

/** Adds to a manifest's first entry the command that repeats it. `compare` has several entries, and other commands have one. */
export function withCommand(entries: readonly object[], command: RecordedCommand | undefined): readonly object[] {
  const [first, ...others] = entries;
  return [{ ...first, command: command && { ...command, checksum: settingsFingerprint(entries) } }, ...others];
}

/** Shows whether the settings in a manifest have been edited. Its command would ignore such an edit. */
export function settingsFingerprint(entries: readonly object[]): string {
  const keys = ['scenario', 'seed', 'replication', 'replications', 'axes', 'where', 'until'];
  return fingerprint(toJson(entries.map((entry) => keys.map((key) => Reflect.get(entry, key) ?? null))));
}

/** Whether a stored format, such as `etcdsim-run-3`, is newer than this release knows. */
export function isNewerFormat(kind: Kind, format: unknown): boolean {
  return Number(/\d+$/.exec(String(format))?.[0]) > FORMAT_VERSIONS[kind];
}

export function withFormat<Content extends object>(
  kind: Kind,
  content: Content,
): { readonly format: string } & Content {
  return { format: `etcdsim-${kind}-${FORMAT_VERSIONS[kind]}`, ...content };
}

/** The content of `machine.json`: all that depends on the machine and the time, which the other files leave out. */
export function machineJson(startedMs: number, more: Readonly<Record<string, unknown>> = {}): string {
  return toJson({
    command: ['etcdsim', ...hideSecrets(process.argv.slice(2)).args],
    version: version(),
    commit: commit(),
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    cores: availableParallelism(),
    startedAt: new Date(startedMs).toISOString(),
    durationSec: (Date.now() - startedMs) / 1000,
    ...more,
  });
}
