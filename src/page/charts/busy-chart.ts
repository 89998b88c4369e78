import { line } from '@observablehq/plot';
import { sum } from 'd3-array';
import type { JudgedRun } from '../../explain/verdict/verdict.js';
import type { Recording } from '../../run/recording/recording.js';
import { memberColor } from '../member-color.js';
import type { Chart } from './chart.js';
import { stretchFinder } from './rate-chart.js';
import { barWidthS, type Rates } from './request-rates.js';
import { lengthS, secondsAt } from './time.js';

/** Utilisation from which a CPU or disk counts as the bottleneck. */
const BUSY = 0.7;

/** How busy the members' CPUs were. */
export const cpuChart = busyChart({
  name: 'cpu',
  title: 'Processors',
  unit: '% busy',
  thing: 'CPU',
  sharesOf({ recording, settings }, widthS) {
    const { perS } = cpuBusy(recording, widthS);
    return { widthS, perS: perS.map((busy, i) => busy.map((cores) => cores / settings.cluster.members[i]!.cores)) };
  },
});

/** How busy the members' disks were. */
export const diskChart = busyChart({
  name: 'disk',
  title: 'Disks',
  unit: '% of the time writing',
  thing: 'disk',
  sharesOf: ({ recording }, widthS) => diskBusy(recording, widthS),
});

interface Busyness extends Pick<Chart, 'name' | 'title' | 'unit'> {
  readonly thing: string;
  /** Shares of each stretch of time, 0..1, by member. */
  sharesOf(run: JudgedRun, widthS: number): Rates;
}

function busyChart({ thing, sharesOf, ...names }: Busyness): Chart {
  const most = (run: JudgedRun, endS = lengthS(run.recording)): number =>
    Math.max(0, ...sharesOf(run, barWidthS(endS)).perS.map((shares) => Math.max(...shares)));
  return {
    ...names,
    byMember: undefined,
    height: 56,
    relevance: (run) => (most(run) >= BUSY ? 'first' : 'more'),
    highest: (run, endS) => Math.min(100, Math.max(1, 100 * most(run, endS))),

    marks(scene) {
      const { widthS, perS } = sharesOf(scene.run, barWidthS(scene.endS));
      return perS.map((shares, member) =>
        line(shares, {
          x: (_, i: number) => (i + 0.5) * widthS,
          y: (share: number) => 100 * share,
          stroke: memberColor(member),
          strokeWidth: 1.8,
          strokeLinejoin: 'round',
        }),
      );
    },

    summary(run) {
      const { perS } = sharesOf(run, barWidthS(lengthS(run.recording)));
      const parts = perS.map((shares, i) => {
        const mean = sum(shares) / shares.length;
        return `${run.recording.members[i]} ${percent(mean)}, at most ${percent(Math.max(...shares))}`;
      });
      return `Mean utilisation of each ${thing}: ${parts.join('; ')}.`;
    },

    finder({ run, ...scene }) {
      const rates = sharesOf(run, barWidthS(scene.endS));
      return stretchFinder(rates, scene, (place) =>
        run.recording.members.map((name, i) => `${name} ${percent(rates.perS[i]![place]!)}`).join(', '),
      );
    },
  };
}

function percent(share: number): string {
  return `${(100 * share).toFixed(share < 0.0995 && share > 0 ? 1 : 0)} %`;
}

/** The share of each stretch of time in which each member's disk was writing, 0..1. */
export function diskBusy(recording: Recording, widthS: number): Rates {
  const stretches = Math.max(1, Math.ceil(lengthS(recording) / widthS));
  const perS = recording.members.map(() => new Float64Array(stretches));
  const { begunUs, endedUs, member } = recording.disks;
  for (let row = 0; row < begunUs.length; row++) {
    const fromS = Math.max(0, secondsAt(recording, begunUs[row]!));
    const toS = Math.min(secondsAt(recording, endedUs[row]!), stretches * widthS);
    for (let place = Math.floor(fromS / widthS); place * widthS < toS; place++) {
      const overlap = Math.min(toS, (place + 1) * widthS) - Math.max(fromS, place * widthS);
      perS[member[row]!]![place]! += overlap / widthS;
    }
  }
  return { widthS, perS: perS.map((shares) => shares.map((share) => Math.min(1, share))) };
}

/** Cores that each member kept busy, on average over each stretch of time. */
export function cpuBusy(recording: Recording, widthS: number): Rates {
  const stretches = Math.max(1, Math.ceil(lengthS(recording) / widthS));
  const perS = recording.states.map(({ cpu }) => {
    const cores = new Float64Array(stretches);
    // A step holds the mean of the time before it, and is left out if nothing has changed.
    cpu.atUs.forEach((_, i) => {
      const fromS = Math.max(0, secondsAt(recording, cpu.atUs[i]!) - INTERVAL_S);
      const toS = Math.min(secondsAt(recording, cpu.atUs[i + 1] ?? recording.endUs) - INTERVAL_S, stretches * widthS);
      for (let place = Math.floor(fromS / widthS); place * widthS < toS; place++) {
        const overlap = Math.min(toS, (place + 1) * widthS) - Math.max(fromS, place * widthS);
        cores[place]! += (cpu.values[i]! * overlap) / widthS;
      }
    });
    return cores;
  });
  return { widthS, perS };
}

/** How often a run publishes what its CPUs did. */
const INTERVAL_S = 0.1;
