import { line, type Markish, type RenderFunction, text } from '@observablehq/plot';
import { sum } from 'd3-array';
import type { Recording } from '../../run/recording/recording.js';
import { durationText, millisecondsText } from '../../words/duration.js';
import { memberColor } from '../member-color.js';
import type { Chart, Scene } from './chart.js';
import { latenciesMs, latencyLines, latencyQuantile, visibleRequests } from './request-dots.js';
import { secondsAt } from './time.js';

/** From this many requests on, lines show where most of them are. */
const MANY = 3000;
/** With more dots than this per pixel of the chart's width, they run into each other. */
const DENSE = 12;
/** More crosses than this leave no room for numbers beside them. */
const MAX_COUNTED = 20;
/** How far from a dot the pointer may be, in pixels. */
const REACH = 14;

/** Every request by how long it took. */
export const requestChart: Chart = {
  name: 'requests',
  title: 'Request latency',
  unit: 'ms',
  byMember: 'by member',
  height: 170,
  relevance: ({ recording }) => (recording.requests.columns.issuedUs.length > 0 ? 'first' : 'none'),

  highest({ recording }) {
    const most = latencyQuantile(recording, 1);
    const usual = latencyQuantile(recording, 0.99);
    // A few outliers would press all others to the ground. They are drawn at the upper edge.
    return most <= 2.5 * usual ? most : 1.4 * usual;
  },

  marks(scene) {
    const { run, before } = scene;
    return [
      before && drawDots(before.recording, scene, true),
      drawDots(run.recording, scene, false),
      ...lines(run.recording, scene),
      beyond(run.recording, scene),
      failureCounts(run.recording, scene),
    ];
  },

  summary({ recording }) {
    const { error, issuedUs } = recording.requests.columns;
    // Requests before the start only prepare the workload, and are not in the chart.
    const errors = error.filter((_, row) => issuedUs[row]! >= recording.startUs);
    const failed = sum(errors, (each) => Number(each >= 0));
    const [median, p99, most] = [0.5, 0.99, 1].map((share) => millisecondsText(latencyQuantile(recording, share)));
    return `${errors.length.toLocaleString('en')} requests: median ${median}, p99 ${p99}, max ${most}. ${failed} failed.`;
  },

  finder({ run, ...scene }) {
    const { recording } = run;
    const dots = visibleRequests(recording, { ...scene, limitMs: scene.limit });
    const places = dots.map(({ row }) => placeOf(recording, scene, row));
    return ({ x, y }) => {
      let nearest = -1;
      let least = REACH ** 2;
      places.forEach((place, i) => {
        const distance = (place.x - x) ** 2 + (place.y - y) ** 2;
        if (distance >= least) return;
        least = distance;
        nearest = i;
      });
      const dot = dots[nearest];
      if (dot === undefined) return undefined;
      const { row, count } = dot;
      return { ...places[nearest]!, text: requestText(recording, row, count), request: row };
    };
  },
};

type Area = Pick<Scene, 'width' | 'height' | 'endS' | 'limit'>;

function placeOf(recording: Recording, { width, height, endS, limit }: Area, row: number) {
  const { issuedUs, endedUs } = recording.requests.columns;
  const ms = (endedUs[row]! - issuedUs[row]!) / 1000;
  return {
    x: (secondsAt(recording, issuedUs[row]!) / endS) * width,
    y: height * (1 - Math.min(1, ms / limit)),
  };
}

/** Steps from few to many requests on a pixel, so that a dense run still shows where most of them are. */
const OPACITIES = [0.1, 0.2, 0.35, 0.55, 0.8] as const;

