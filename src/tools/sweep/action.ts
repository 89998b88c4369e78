import { assertionsOf, checkAssertions, checkJunit, conclude } from '../../cli/assertions.js';
import { type OptionsOf, requireBeside } from '../../cli/command.js';
import { EXIT } from '../../cli/failure.js';
import { checkMetricNames } from '../../cli/metric-choice.js';
import { ownFilesOf, settingsOf } from '../../cli/options.js';
import { printStderr } from '../../cli/output.js';
import { ReportFile } from '../../cli/report-file.js';
import { OutFolder } from '../../cli/results.js';
import { checkAgainstAxes, loadScenario, readScenario } from '../../cli/scenario-file.js';
import type { Session } from '../../cli/session.js';
import { checkSize, repeatableRuns, sweepManifest, wholeSweep } from '../../cli/whole-sweep.js';
import { commandCache } from '../../run/cache/cache.js';
import { plannedRuns } from '../../run/sweep/planned-runs.js';
import { MAX_REPLICATIONS } from '../../run/sweep/replicate-until.js';
import type { sweepCommand } from './command.js';
import { buildText, type SweepIdentity, uncheckedText } from './identity.js';
import { completing, publish, RESULTS } from './publish.js';
import { copyOf, fingerprints, originOf } from './scenario-copy.js';

export default async function sweep(
  session: Session,
  name: string,
  options: OptionsOf<typeof sweepCommand>,
): Promise<void> {
  requireBeside('--resume', options.resume === true, '--out', options.out !== undefined);
  const out = await OutFolder.at(options.out);
  const report = await ReportFile.at(options);
  const source = readScenario(name);
  const { vary, where } = options;
  const set = settingsOf(options);
  const valid = await loadScenario(source, { set, vary, where, own: ownFilesOf(options) });
  await checkAgainstAxes(set, valid);
  checkMetricNames(options.metrics, valid.plugIns.length > 0);
  await checkJunit(options);
  const assertions = await assertionsOf(valid, options);
  const { until } = options;
  const precise = until?.map(({ metric }) => metric);
  checkMetricNames(precise, valid.plugIns.length > 0, '--until');
  const standard = until === undefined ? valid.scenario.sweep.replications : MAX_REPLICATIONS;
  const replications = options.replications ?? standard;
  checkSize(valid, { replications, until, shard: options.shard });
  const copy = await copyOf(source, valid);
  const identity: SweepIdentity = {
    ...sweepManifest(valid, replications),
    until: until?.map(({ metric, within }) => `${metric}: ${within}`),
    files: fingerprints(copy),
    shard: options.shard && `${options.shard.index}/${options.shard.of}`,
    origin: out.folder === undefined ? undefined : await originOf(copy),
  };
  const resume = options.resume === true;
  const journal = out.folder
    ? await (await import('./journal.js')).SweepJournal.open(out.folder, {
        identity,
        source: copy,
        resume,
        isComplete(completed) {
          const results = new Map(completed.map((result) => [result.index, result]));
          const runs = plannedRuns(valid.scenario.sweep, { replications, until, shard: options.shard }, results);
          return runs.every(({ index }) => results.has(index));
        },
        results: RESULTS,
      })
    : undefined;
  const made = journal?.ofOtherBuild ?? identity;
  const isKept = made !== identity;
  const unchecked = journal?.completed.length && (made.origin || valid.plugIns.length > 0) && uncheckedText(made);
  if (unchecked) printStderr(`warning: ${unchecked}`);
  const abort = new AbortController();
  session.onInterrupt(() => abort.abort());
  const finished = { runs: 0, of: 0 };
  let unwritten: unknown;
  try {
    if (!isKept) await out.begin();
    const { cells } = await wholeSweep(source, valid, {
      replications,
      until,
      jobs: options.jobs,
      shard: options.shard,
      completed: journal ? journal.completed : [],
      inputs: identity.origin?.inputs,
      signal: abort.signal,
      onCell(result, done, total) {
        Object.assign(finished, { runs: done, of: total });
        if (!journal) return;
        // There is no point in computing results that cannot be saved.
        journal.add(result).catch((error: unknown) => {
          unwritten ??= error;
          abort.abort();
        });
      },
    });
    if (isKept)
      printStderr(
        `these are the finished results of etcdsim ${buildText(made)}\nthe files in ${out.folder} stay as they are`,
      );
    const writing = isKept ? { journal: undefined, out: completing(out.folder!) } : { journal, out };
    const kept = [
      await checkAssertions(valid.scenario.name, assertions, repeatableRuns(source, valid, cells), options),
    ];
    await publish(cells, { source, valid, files: copy.files, identity: made, ...writing, report, options, kept });
    await conclude(session, kept, options);
  } catch (error) {
    if (unwritten !== undefined) throw unwritten;
    if (!abort.signal.aborted) {
      if (journal?.completed.length === 0 && finished.runs === 0) await journal.discard();
      throw error;
    }
    const withoutOut = commandCache() ? 'the same command resumes the sweep' : 'nothing is saved without --out';
    const kept = journal ? `saved in ${out.folder}; continue with --resume` : withoutOut;
    printStderr(
      `interrupted: ${finished.runs === 0 ? 'no run' : `${finished.runs} of ${finished.of} runs`} done, ${kept}`,
    );
    session.setExitCode(EXIT.interrupted);
  } finally {
    if (journal) await journal.close();
  }
}
