// Mechanical changes to the source of Raft and of the member's safety paths, from Stryker's instrumenter.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { Instrumenter, type NodePath } from '@stryker-mutator/instrumenter';

/** One mechanical change. */
export interface Mutation {
  readonly id: string;
  readonly half: 'training' | 'held-out';
  /** Relative to src/model/. */
  readonly file: string;
  readonly line: number;
  /** The code before and after the change, shortened for display. */
  readonly original: string;
  readonly replacement: string;
  /** The whole file after the change. */
  readonly code: string;
}

const MEMBER = ['applier', 'proposals', 'raft-driver', 'read-index', 'roster', 'snapshotter', 'wal'];

/**
 * A change's id is a hash of its line, so renaming something there would redraw the sample. This maps the hashes of such lines to
 * the ids that they had before, so that they keep their place in the sample, their half and their label.
 */
const EARLIER_IDS: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(new URL('earlier-ids.json', import.meta.url), 'utf8'),
);

/** Log lines, metrics, events and the texts of assertions do not affect behaviour. */
const BYSTANDERS =
  /^(?:[\w.?]*\b(?:info|debug|warn|logger|publish|metrics|reporter|messageLog)\b|violated$|invariant$)/;
const ignorer = {
  shouldIgnore(path: NodePath): string | undefined {
    const isCall = path.isCallExpression() || path.isOptionalCallExpression();
    if (isCall && BYSTANDERS.test(path.get('callee').toString())) return 'output';
    const name = path.isFunction() ? (path.node.id ?? path.node.key)?.name : undefined;
    return /^(?:describe|facts|withFacts)/.test(name ?? '') ? 'output' : undefined;
  },
};

/**
 * A random sample, in two halves: the search may be improved on `training`, and `held-out` is only scored.
 *
 * A hash of each change decides whether it is drawn and for which half, so an edit elsewhere does not change the sample.
 */
export async function sample(size: number, seed: string): Promise<{ population: number; drawn: Mutation[] }> {
  const raft = readdirSync('src/model/raft', { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const names = [
    ...raft.map((name) => `raft/${name.replaceAll('\\', '/')}`),
    ...MEMBER.map((name) => `etcd/${name}.ts`),
  ];
  const files = names.map((name) => ({ name, content: readFileSync(`src/model/${name}`, 'utf8'), mutate: true }));
  const silent = { debug() {}, info() {}, isDebugEnabled: () => false };
  const { mutants } = await new Instrumenter(silent).instrument(files, {
    plugins: null,
    excludedMutations: [],
    ignorers: [ignorer],
  });
  const seen = new Map<string, number>();
  const all = mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ fileName: file, location: { start, end }, replacement, mutatorName }): Mutation => {
      const { content } = files.find(({ name }) => name === file)!;
      const lines = content.split('\n');
      const [from, to] = [start, end].map(({ line, column }) =>
        lines.slice(0, line).reduce((sum, each) => sum + each.length + 1, column),
      );
      const original = content.slice(from, to);
      const key = JSON.stringify([seed, file, lines[start.line], original, replacement]);
      seen.set(key, (seen.get(key) ?? 0) + 1);
      const hash = createHash('sha256')
        .update(`${key}${seen.get(key)}`)
        .digest('hex')
        .slice(0, 8);
      const id = EARLIER_IDS[hash] ?? hash;
      // The replacement operator may have lower precedence.
      const code =
        content.slice(0, from) +
        (mutatorName === 'LogicalOperator' ? `(${replacement})` : replacement) +
        content.slice(to);
      const half = Number.parseInt(id, 16) % 2 === 0 ? 'training' : 'held-out';
      return { id, half, file, line: start.line + 1, original: short(original), replacement: short(replacement), code };
    })
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  const drawn = ['training', 'held-out'].flatMap((half) => all.filter((each) => each.half === half).slice(0, size / 2));
  return { population: all.length, drawn };
}

function short(code: string): string {
  return code.replace(/\s+/g, ' ').slice(0, 100);
}
