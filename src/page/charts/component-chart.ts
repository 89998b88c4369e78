/*
 * A Gantt chart of the leader election of two Kubernetes *components*, the controller manager and the scheduler.
 * A *shift* is a period in which one machine held a component's lease. An *absence* is a period in which no machine did.
 */
import { rect, text } from '@observablehq/plot';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { absencesOf, shiftsOf } from '../../run/measuring/component-shifts.ts';
import { durationText } from '../../words/duration.ts';
import { capital } from '../../words/list.ts';
import { memberColor } from '../member-color.ts';
import type { Chart, Scene } from './chart.ts';
import { secondsAt } from './time.ts';

const CHAR_WIDTH_PX = 6.4;

/** One row per component, with a bar for each shift and each absence. */
export const componentChart: Chart = {
  name: 'components',
  title: () => 'Active controller manager and scheduler',
  unit: '',
  byMember: undefined,
  height: 42,
  relevance: ({ recording }) => {
    if (shiftsOf(recording).length === 0) return 'none';
    return absencesOf(recording).length > 0 ? 'first' : 'more';
  },
  axisMax: () => undefined,

  marks(scene) {
    const bars = barsOf(scene);
    const labelled = bars.filter(
      ({ x1, x2, words }) => ((x2 - x1) / scene.endSec) * scene.width > words.length * CHAR_WIDTH_PX + 12,
    );
    const labelPosition = {
      x: 'x1',
      y: (bar: Bar) => (bar.y1 + bar.y2) / 2,
      text: 'words',
      textAnchor: 'start',
      dx: 7,
    } as const;
    const font = { fontWeight: 600, fontSize: 11.5 } as const;
    return [
      rect(bars, {
        x1: 'x1',
        x2: 'x2',
        y1: 'y1',
        y2: 'y2',
        fill: 'color',
        fillOpacity: 'opacity',
        rx: 3,
        insetRight: 1,
      }),
      text(
        labelled.filter(({ isAbsence }) => !isAbsence),
        { ...labelPosition, ...font, fill: 'var(--card)' },
      ),
      text(
        labelled.filter(({ isAbsence }) => isAbsence),
        { ...labelPosition, ...font, fill: 'var(--trouble)' },
      ),
    ];
  },

  summary({ recording }) {
    const absences = absencesOf(recording).map(
      ({ component, fromUs, toUs }) => `There was no ${component} for ${durationText(toUs - fromUs)}.`,
    );
    return absences.join(' ') || 'The controller manager and the scheduler worked all the time.';
  },

  finder(scene) {
    const bars = barsOf(scene);
    return ({ x, y }) => {
      const atSec = (x / scene.width) * scene.endSec;
      const height = (1 - y / scene.height) * scene.limit;
      const bar = bars.find(({ x1, x2, y1, y2 }) => x1 <= atSec && atSec < x2 && y1 <= height && height <= y2);
      return bar && { x, y, text: bar.words };
    };
  },
};

/** A rectangle in chart coordinates: x in seconds, and y from 0 to the scene's `limit`. */
interface Bar {
  readonly x1: number;
  readonly x2: number;
  readonly y1: number;
  readonly y2: number;
  readonly words: string;
  readonly color: string;
  readonly opacity: number;
  readonly isAbsence: boolean;
}

function barsOf({ run, limit }: Pick<Scene, 'run' | 'limit'>): readonly Bar[] {
  const { recording } = run;
  const shifts = shiftsOf(recording);
  const components = [...new Set(shifts.map(({ component }) => component))].sort();
  const boundsOf = (component: string, { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number }) => {
    const top = limit * (1 - components.indexOf(component) / components.length);
    const edge = 0.04 * limit;
    const y1 = top - limit / components.length + edge;
    return { x1: secondsAt(recording, fromUs), x2: secondsAt(recording, toUs), y1, y2: top - edge };
  };
  return [
    ...shifts.map((shift) => ({
      ...boundsOf(shift.component, shift),
      words: `${capital(shift.component)}${hostSuffix(run, shift.machine)}`,
      color: isStacked(run) ? memberColor(shift.machine) : 'var(--soft)',
      opacity: 1,
      isAbsence: false,
    })),
    ...absencesOf(recording).map((absence) => ({
      ...boundsOf(absence.component, absence),
      words: `none for ${durationText(absence.toUs - absence.fromUs)}`,
      color: 'var(--trouble)',
      opacity: 0.14,
      isAbsence: true,
    })),
  ];
}

/** Whether each machine of the control plane has a member of etcd too. */
function isStacked({ settings }: JudgedRun): boolean {
  return settings.cluster.topology === 'stacked';
}

/** ` beside m1`; nothing if there is only one machine. */
function hostSuffix(run: JudgedRun, machine: number): string {
  if (isStacked(run)) return ` beside ${run.recording.members[machine]}`;
  return run.settings.cluster.apiservers > 1 ? ` on machine ${machine + 1}` : '';
}
