/*
 * The scatter plot of request latency over time. A request is a dot in the colour of its member, or a cross if it failed.
 * Requests on the same pixel share a dot. A `row` is a request's index into the columns of `Recording.requests`.
 */
import { line, type Markish, type RenderFunction, text } from '@observablehq/plot';
import { sum } from 'd3-array';
import { nounOfRequest } from '../../explain/why/request-noun.ts';
import { countedIn, slowestRequest } from '../../run/recording/counted.ts';
import type { Recording } from '../../run/recording/recording.ts';
import type { RunResult } from '../../run/result.ts';
import { durationText, millisecondsText } from '../../words/duration.ts';
import { memberColor } from '../member-color.ts';
import type { Chart, Scene } from './chart.ts';
import { latencyLines, latencyQuantile, visibleRequests } from './request-dots.ts';
import { secondsAt } from './time.ts';

/** From this many requests on, the chart also has lines for the median and p99. */
const MIN_REQUESTS_FOR_LINES = 3000;
/** With more dots than this per pixel of the chart's width, they run into each other. */
const DENSE_DOTS_PER_PX = 12;
/** More crosses than this leave no room for numbers beside them. */
const MAX_LABELLED_CROSSES = 20;
/** How far from a dot the pointer may be, in pixels. */
const HIT_RADIUS_PX = 14;

export const requestChart: Chart = {
  name: 'requests',
  title: ({ summary }) => (summary.isApi ? 'Latency of requests to etcd' : 'Request latency'),
  unit: 'ms',
  byMember: 'by member',
  height: 170,
  relevance: ({ recording }) => (recording.requests.columns.issuedUs.length > 0 ? 'first' : 'none'),

  axisMax({ recording }) {
    const max = latencyQuantile(recording, 1);
    const p99Ms = latencyQuantile(recording, 0.99);
    // A few outliers would squash all other dots, so the axis then ends above p99, and they are drawn at its top.
    return max <= 2.5 * p99Ms ? max : 1.4 * p99Ms;
  },

  marks(scene) {
    const { run, before } = scene;
    return [
      before && drawDots(before.recording, scene, true),
      drawDots(run.recording, scene, false),
      ...percentileLines(run.recording, scene),
      maxLatencyLabel(run.recording, scene),
      failureCounts(run.recording, scene),
    ];
  },

  summary(run) {
    const { count, failed, latenciesMs } = { ...recordedTotals(run.recording), ...measuredTotals(run.result) };
    const [median, p99, max] = latenciesMs.map((ms) => millisecondsText(ms));
    const { warm_up: warmUp, wait_count: measured } = run.result.metrics;
    const when = measured !== undefined && (warmUp?.value ?? 0) > 0 ? ' after the warm-up' : '';
    return `${count.toLocaleString('en')} ${count === 1 ? 'request' : 'requests'}${when}: median ${median}, p99 ${p99}, max ${max}. ${failed} failed.`;
  },

  finder({ run, ...scene }) {
    const { recording } = run;
    const dots = visibleRequests(recording, { ...scene, limitMs: scene.limit });
    const positions = dots.map(({ row }) => positionOf(recording, scene, row));
    return ({ x, y }) => {
      let nearest = -1;
      let minDistance = HIT_RADIUS_PX ** 2;
      positions.forEach((position, i) => {
        const distance = (position.x - x) ** 2 + (position.y - y) ** 2;
        if (distance >= minDistance) return;
        minDistance = distance;
        nearest = i;
      });
      const dot = dots[nearest];
      if (dot === undefined) return undefined;
      const { row, count } = dot;
      return { ...positions[nearest]!, text: requestText(recording, row, count), request: row };
    };
  },
};

type Area = Pick<Scene, 'width' | 'height' | 'endSec' | 'limit'>;

/** A request's position in the plot area, in pixels. */
function positionOf(recording: Recording, { width, height, endSec, limit }: Area, row: number) {
  const { issuedUs, endedUs } = recording.requests.columns;
  const ms = (endedUs[row]! - issuedUs[row]!) / 1000;
  return {
    x: (secondsAt(recording, issuedUs[row]!) / endSec) * width,
    y: height * (1 - Math.min(1, ms / limit)),
  };
}

/** Opacity rises with the number of requests on a pixel, so that a dense chart still shows where most of them are. */
const OPACITIES = [0.1, 0.2, 0.35, 0.55, 0.8] as const;

/** One path per colour and opacity: far quicker than an element per request. */
function drawDots(recording: Recording, scene: Scene, isFaint: boolean): RenderFunction {
  return (_index, _scales, _values, { marginLeft, marginTop }, { document }) => {
    const { member, error } = recording.requests.columns;
    const dots = visibleRequests(recording, { ...scene, limitMs: scene.limit });
    const isDense = dots.length > scene.width * DENSE_DOTS_PER_PX;
    const max = dots.reduce((top, { count }) => Math.max(top, count), 1);
    const shapes = new Map<string, string[]>();
    for (const { row, count } of dots) {
      const { x, y } = positionOf(recording, scene, row);
      const at = `${(x + marginLeft).toFixed(1)},${(y + marginTop).toFixed(1)}`;
      const hasFailed = error[row]! >= 0;
      const color = hasFailed ? 'var(--trouble)' : isFaint ? 'var(--soft)' : memberColor(member[row]!);
      const share = isDense && !hasFailed ? Math.log1p(count) / Math.log1p(max) : 1;
      const opacity = OPACITIES[Math.min(OPACITIES.length - 1, Math.floor(share * OPACITIES.length))]!;
      const width = hasFailed ? 1.6 : isDense ? 2 : 3.4;
      const style = `stroke="${color}" stroke-opacity="${opacity}" stroke-width="${width}"`;
      const segments = shapes.get(style) ?? [];

      // A cross, or a line of length 0 that its round cap turns into a dot.
      segments.push(hasFailed ? `M${at}m-3,-3l6,6m0,-6l-6,6` : `M${at}h0`);
      shapes.set(style, segments);
    }
    const group = document.createElementNS('http://www.w3.org/2000/svg', 'g');
    group.setAttribute('opacity', isFaint ? '0.25' : '1');
    group.setAttribute('fill', 'none');
    group.setAttribute('stroke-linecap', 'round');
    // `innerHTML` is safe here: the markup has only our own colours and numbers.
    group.innerHTML = [...shapes].map(([style, segments]) => `<path ${style} d="${segments.join('')}"/>`).join('');
    return group;
  };
}

