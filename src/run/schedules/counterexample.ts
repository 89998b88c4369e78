import { fitting, list, number, object, type Shaped, text, words } from '../../checking/history/shape.js';
import { type Mutant, mutants } from '../../checking/mutants/index.js';
import { Observations } from '../../model/observations.js';
import { jsonProblem } from '../../words/json-problem.js';
import { type DiagramEvent, type DiagramRow, diagramRows } from './diagram-rows.js';
import { fromFirstFormat } from './earlier-counterexample.js';
import { type CheckRunOptions, runSchedule } from './run-schedule.js';
import { describeStep, memberNames, type Schedule, scheduleShape, withNames } from './schedule.js';

const FORMAT = 'etcdsim-counterexample-2';
const FIRST_FORMAT = 'etcdsim-counterexample-1';

/** The content of a counterexample file: everything that the run needs, and its result. */
const counterexampleShape = object({
  format: words([FORMAT]),
  /** The version of etcdsim. Another version may run differently. */
  version: text,
  'mutant?': fitting<string>('the name of a mutant', (name) => mutantNamed(String(name)) !== undefined),
  /** The files of the plug-ins that were used. */
  'plugIns?': list(text),
  /** The file of the schedule's variant, which is among the plug-ins, and the fingerprint of its code. */
  'variant?': object({ file: text, fingerprint: text }),
  /** The steps of the schedule in words. */
  steps: list(text),
  schedule: scheduleShape,
  violation: object({ property: text, atUs: number, member: text, text }),
});
export type Counterexample = Shaped<typeof counterexampleShape>;

export interface CounterexampleOrigin {
  readonly version: string;
  readonly mutant?: Mutant | undefined;
  readonly plugIns?: readonly string[] | undefined;
  readonly variant?: Counterexample['variant'] | undefined;
}

export function newCounterexample(
  schedule: Schedule,
  violation: Counterexample['violation'],
  { version, mutant, plugIns = [], variant }: CounterexampleOrigin,
): Counterexample {
  return {
    format: FORMAT,
    version,
    ...(mutant === undefined ? {} : { mutant: mutant.name }),
    ...(plugIns.length === 0 ? {} : { plugIns }),
    ...(variant && { variant }),
    steps: schedule.steps.map((step) => describeStep(withNames(step, schedule.settings))),
    schedule,
    violation,
  };
}

/** Parses a counterexample file. @returns a text if something is wrong with it */
export function readCounterexample(content: string): Counterexample | string {
  let read: unknown;
  try {
    read = JSON.parse(content);
  } catch {
    const { line, column, text: problem } = jsonProblem(content);
    return `not JSON: line ${line}, column ${column}: ${problem}`;
  }
  if (Object(read).format === FIRST_FORMAT) read = { ...fromFirstFormat(Object(read)), format: FORMAT };
  const problems = counterexampleShape(read, 'counterexample');
  if (problems.length > 0) return problems.join('\n');
  const counterexample = read as Counterexample;
  if ((counterexample.variant === undefined) === (counterexample.schedule.settings.variant === undefined))
    return counterexample;
  return 'counterexample: expected both variant and schedule.settings.variant, or neither';
}

export interface ReplayedRun {
  readonly violation: Counterexample['violation'] | undefined;
  readonly trace: readonly DiagramRow[];
  /** The names of the members. */
  readonly members: readonly string[];
}

/** Runs a schedule once more and records its events. */
export function replaySchedule(schedule: Schedule, options: CheckRunOptions = {}): ReplayedRun {
  const observations = new Observations();
  const events: DiagramEvent[] = [];
  for (const topic of ['roles', 'steps', 'messages', 'faults'] as const) {
    observations.subscribe(topic, (event: DiagramEvent) => void events.push(event));
  }
  const { violation } = runSchedule(schedule, { ...options, observations });
  return { violation, trace: diagramRows(events), members: memberNames(schedule.settings) };
}

export function mutantNamed(name: string | undefined): Mutant | undefined {
  return mutants.find((mutant) => mutant.name === name);
}

/** How the members of a schedule differ from etcd: `variant mine, delay=1s`, `lease-based reads`; empty if they do not. */
export function departuresOf({ settings: { variant, leaseReads } }: Schedule): readonly string[] {
  const options = Object.entries(variant?.options ?? {}).map(
    ([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return [...(variant ? [`variant ${variant.name}`, ...options] : []), ...(leaseReads ? ['lease-based reads'] : [])];
}
