/*
 * Marks faults in plots over time, and names them above the plot. A fault that lasts is a shaded band, and one that is over at once
 * is a line.
 *
 * If the names of a plan's steps do not fit side by side, each step gets a number, which a key in the legend explains. With
 * more than twelve steps, neighbours share a label instead, which counts those that it cannot name.
 */

import type { ShadedFault } from '../../run/measuring/outcomes.ts';
import type { LegendKey, Plot } from './chart.ts';
import { lineAt, px, TROUBLE, textAt, textWidth } from './figure-frame.ts';
import { type Box, rectangleAt } from './marks.ts';

const FONT = { size: 12, color: TROUBLE };
const NUMBER_FONT = { ...FONT, bold: true, anchor: 'middle' };
const MAX_NUMBERED_STEPS = 12;
/** The distance between the centres of two neighbouring numbers, px. */
const NUMBER_SPACING_PX = 17;
/** A narrower band could not be seen, px. */
const MIN_BAND_PX = 2;
/** The share of a plot's width that the label of several faults may take. */
const MAX_LABEL_SHARE = 0.6;

/** The part of a plot that the layout of labels needs. */
type TimeScale = Pick<Plot, 'left' | 'right'> & { x(sec: number): number };

/** The bands and lines of faults. */
export function faultShades(faults: readonly ShadedFault[], plot: Plot): string {
  const shades = faults.map(({ fromSec, toSec, isOverAtOnce }) => {
    const [left, right] = [plot.x(fromSec), plot.x(toSec)];
    if (isOverAtOnce || right - left < MIN_BAND_PX) {
      return `<path class="fault" d="M${px(left)},${px(plot.top)}V${px(plot.bottom)}" stroke="${TROUBLE}" stroke-opacity="0.5"/>`;
    }
    const box: Box = { x: [left, right], y: [plot.top, plot.bottom] };
    return rectangleAt(box, `class="fault" fill="${TROUBLE}" fill-opacity="0.1"`);
  });
  return shades.join('');
}

/** How one figure names its faults. */
export interface FaultNaming {
  /** The legend's entries for the numbers; none if the names stand above the plots. */
  readonly keys: readonly LegendKey[];
  /** The room that is needed above a plot with faults, px. */
  readonly roomPx: number;
  draw(faults: readonly ShadedFault[], plot: Plot): string;
}

/**
 * Chooses between names and numbers. The legend is laid out before the plots, so their width is only estimated.
 *
 * @param faultsByPanel each list in chronological order
 */
export function faultNaming(
  faultsByPanel: readonly (readonly ShadedFault[])[],
  { minWidthPx, endSec }: { readonly minWidthPx: number; readonly endSec: number },
): FaultNaming {
  const scale = { left: 0, right: minWidthPx, x: (sec: number): number => (minWidthPx * sec) / endSec };
  // A step that is repeated keeps its number.
  const names = [...new Set(faultsByPanel.flatMap(stepsOf).map(({ name }) => name))];
  const namesOneStep = ({ faults, text }: FaultLabel): boolean => text === stepsOf(faults)[0]!.name;
  const doNamesFit = faultsByPanel.every((faults) => faultLabels(faults, scale).every(namesOneStep));
  if (doNamesFit || names.length < 2 || names.length > MAX_NUMBERED_STEPS) {
    return { keys: [], roomPx: 12, draw: drawLabels };
  }

  const keys = names.map(
    (name, i): LegendKey => ({
      name,
      startsRow: i === 0,
      sampleWidth: 14,
      sample: (x, y) => textAt(x + 7, y + 4.5, String(i + 1), NUMBER_FONT),
    }),
  );
  return { keys, roomPx: 18, draw: (faults, plot) => drawNumbers(stepsOf(faults), names, plot) };
}

interface StepMark {
  readonly name: string;
  readonly atSec: number;
}

