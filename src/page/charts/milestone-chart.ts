import { dot, ruleX, text } from '@observablehq/plot';
import type { Recording } from '../../run/recording/recording.ts';
import type { Chart } from './chart.ts';
import { secondsAt } from './time.ts';

const ROW_HEIGHT_PX = 17;

/** When the workload reached each milestone, such as the apiserver becoming ready. Each milestone has its own row. */
export const milestoneChart: Chart = {
  name: 'progress',
  title: () => 'Milestones',
  unit: '',
  byMember: undefined,
  height: 7 * ROW_HEIGHT_PX,
  relevance: ({ recording }) => (milestones(recording).length > 0 ? 'more' : 'none'),
  axisMax: () => undefined,

  marks({ run, endSec, limit, height }) {
    const all = milestones(run.recording);
    const y = (_: unknown, i: number): number => limit * (1 - ((i + 0.5) * ROW_HEIGHT_PX) / height);
    const look = { x: 'atSec', y, fontSize: 12, fill: 'var(--ink)' } as const;
    const isInRightHalf = ({ atSec }: { readonly atSec: number }): boolean => atSec > endSec / 2;
    return [
      ruleX(all, { x: 'atSec', y1: 0, y2: y, stroke: 'var(--line)' }),
      dot(all, { x: 'atSec', y, r: 3.5, fill: 'var(--ink)' }),
      text(all, { ...look, text: (each) => (isInRightHalf(each) ? labelOf(each) : ''), textAnchor: 'end', dx: -9 }),
      text(all, { ...look, text: (each) => (isInRightHalf(each) ? '' : labelOf(each)), textAnchor: 'start', dx: 9 }),
    ];
  },

  summary: ({ recording }) =>
    `${milestones(recording)
      .map(({ atSec, text: reached }) => `${reached} after ${atSec.toFixed(1)} s`)
      .join(', ')}.`,
};

function labelOf({ atSec, text: reached }: { readonly atSec: number; readonly text: string }): string {
  return `${reached}, ${atSec.toFixed(1)} s`;
}

interface Milestone {
  readonly atSec: number;
  readonly text: string;
}

/** What a workload has reached, such as the steps of a control plane that starts. */
function milestones(recording: Recording): readonly Milestone[] {
  return recording.moments.flatMap((moment) =>
    // The milestone `total` only says that all others have been reached.
    moment.kind === 'milestone-reached' && moment.text !== 'total'
      ? [{ atSec: secondsAt(recording, moment.atUs), text: moment.text }]
      : [],
  );
}
