import { Option } from '@commander-js/extra-typings';
import type { ReportOfCommand } from '../explain/report/document.js';
import { type Assertion, type JudgedFigures, type Judgement, judge, readAssertion } from '../run/assertions.js';
import type { MetricValue } from '../run/result.js';
import type { Observer, SimulationTask } from '../run/tasks/simulate.js';
import { EXIT, UsageError } from './failure.js';
import { checkOutFile } from './out-files.js';
import { say } from './output.js';
import type { SoundScenario } from './scenario-file.js';
import type { Session } from './session.js';
import { writeWhole } from './whole-file.js';

export const expectOption = (example = 'put_latency_p99 < 100ms') =>
  new Option(
    '--expect <assertion>',
    `what every run has to keep, besides the scenario's own; exit code 1 if one does not; repeatable (example: --expect '${example}')`,
  ).argParser((text: string, before: readonly string[] = []): readonly string[] => [...before, text]);

export const junitOption = () =>
  new Option(
    '--junit <file>',
    'writes which assertions were kept, for build servers (example: --junit assertions.xml)',
  );

/** A run with what it takes to repeat it. */
export interface RepeatableRun extends JudgedFigures {
  readonly task: SimulationTask;
}

/** One assertion of a scenario, and what became of it. */
interface Outcome {
  readonly judgement: Judgement;
  /** What happened in the run that broke it most; empty if it was kept, or if the run cannot be repeated. */
  readonly cause: string;
}

/** The assertions of one scenario and what became of them. */
export interface JudgedScenario {
  readonly scenario: string;
  readonly outcomes: readonly Outcome[];
}

/**
 * The assertions that a command checks: those of the scenario and of `--expect`.
 *
 * @param of `drill` checks assertions about failures, all others those about runs
 * @throws UsageError for one that cannot be read, or that this command cannot check
 */
export async function assertionsOf(
  { scenario, plugIns }: SoundScenario,
  { expect = [] }: { readonly expect?: readonly string[] | undefined },
  of: 'runs' | 'drill' = 'runs',
): Promise<readonly Assertion[]> {
  if (expect.length === 0 && scenario.expect === undefined) return [];
  const { drills } = await import('../run/drills/drills.js');
  const failures = drills.map(({ name }) => name);
  const isOwn = ({ metric }: Assertion): boolean => metric.startsWith('drill.') === (of === 'drill');
  const read = (text: string): Assertion => {
    const assertion = readAssertion(text, { failures, hasPlugIns: plugIns.length > 0 });
    if ('expected' in assertion)
      throw new UsageError(`--expect '${text}': expected ${assertion.expected}`, assertion.hint);
    return assertion;
  };
  const given = expect.map(read);
  const other = given.find((assertion) => !isOwn(assertion));
  if (other !== undefined) {
    const hint =
      of === 'drill'
        ? "write drill.FAILURE.FIGURE, as in 'drill.leader-dies.no_writes < 3s'"
        : 'etcdsim drill checks it';
    throw new UsageError(
      `--expect '${other.text}': expected a figure of ${of === 'drill' ? 'a failure' : 'a run'}`,
      hint,
    );
  }
  return [...(scenario.expect ?? []).map(read).filter(isOwn), ...given];
}

/** Judges all runs, and finds out why the worst of them broke an assertion. */
export async function judged(
  scenario: string,
  assertions: readonly Assertion[],
  runs: readonly RepeatableRun[],
): Promise<JudgedScenario> {
  const causes = new Map<string, string>();
  const outcomes: Outcome[] = [];
  for (const assertion of assertions) {
    const isDrill = assertion.metric.startsWith('drill.');
    const [, failure] = assertion.metric.split('.');
    const own = isDrill ? runs.filter(({ metrics }) => `drill.${failure}.failed_requests` in metrics) : runs;
    const judgement = judge(assertion, own);
    const worst = judgement.broken[0]?.run;
    if (worst !== undefined && !causes.has(worst.name)) causes.set(worst.name, await causeIn(worst.task));
    outcomes.push({ judgement, cause: worst === undefined ? '' : causes.get(worst.name)! });
  }
  return { scenario, outcomes };
}

