/*
 * `etcdsim atlas`: tries every way in which the network between a few members can be cut, and reports which cuts still leave a
 * stable leader.
 *
 * A cut is a directed graph, since a link may work in one direction only. digraphs.ts lists the graphs, atlas.ts runs each on a
 * cluster of Raft alone (bare-cluster.ts), and text.ts prints the tables.
 */

import type { OptionsOf } from '../../cli/command.ts';
import { EXIT, UsageError } from '../../cli/failure.ts';
import { printStderr } from '../../cli/output/output.ts';
import { Destination } from '../../cli/output/results.ts';
import { version } from '../../cli/package-info.ts';
import { startProgress } from '../../cli/progress.ts';
import type { Session } from '../../cli/session.ts';
import { type AtlasRow, atlasCells, rowOf } from './atlas.ts';
import { type atlasCommand, SEED } from './command.ts';
import { atlasCsv, atlasFiles, atlasText } from './text.ts';

export default async function atlas(session: Session, options: OptionsOf<typeof atlasCommand>): Promise<void> {
  const destination = await Destination.of(options, { owner: 'atlas' });
  const { members, replications, seed = SEED } = options;
  const sizes = members.split(',').map(Number);
  if (!sizes.every((size) => [2, 3, 4].includes(size)) || new Set(sizes).size < sizes.length) {
    throw new UsageError(`--members ${members}: expected different numbers from 2 to 4, separated by commas`);
  }
  let stopped = false;
  session.onInterrupt(() => {
    stopped = true;
  });
  const progress = await startProgress('graphs and settings');
  const cells = atlasCells({ sizes });
  const rows: AtlasRow[] = [];
  for (const { graph, settings } of cells) {
    rows.push(rowOf(graph, settings, { seed, replications }));
    progress.update(rows.length, cells.length);
    // Lets Node handle an interrupt. A row takes a fraction of a second.
    await new Promise((resume) => setImmediate(resume));
    if (stopped) break;
  }
  progress.stop();
  if (stopped) {
    printStderr(`interrupted: the results cover ${rows.length} of ${cells.length} combinations of graph and setting`);
    session.setExitCode(EXIT.interrupted);
  }
  await destination.deliver({
    ...(!stopped && { files: () => atlasFiles(rows, { version: version(), seed, sizes, replications }) }),
    data: rows,
    csv: () => atlasCsv(rows),
    text: (color) => atlasText(rows, color),
  });
}
