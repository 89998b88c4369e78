/*
 * The charts of CPU and disk utilisation over time, with one line per member.
 * Time is divided into buckets of `widthSec`. The values reuse the type `Rates`, as busy seconds per second, indexed by
 * member and bucket.
 */
import { line } from '@observablehq/plot';
import { sum } from 'd3-array';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { memberColor } from '../member-color.ts';
import type { Chart } from './chart.ts';
import { bucketFinder } from './rate-chart.ts';
import { barWidthSec, type Rates } from './request-rates.ts';
import { lengthSec, secondsAt } from './time.ts';

/** Utilisation from which a CPU or disk counts as the bottleneck. */
const BOTTLENECK_RATIO = 0.7;

/** How busy the members' CPUs were. */
export const cpuChart = busyChart({
  name: 'cpu',
  title: () => 'Processors',
  unit: '% busy',
  resource: 'CPU',
  utilisationOf({ recording, settings }, widthSec) {
    const { perSec } = cpuBusy(recording, widthSec);
    return {
      widthSec,
      perSec: perSec.map((busy, i) => busy.map((cores) => cores / settings.cluster.members[i]!.cores)),
    };
  },
});

/** How busy the members' disks were. */
export const diskChart = busyChart({
  name: 'disk',
  title: () => 'Disks',
  unit: '% of the time writing',
  resource: 'disk',
  utilisationOf: ({ recording }, widthSec) => diskBusy(recording, widthSec),
});

interface UtilisationChart extends Pick<Chart, 'name' | 'title' | 'unit'> {
  readonly resource: string;
  /** Utilisation, 0..1, by member and bucket. */
  utilisationOf(run: JudgedRun, widthSec: number): Rates;
}

function busyChart({ resource, utilisationOf, ...names }: UtilisationChart): Chart {
  const peakUtilisation = (run: JudgedRun, endSec = lengthSec(run.recording)): number =>
    Math.max(0, ...utilisationOf(run, barWidthSec(endSec)).perSec.map((shares) => Math.max(...shares)));
  return {
    ...names,
    byMember: undefined,
    height: 56,
    relevance: (run) => (peakUtilisation(run) >= BOTTLENECK_RATIO ? 'first' : 'more'),
    axisMax: (run, endSec) => Math.min(100, Math.max(1, 100 * peakUtilisation(run, endSec))),

    marks(scene) {
      const { widthSec, perSec } = utilisationOf(scene.run, barWidthSec(scene.endSec));
      return perSec.map((shares, member) =>
        line(shares, {
          x: (_, i: number) => (i + 0.5) * widthSec,
          y: (share: number) => 100 * share,
          stroke: memberColor(member),
          strokeWidth: 1.8,
          strokeLinejoin: 'round',
        }),
      );
    },

    summary(run) {
      const { perSec } = utilisationOf(run, barWidthSec(lengthSec(run.recording)));
      const parts = perSec.map((shares, i) => {
        const mean = sum(shares) / shares.length;
        return `${run.recording.members[i]} ${percent(mean)}, at most ${percent(Math.max(...shares))}`;
      });
      return `Mean utilisation of each ${resource}: ${parts.join('; ')}.`;
    },

    finder({ run, ...scene }) {
      const rates = utilisationOf(run, barWidthSec(scene.endSec));
      return bucketFinder(rates, scene, (bucket) =>
        run.recording.members.map((name, i) => `${name} ${percent(rates.perSec[i]![bucket]!)}`).join(', '),
      );
    },
  };
}

function percent(share: number): string {
  return `${(100 * share).toFixed(share < 0.0995 && share > 0 ? 1 : 0)} %`;
}

/** The fraction of each bucket in which each member's disk was writing, 0..1. */
export function diskBusy(recording: Recording, widthSec: number): Rates {
  const bucketCount = Math.max(1, Math.ceil(lengthSec(recording) / widthSec));
  const perSec = recording.members.map(() => new Float64Array(bucketCount));
  const { begunUs, endedUs, member } = recording.disks;
  for (let row = 0; row < begunUs.length; row++) {
    const fromSec = Math.max(0, secondsAt(recording, begunUs[row]!));
    const toSec = Math.min(secondsAt(recording, endedUs[row]!), bucketCount * widthSec);
    for (let bucket = Math.floor(fromSec / widthSec); bucket * widthSec < toSec; bucket++) {
      const overlap = Math.min(toSec, (bucket + 1) * widthSec) - Math.max(fromSec, bucket * widthSec);
      perSec[member[row]!]![bucket]! += overlap / widthSec;
    }
  }
  return { widthSec, perSec: perSec.map((shares) => shares.map((share) => Math.min(1, share))) };
}

/** The mean number of cores that each member kept busy in each bucket. */
export function cpuBusy(recording: Recording, widthSec: number): Rates {
  const bucketCount = Math.max(1, Math.ceil(lengthSec(recording) / widthSec));
  const perSec = recording.states.map(({ cpu }) => {
    const cores = new Float64Array(bucketCount);
    // A sample is the mean of the interval before it. Samples that repeat the previous value are not recorded.
    cpu.atUs.forEach((_, i) => {
      const fromSec = Math.max(0, secondsAt(recording, cpu.atUs[i]!) - CPU_SAMPLE_SEC);
      const toSec = Math.min(
        secondsAt(recording, cpu.atUs[i + 1] ?? recording.endUs) - CPU_SAMPLE_SEC,
        bucketCount * widthSec,
      );
      for (let bucket = Math.floor(fromSec / widthSec); bucket * widthSec < toSec; bucket++) {
        const overlap = Math.min(toSec, (bucket + 1) * widthSec) - Math.max(fromSec, bucket * widthSec);
        cores[bucket]! += (cpu.values[i]! * overlap) / widthSec;
      }
    });
    return cores;
  });
  return { widthSec, perSec };
}

/** The interval at which a run samples CPU usage. */
const CPU_SAMPLE_SEC = 0.1;
