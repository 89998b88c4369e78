// Measures one benchmark. Each build, and the reference kernel, has a process of its own; their rounds alternate, so that
// a temporary slowdown of the machine affects all of them.

import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { median } from 'd3-array';
import type { Settings } from './benchmark.ts';
import type { Prepared } from './contender.ts';
import type { Figure } from './figures.ts';

/** Only a benchmark that hangs takes this long. */
const TIMEOUT_MS = 24 * 3_600_000;

export interface MeasuredBuild {
  /** The URL of its `dist/`. */
  readonly dist: string;
  /** The folder with its bundled benchmarks. */
  readonly bundle: string;
}

export interface Measurement {
  /** The build under test, and optionally another to compare it with. */
  readonly builds: readonly MeasuredBuild[];
  /** Default: the benchmark's own. */
  readonly rounds: number | undefined;
  readonly settings: Omit<Settings, 'dist'>;
}

/** One metric of a benchmark, as the median of its rounds. */
export interface Row {
  readonly benchmark: string;
  readonly figure: string;
  readonly unit: string;
  readonly value: number;
  /** How many steps of the kernel take as much CPU time; undefined if the metric is not a time. */
  readonly kernelSteps: number | undefined;
  /** The other build's value; undefined without another build. */
  readonly against: number | undefined;
  /** `value / against`. */
  readonly ratio: number | undefined;
  readonly rounds: number;
}

/** What the rounds of one build gave, by the name of the metric. */
type Samples = Map<string, { readonly unit: string; readonly values: number[]; readonly steps: number[] }>;

export async function measure(name: string, measurement: Measurement): Promise<Row[]> {
  const [ours, other] = await samplesOf(name, measurement);
  return [...ours!].map(([figure, { unit, values, steps }]) => {
    const value = median(values) ?? Number.NaN;
    const against = median(other?.get(figure)?.values ?? []);
    const ratio = against && value / against;
    return { benchmark: name, figure, unit, value, kernelSteps: median(steps), against, ratio, rounds: values.length };
  });
}

async function samplesOf(name: string, { builds, rounds, settings }: Measurement): Promise<Samples[]> {
  const children: ChildProcess[] = [];
  /** Starts a process for one benchmark, and waits until it is prepared and warmed up. */
  const start = async (benchmark: string, { dist, bundle }: MeasuredBuild) => {
    const args = [join(bundle, `${benchmark}.cjs`), JSON.stringify({ dist, ...settings })];
    const child = fork(join(bundle, 'contender.cjs'), args, { execArgv: ['--expose-gc'], timeout: TIMEOUT_MS });
    children.push(child);
    const samples: Samples = new Map();
    return { child, samples, ...(await answer<Prepared>(child)) };
  };

  try {
    const contenders = [];
    for (const build of builds) contenders.push(await start(name, build));
    const roundCount = rounds ?? contenders[0]!.rounds;
    if (roundCount === 0) return contenders.map(({ samples }) => samples);

    const kernel = await start('kernel', builds[0]!);
    const kernelStepUs = async (): Promise<number> => (await next(kernel.child))[0]!.costUs!;
    for (let round = 0; round < roundCount; round++) {
      // The order of the builds also alternates.
      for (const { child, samples } of round % 2 === 0 ? contenders : contenders.toReversed()) {
        const [beforeUs, figures, afterUs] = [await kernelStepUs(), await next(child), await kernelStepUs()];
        for (const { figure, unit, value, costUs } of figures) {
          const { values, steps } = samples.getOrInsert(figure, { unit, values: [], steps: [] });
          values.push(value);
          if (costUs !== undefined) steps.push(costUs / ((beforeUs + afterUs) / 2));
        }
      }
    }
    return contenders.map(({ samples }) => samples);
  } finally {
    for (const child of children) child.kill();
  }
}

function next(child: ChildProcess): Promise<readonly Figure[]> {
  const answered = answer<readonly Figure[]>(child);
  child.send('next round');
  return answered;
}

function answer<Message>(child: ChildProcess): Promise<Message> {
  return new Promise((resolve, reject) => {
    const failed = (code: number | null): void => reject(new Error(`its process ended with exit code ${code}`));
    child.once('exit', failed);
    child.once('message', (message: Message) => {
      child.off('exit', failed);
      resolve(message);
    });
  });
}
