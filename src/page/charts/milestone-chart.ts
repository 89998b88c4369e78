import { dot, ruleX, text } from '@observablehq/plot';
import type { Recording } from '../../run/recording/recording.js';
import type { Chart } from './chart.js';
import { secondsAt } from './time.js';

const LINE = 17;

/** What has been reached, one line below the other. */
export const milestoneChart: Chart = {
  name: 'progress',
  title: 'Milestones',
  unit: '',
  byMember: undefined,
  height: 7 * LINE,
  relevance: ({ recording }) => (milestones(recording).length > 0 ? 'more' : 'none'),
  highest: () => undefined,

  marks({ run, endS, limit, height }) {
    const all = milestones(run.recording);
    const y = (_: unknown, i: number): number => limit * (1 - ((i + 0.5) * LINE) / height);
    const look = { x: 'atS', y, fontSize: 12, fill: 'var(--ink)' } as const;
    const isLate = ({ atS }: { readonly atS: number }): boolean => atS > endS / 2;
    return [
      ruleX(all, { x: 'atS', y1: 0, y2: y, stroke: 'var(--line)' }),
      dot(all, { x: 'atS', y, r: 3.5, fill: 'var(--ink)' }),
      text(all, { ...look, text: (each) => (isLate(each) ? nameOf(each) : ''), textAnchor: 'end', dx: -9 }),
      text(all, { ...look, text: (each) => (isLate(each) ? '' : nameOf(each)), textAnchor: 'start', dx: 9 }),
    ];
  },

  summary: ({ recording }) =>
    `${milestones(recording)
      .map(({ atS, text: reached }) => `${reached} after ${atS.toFixed(1)} s`)
      .join(', ')}.`,
};

function nameOf({ atS, text: reached }: { readonly atS: number; readonly text: string }): string {
  return `${reached}, ${atS.toFixed(1)} s`;
}

interface Milestone {
  readonly atS: number;
  readonly text: string;
}

/** What a workload has reached, such as the steps of a control plane that starts. */
function milestones(recording: Recording): readonly Milestone[] {
  return recording.moments.flatMap((moment) =>
    // The last one only says that all others have been reached.
    moment.kind === 'milestone-reached' && moment.text !== 'total'
      ? [{ atS: secondsAt(recording, moment.atUs), text: moment.text }]
      : [],
  );
}