function stepsOf(faults: readonly ShadedFault[]): readonly StepMark[] {
  return [...Map.groupBy(faults, ({ fromSec }) => fromSec)].map(([atSec, own]) => ({
    name: shortNames(own)
      .map(({ text }) => text)
      .join(', '),
    atSec,
  }));
}

/** Writes each step's number above its start. Numbers that would overlap move aside, and a line joins each to its step. */
function drawNumbers(steps: readonly StepMark[], names: readonly string[], plot: Plot): string {
  // If there is no room for all repetitions of a step, only the first one is numbered.
  const haveRoom = (steps.length - 1) * NUMBER_SPACING_PX <= plot.right - plot.left;
  const numbered = haveRoom ? steps : [...Map.groupBy(steps, ({ name }) => name).values()].map(([first]) => first!);

  // Push the numbers apart from left to right, and then back from the right edge.
  const centres = numbered.map(({ atSec }) => plot.x(atSec));
  for (let i = 1; i < centres.length; i++) centres[i] = Math.max(centres[i]!, centres[i - 1]! + NUMBER_SPACING_PX);
  for (let i = centres.length - 1, limit = plot.right; i >= 0; limit = centres[i--]! - NUMBER_SPACING_PX) {
    centres[i] = Math.min(centres[i]!, limit);
  }

  const marks = numbered.map(
    ({ name, atSec }, i) =>
      textAt(centres[i]!, plot.top - 9, String(names.indexOf(name) + 1), NUMBER_FONT) +
      lineAt(centres[i]!, plot.top - 7, plot.x(atSec), plot.top, TROUBLE),
  );
  return marks.join('');
}

function drawLabels(faults: readonly ShadedFault[], plot: Plot): string {
  return faultLabels(faults, plot)
    .map(({ left, text }) => textAt(left, plot.top - 4, text, FONT))
    .join('');
}

interface FaultLabel {
  readonly faults: readonly ShadedFault[];
  readonly text: string;
  readonly left: number;
  readonly right: number;
}

/** Faults whose names would run into each other share one label. */
function faultLabels(faults: readonly ShadedFault[], scale: TimeScale): readonly FaultLabel[] {
  const labels: FaultLabel[] = [];
  for (const fault of faults) {
    let label = faultLabel([fault], scale);
    while (labels.length > 0 && label.left < labels.at(-1)!.right + 10) {
      label = faultLabel([...labels.pop()!.faults, ...label.faults], scale);
    }
    labels.push(label);
  }
  return labels;
}

/** Names as many of the faults as fit, and counts the rest: `crash m2, m3, pause m1 ×2, +3 more`. */
function faultLabel(faults: readonly ShadedFault[], scale: TimeScale): FaultLabel {
  let text = `${faults.length} fault${faults.length > 1 ? 's' : ''}`;
  let unnamed = faults.length;
  const names: string[] = [];
  for (const { text: name, count } of shortNames(faults)) {
    names.push(name);
    unnamed -= count;
    const longer = `${names.join(', ')}${unnamed > 0 ? `, +${unnamed} more` : ''}`;
    const share = textWidth(longer, FONT) / (scale.right - scale.left);
    if (share <= (names.length === 1 ? 1 : MAX_LABEL_SHARE)) text = longer;
  }
  const width = textWidth(text, FONT);
  const left = Math.min(scale.x(faults[0]!.fromSec), scale.right - width);
  return { faults, text, left, right: left + width };
}

/** The items of a list of faults, each with the number of faults that it stands for: `crash m2`, `m3`, `pause m1 ×2`. */
function shortNames(faults: readonly ShadedFault[]): readonly { readonly text: string; readonly count: number }[] {
  let previousAction = '';
  return [...Map.groupBy(faults, ({ name }) => name)].map(([name, { length: count }]) => {
    const [action, ...member] = name.split(' ');
    const text = `${action === previousAction ? member.join(' ') : name}${count > 1 ? ` ×${count}` : ''}`;
    previousAction = action!;
    return { text, count };
  });
}
