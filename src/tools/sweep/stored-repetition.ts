/*
 * Builds the command that repeats a stored run, for `merge` and for the finished sweep of another build. Such a run may come from
 * another machine, so the command is given only if this build and the files here are the ones that made the run.
 *
 * A sweep's *identity* has the fingerprints (hashes) of its build and of its files. No plug-in is run to compare them.
 */

import { dirname, resolve } from 'node:path';
import type { KnownFiles, Repetition, RunToRepeat } from '../../cli/assertions/repeat-command.ts';
import { fingerprint } from '../../host/files/fingerprints.ts';
import type { Input } from '../../host/files/identity.ts';
import type { SweepIdentity } from './identity.ts';
import { otherBuildOf } from './other-build.ts';

export async function storedRepetition(run: RunToRepeat, identity: SweepIdentity): Promise<Repetition> {
  const otherBuild = otherBuildOf(identity);
  if (otherBuild !== undefined) return { missing: `the run was made by another build: etcdsim ${otherBuild}` };
  const { repetitionOf } = await import('../../cli/assertions/repeat-command.ts');
  return repetitionOf(run, await storedFiles(run, identity.origin!.inputs));
}

/** Recognises the files of a sweep by their content, wherever they lie. */
async function storedFiles({ valid }: RunToRepeat, inputs: readonly Input[]): Promise<KnownFiles> {
  const [{ ModuleGraph }, { traceText }, { modelText }] = await Promise.all([
    import('../../host/plug-ins/modules/index.ts'),
    import('../../host/files/trace-file.ts'),
    import('../../host/files/models.ts'),
  ]);
  const graph = new ModuleGraph();
  return {
    plugInAt(file) {
      // Both lists have the plug-in's own file, followed by its imports.
      const fingerprintsOf = (files: readonly Input[]): string => files.map((each) => each.fingerprint).join();
      const found = ifReadable(() => fingerprintsOf(graph.contentsOf(graph.at(file)).files));
      return valid.described.find(
        ({ kind, name }) =>
          found === fingerprintsOf(inputs.filter((input) => input.name.endsWith(`the ${kind} ${name}`))),
      );
    },
    changedFile(source) {
      const isUnchanged = ({ path, fingerprint: stored }: Input): boolean =>
        [() => traceText(resolve(dirname(source.path), path!)), () => modelText(path!)].some(
          (read) => ifReadable(() => fingerprint(read())) === stored,
        );
      return inputs.find((input) => input.path !== undefined && !isUnchanged(input))?.path;
    },
  };
}

function ifReadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