/** One path per colour and opacity: far quicker than an element per request. */
function drawDots(recording: Recording, scene: Scene, isFaint: boolean): RenderFunction {
  return (_index, _scales, _values, { marginLeft, marginTop }, { document }) => {
    const { member, error } = recording.requests.columns;
    const dots = visibleRequests(recording, { ...scene, limitMs: scene.limit });
    const isDense = dots.length > scene.width * DENSE;
    const most = dots.reduce((top, { count }) => Math.max(top, count), 1);
    const shapes = new Map<string, string[]>();
    for (const { row, count } of dots) {
      const { x, y } = placeOf(recording, scene, row);
      const at = `${(x + marginLeft).toFixed(1)},${(y + marginTop).toFixed(1)}`;
      const hasFailed = error[row]! >= 0;
      const color = hasFailed ? 'var(--trouble)' : isFaint ? 'var(--soft)' : memberColor(member[row]!);
      const share = isDense && !hasFailed ? Math.log1p(count) / Math.log1p(most) : 1;
      const opacity = OPACITIES[Math.min(OPACITIES.length - 1, Math.floor(share * OPACITIES.length))]!;
      const width = hasFailed ? 1.6 : isDense ? 2 : 3.4;
      const look = `stroke="${color}" stroke-opacity="${opacity}" stroke-width="${width}"`;
      const own = shapes.get(look) ?? [];
      own.push(hasFailed ? `M${at}m-3,-3l6,6m0,-6l-6,6` : `M${at}h0`);
      shapes.set(look, own);
    }
    const group = document.createElementNS('http://www.w3.org/2000/svg', 'g');
    group.setAttribute('opacity', isFaint ? '0.25' : '1');
    group.setAttribute('fill', 'none');
    group.setAttribute('stroke-linecap', 'round');
    // All of it is ours: colours and numbers.
    group.innerHTML = [...shapes].map(([look, own]) => `<path ${look} d="${own.join('')}"/>`).join('');
    return group;
  };
}

/** Says how slow the slowest request was if it is beyond the axis. */
function beyond(recording: Recording, { endS, limit }: Scene): Markish {
  const latencies = latenciesMs(recording);
  const slowest = latencies.reduce((most, ms, row) => (ms > (latencies[most] ?? 0) ? row : most), -1);
  const ms = latencies[slowest] ?? 0;
  if (ms <= limit) return null;
  const atS = secondsAt(recording, recording.requests.columns.issuedUs[slowest]!);
  const isLate = atS > endS * 0.25;
  return text([`max ${millisecondsText(ms)}`], {
    x: [atS],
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
  if (failed.length > MAX_COUNTED) return null;
  const several = failed.filter(({ count }) => count > 1);
  const places = several.map(({ row }) => placeOf(recording, scene, row));
  return text(several, {
    x: (_, i) => (places[i]!.x / scene.width) * scene.endS,
    y: (_, i) => (1 - places[i]!.y / scene.height) * scene.limit,
    text: ({ count }) => `${count}×`,
    textAnchor: 'start',
    dx: 7,
    fill: 'var(--trouble)',
    stroke: 'var(--card)',
    strokeWidth: 3,
    fontSize: 12,
  });
}

/** Height of a line of text in a chart. */
const LINE_PX = 14;

/** Median and 99th percentile, named at their ends. */
function lines(recording: Recording, { height, limit }: Scene): Markish[] {
  if (recording.requests.columns.issuedUs.length < MANY) return [];
  const { atS, medianMs, p99Ms } = latencyLines(recording);
  const look = { stroke: 'var(--ink)', strokeWidth: 1.4, clip: true } as const;
  const [halfMs = 0, mostMs = 0] = [medianMs.at(-1), p99Ms.at(-1)];
  // Where the lines are close to each other, one name would cover the other.
  const hasRoom = ((mostMs - halfMs) / limit) * height > LINE_PX;
  const names = [...(hasRoom ? [{ name: 'median', ms: halfMs }] : []), { name: 'p99', ms: mostMs }];
  return [
    line(atS, { ...look, x: atS, y: medianMs }),
    line(atS, { ...look, x: atS, y: p99Ms, strokeDasharray: '3 3' }),
    text(names, {
      x: () => atS.at(-1),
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
function requestText({ requests, members }: Recording, row: number, count = 1): string {
  const { issuedUs, endedUs, member, kind, error } = requests.columns;
  const name = requests.kinds[kind[row]!] ?? 'request';
  const to = members[member[row]!];
  const took = durationText(endedUs[row]! - issuedUs[row]!);
  const failure = requests.errors[error[row]!];
  const what = `${KINDS[name] ?? `a ${name}`}${to === undefined ? '' : ` to ${to}`}`;
  const others = count === 1 ? '' : `, and ${count - 1} more like it`;
  return `${what}: ${failure === undefined ? took : `failed after ${took} (${failure})`}${others}`;
}

const KINDS: Readonly<Record<string, string>> = {
  put: 'a write',
  txn: 'a write',
  delete: 'a delete',
  'lease-grant': 'a lease grant',
  status: 'a status request',
};
