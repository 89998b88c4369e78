/* Finds the user's own invariants for `etcdsim replay`. A counterexample from a test names no files, so `--invariant` has to. */

import { existsSync } from 'node:fs';
import { builtInProperties } from '../../checking/properties.ts';
import { UsageError } from '../../cli/failure.ts';
import { printStderr } from '../../cli/output/output.ts';
import { loadPlugInsOfKind } from '../../cli/scenario-plug-ins.ts';
import { describePlugIns } from '../../host/jobs/describe.ts';
import { SAME_AS_LIBRARY } from '../../search/core/comparison/compare.ts';
import type { Counterexample } from './index.ts';

/**
 * Adds invariants to a counterexample's plug-ins. Each replaces a recorded one with the same name.
 *
 * @param path the counterexample's file, for error messages
 * @throws UsageError if the violated property is the user's own, and no plug-in has it
 */
export async function withInvariants(
  recorded: Counterexample,
  path: string,
  files: readonly string[],
): Promise<Counterexample> {
  const { plugIns: recordedFiles = [], violation } = recorded;
  const isOwn = ![...builtInProperties(), SAME_AS_LIBRARY].includes(violation.property);
  if (!isOwn && files.length === 0) return recorded;

  // A recorded file that is gone may be the one that the user names at its new place.
  const given = await describePlugIns(await loadPlugInsOfKind(files, 'invariant'));
  const gone = recordedFiles.filter((file) => !existsSync(file));
  const kept = (await describePlugIns(recordedFiles.filter((file) => !gone.includes(file)))).filter(
    ({ kind, name }) => kind !== 'invariant' || !given.some((each) => each.name === name),
  );
  const plugIns = [...kept, ...given];

  const names = plugIns.filter(({ kind }) => kind === 'invariant').map(({ name }) => name);
  if (isOwn && !names.includes(violation.property)) {
    const found = gone.length > 0 ? `there is no file ${gone[0]}` : 'no invariant of that name is loaded';
    throw new UsageError(
      `${path}: needs the invariant ${violation.property}, but ${found}`,
      'add --invariant FILE, with a file that exports this invariant',
    );
  }
  if (files.length === 0) return recorded;
  for (const file of gone)
    printStderr(`warning: the recorded plug-in ${file} is left out, since there is no such file`);
  return { ...recorded, plugIns: plugIns.map(({ file }) => file) };
}