/** Repeats a run and sums it up. Plug-ins may never return, so their runs are left alone. */
async function causeIn(task: SimulationTask): Promise<string> {
  if (task.plugIns.length > 0) return '';
  const [{ commandCache, simulate }, { Recorder }, { verdictOf }] = await Promise.all([
    import('../run/index.js'),
    import('../explain/recording/recorder.js'),
    import('../explain/verdict/verdict.js'),
  ]);
  const observe: Observer<string> = (observations, settings) => {
    const recorder = new Recorder(
      observations,
      settings.cluster.members.map(({ name }) => name),
    );
    return (output) => {
      const { answer, reason } = verdictOf({ settings, result: output.result, recording: recorder.finish(output) });
      return `${answer} ${reason}`.trim();
    };
  };
  return simulate({ ...task, cache: commandCache() }, { about: ['verdict'], observe }, undefined);
}

/** What the report says about assertions, as paragraphs. */
export function withAssertions<Of extends ReportOfCommand>(report: Of, kept: readonly JudgedScenario[]): Of {
  const notes = kept.flatMap(({ outcomes }) => outcomes.map((outcome) => linesOf(outcome).join(' ')));
  const [first, ...others] = report.articles;
  if (first === undefined || notes.length === 0) return report;
  return { ...report, articles: [{ ...first, notes: [...notes, ...first.notes] }, ...others] };
}

/** Tells what became of the assertions, writes `--junit`, and ends the command with exit code 1 if one was broken. */
export async function conclude(
  session: Session,
  kept: readonly JudgedScenario[],
  { junit }: { readonly junit?: string | undefined },
): Promise<void> {
  for (const { scenario, outcomes } of kept) {
    const prefix = kept.length > 1 ? `${scenario}: ` : '';
    for (const outcome of outcomes) say(`${prefix}${linesOf(outcome).join('\n  ')}`);
  }
  if (junit !== undefined) {
    const { junitXml } = await import('../report/junit.js');
    await writeWhole(junit, junitXml(kept.map(suiteOf)));
    say(`written: ${junit}`);
  }
  if (kept.some(({ outcomes }) => outcomes.some(({ judgement }) => judgement.broken.length > 0))) {
    session.setExitCode(EXIT.checkFailed);
  }
}

export async function checkJunit({ junit }: { readonly junit?: string | undefined }): Promise<void> {
  await checkOutFile('--junit', junit);
}

function suiteOf({ scenario, outcomes }: JudgedScenario) {
  return {
    name: scenario,
    cases: outcomes.map((outcome) => {
      const { assertion, runs, broken } = outcome.judgement;
      const [headline, ...details] = linesOf(outcome);
      return {
        name: assertion.text,
        isSkipped: runs === 0,
        failure: broken.length === 0 ? undefined : { message: headline!, details: details.join('\n') },
      };
    }),
  };
}

/** So many runs are named that broke an assertion. */
const MOST_NAMED = 3;

/** `broken: errors = 0, kept by 3 of 5 runs`, then the worst runs and the cause. */
function linesOf({ judgement, cause }: Outcome): readonly string[] {
  const { assertion, runs, broken } = judgement;
  if (runs === 0) return [`not checked: ${assertion.text}, since this failure did not strike`];
  const all = runs === 1 ? 'the run' : runs === 2 ? 'both runs' : `all ${runs} runs`;
  if (broken.length === 0) return [`kept: ${assertion.text}, by ${all}`];
  const keptBy = runs === 1 ? '' : `, kept by ${runs - broken.length} of ${runs} runs`;
  const named = broken.slice(0, MOST_NAMED).map(({ run, found }) => `${foundText(found)} in ${run.name}`);
  const left = broken.length - named.length;
  return [
    `broken: ${assertion.text}${keptBy}`,
    `${named.join('; ')}${left === 0 ? '' : `; and ${left} more`}`,
    ...(cause === '' ? [] : [`${broken.length > 1 ? 'The worst run: ' : ''}${cause}`]),
  ];
}

function foundText(found: MetricValue | undefined): string {
  if (found === undefined) return 'nothing measured';
  const { value, unit } = found;
  return `${Number(value.toPrecision(4))}${unit === 'count' || unit === 'ratio' ? '' : ` ${unit}`}`;
}