/** Says how slow the slowest request was if it is beyond the axis. */
function maxLatencyLabel(recording: Recording, { endSec, limit }: Scene): Markish {
  const slowest = slowestRequest(recording);
  const ms = latencyQuantile(recording, 1);
  if (slowest === undefined || ms <= limit) return null;
  const atSec = secondsAt(recording, recording.requests.columns.issuedUs[slowest]!);
  const isLate = atSec > endSec * 0.25;
  return text([`max ${millisecondsText(ms)}`], {
    x: [atSec],
    y: [limit],
    text: (words: string) => words,
    textAnchor: isLate ? 'end' : 'start',
    dx: isLate ? -8 : 8,
    dy: 8,
    fill: 'var(--soft)',
    stroke: 'var(--card)',
    strokeWidth: 3,
    fontSize: 12,
  });
}

/** How many failures lie behind one cross, where there are so few crosses that a number has room. */
function failureCounts(recording: Recording, scene: Scene): Markish {
  const { error } = recording.requests.columns;
  const dots = visibleRequests(recording, { ...scene, limitMs: scene.limit });
  const failed = dots.filter(({ row }) => error[row]! >= 0);
  if (failed.length > MAX_LABELLED_CROSSES) return null;
  const several = failed.filter(({ count }) => count > 1);
  const positions = several.map(({ row }) => positionOf(recording, scene, row));
  return text(several, {
    x: (_, i) => (positions[i]!.x / scene.width) * scene.endSec,
    y: (_, i) => (1 - positions[i]!.y / scene.height) * scene.limit,
    text: ({ count }) => `${count}×`,
    textAnchor: 'start',
    dx: 7,
    fill: 'var(--trouble)',
    stroke: 'var(--card)',
    strokeWidth: 3,
    fontSize: 12,
  });
}

/** What the chart's summary says about all requests. */
interface RequestTotals {
  readonly count: number;
  readonly failed: number;
  /** The median, p99 and maximum. */
  readonly latenciesMs: readonly number[];
}

/** The totals that the run also has as metrics. These take precedence, and leave out the warm-up. */
function measuredTotals({ metrics }: RunResult): Partial<RequestTotals> {
  const count = metrics['wait_count']?.value;
  if (count === undefined) return {};
  const latenciesMs = ['median', 'p99', 'max'].map((statistic) => metrics[`wait_${statistic}`]!.value);
  return { count, latenciesMs, ...(metrics['errors'] && { failed: metrics['errors'].value }) };
}

function recordedTotals(recording: Recording): RequestTotals {
  const isCounted = countedIn(recording);
  const errors = recording.requests.columns.error.filter((_, row) => isCounted(row));
  const latenciesMs = [0.5, 0.99, 1].map((share) => latencyQuantile(recording, share));
  return { count: errors.length, failed: sum(errors, (each) => Number(each >= 0)), latenciesMs };
}

/** Height of a line of text in a chart. */
const LINE_PX = 14;

/** Median and 99th percentile, named at their ends. */
function percentileLines(recording: Recording, { height, limit }: Scene): Markish[] {
  if (recording.requests.columns.issuedUs.length < MIN_REQUESTS_FOR_LINES) return [];
  const { atSec, medianMs, p99Ms } = latencyLines(recording);
  const style = { stroke: 'var(--ink)', strokeWidth: 1.4, clip: true } as const;
  const [lastMedianMs = 0, lastP99Ms = 0] = [medianMs.at(-1), p99Ms.at(-1)];
  // Where the lines are close to each other, one name would cover the other.
  const hasRoom = ((lastP99Ms - lastMedianMs) / limit) * height > LINE_PX;
  const names = [...(hasRoom ? [{ name: 'median', ms: lastMedianMs }] : []), { name: 'p99', ms: lastP99Ms }];
  return [
    line(atSec, { ...style, x: atSec, y: medianMs }),
    line(atSec, { ...style, x: atSec, y: p99Ms, strokeDasharray: '3 3' }),
    text(names, {
      x: () => atSec.at(-1),
      y: 'ms',
      text: 'name',
      textAnchor: 'end',
      dy: -8,
      fill: 'var(--ink)',
      stroke: 'var(--card)',
      strokeWidth: 4,
      fontSize: 11.5,
    }),
  ];
}

/**
 * `a write to m2: 152 ms`
 *
 * @param count how many requests the dot stands for
 */
function requestText(recording: Recording, row: number, count = 1): string {
  const { requests, members } = recording;
  const { issuedUs, endedUs, member, error } = requests.columns;
  const to = members[member[row]!];
  const took = durationText(endedUs[row]! - issuedUs[row]!);
  const failure = requests.errors[error[row]!];
  const what = `a ${nounOfRequest(recording, row)}${to === undefined ? '' : ` to ${to}`}`;
  const others = count === 1 ? '' : `, and ${count - 1} more like it`;
  return `${what}: ${failure === undefined ? took : `failed after ${took} (${failure})`}${others}`;
}
