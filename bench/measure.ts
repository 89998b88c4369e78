// Measures one benchmark. Each build, and the reference kernel, has a process of its own; their rounds alternate, so that
// a temporary slowdown of the machine affects all of them.

import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/**
 * @param builds the URL of each build's `dist/`, keyed by name; the first is the build under test
 * @returns one row per metric: { benchmark, figure, unit, value, kernelSteps, against, ratio, rounds }, as medians.
 *   `kernelSteps` says how many steps of the kernel take as much CPU time; undefined if the metric is not a time.
 *   `against` is the other build's value, `ratio` is value / against; both undefined without another build.
 */
export async function measure(name, { builds, rounds, settings }) {
  const { rounds: usual } = await import(`./${name}.mjs`);
  const kernel = await start('kernel', { dist: undefined, settings });
  const contenders = [];
  for (const [build, dist] of Object.entries(builds)) {
    contenders.push({ build, process: await start(name, { dist, settings }), figures: new Map() });
  }
  try {
    for (let round = 0; round < (rounds ?? usual); round++) {
      // The order of the builds also alternates.
      for (const contender of round % 2 === 0 ? contenders : contenders.toReversed()) {
        const [before, figures, after] = [await next(kernel), await next(contender.process), await next(kernel)];
        const stepUs = (before[0].costUs + after[0].costUs) / 2;
        for (const { figure, unit, value, costUs } of figures) {
          const found = contender.figures.get(figure) ?? { unit, values: [], steps: [] };
          contender.figures.set(figure, found);
          found.values.push(value);
          if (costUs !== undefined) found.steps.push(costUs / stepUs);
        }
      }
    }
  } finally {
    for (const { process } of [...contenders, { process: kernel }]) process.kill();
  }
  const [ours, other] = contenders;
  return [...ours.figures].map(([figure, { unit, values, steps }]) => {
    const value = median(values);
    const against = other && median(other.figures.get(figure)?.values ?? []);
    const kernelSteps = steps.length > 0 ? median(steps) : undefined;
    return {
      benchmark: name,
      figure,
      unit,
      value,
      kernelSteps,
      against,
      ratio: against && value / against,
      rounds: values.length,
    };
  });
}

/** Starts a process for one benchmark, and waits until it is prepared and warmed up. */
async function start(name, { dist, settings }) {
  const file = fileURLToPath(new URL('./contender.ts', import.meta.url));
  const child = fork(file, [name, JSON.stringify({ dist, ...settings })], { execArgv: ['--expose-gc'] });
  await answer(child);
  return child;
}

function next(child) {
  const answered = answer(child);
  child.send('next round');
  return answered;
}

function answer(child) {
  return new Promise((resolve, reject) => {
    const failed = (code) => reject(new Error(`a benchmark's process ended with exit code ${code}`));
    child.once('exit', failed);
    child.once('message', (message) => {
      child.off('exit', failed);
      resolve(message);
    });
  });
}

function median(values) {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}
