/*
 * Turns *flights*, the messages that are in flight at one moment, into positions, labels and SVG paths for the cluster's
 * drawing.
 * A flight's `way` describes the message and its two endpoints (`WayPoint`). Its `progress` goes from 0 at the sender to 1
 * at the receiver.
 */
import type { Layout, Point } from './layout.ts';
import type { Flight } from './scene.ts';
import type { WayPoint } from './ways.ts';

/** A flight as it is drawn: a dot with a tail, and a label if there is room. */
export interface DrawnFlight {
  readonly flight: Flight;
  readonly head: Point;
  readonly tail: Point;
  readonly label: (Point & { readonly anchor: 'start' | 'end' }) | undefined;
}

/** The minimum length of a tail, as a fraction of the distance from sender to receiver. */
const MIN_TAIL_RATIO = 0.13;
const LABEL_HEIGHT = 16;
const CHAR_WIDTH_PX = 6.7;
const MAX_LABELS = 5;
const ROUTINE: readonly Flight['way']['kind'][] = ['heartbeat', 'other'];

/**
 * Positions all flights, and labels the most important ones where there is room.
 *
 * @param shortestUs flights that take less time than this are too quick to be read, and get no label
 */
export function drawFlights(flights: readonly Flight[], layout: Layout, shortestUs: number): readonly DrawnFlight[] {
  const drawn = flights.map((flight): DrawnFlight => {
    const [start, end] = endsOf(flight.way.from, flight.way.to, layout);
    const pointAt = (share: number): Point => ({
      x: start.x + share * (end.x - start.x),
      y: start.y + share * (end.y - start.y),
    });
    const { progress, before } = flight;
    return {
      flight,
      head: pointAt(progress),
      tail: pointAt(Math.max(0, Math.min(before, progress - MIN_TAIL_RATIO))),
      label: undefined,
    };
  });
  const taken = obstacles(layout);
  const labelled = new Set<string>();
  const labels = new Map<DrawnFlight, DrawnFlight['label']>();
  // Stalled messages pile up at one point, and get no label. Routine messages get one only if nothing else is moving.
  const moving = drawn.filter(({ flight }) => flight.travelUs >= shortestUs && flight.progress < 1 && !flight.isHeldUp);
  const hasNonRoutine = moving.some(({ flight }) => !ROUTINE.includes(flight.way.kind));
  const readable = moving
    .filter(({ flight }) => !hasNonRoutine || !ROUTINE.includes(flight.way.kind))
    .sort(
      (a, b) =>
        b.flight.way.rank - a.flight.way.rank ||
        Number(a.flight.isLost) - Number(b.flight.isLost) ||
        (a.flight.way.key < b.flight.way.key ? -1 : 1),
    );

  // Place labels greedily in order of priority. A broadcast is labelled only once.
  for (const each of readable) {
    if (labels.size === MAX_LABELS) break;
    const { head } = each;
    const { way } = each.flight;
    const name = `${way.from.kind} ${way.from.number} ${way.label}`;
    if (labelled.has(name)) continue;
    const label = labelFor(each, taken, layout);
    if (label === undefined) continue;
    labelled.add(name);
    labels.set(each, label);
    taken.push(boxOf(label, way.label));
    taken.push({ left: head.x - 6, right: head.x + 6, top: head.y - 6, bottom: head.y + 6 });
  }
  return drawn.map((each) => ({ ...each, label: labels.get(each) }));
}

/** The ends of the line between two endpoints, on their outlines. */
export function endsOf(from: WayPoint, to: WayPoint, layout: Layout): readonly [Point, Point] {
  const [one, other] = [centreOf(from, layout), centreOf(to, layout)];
  return [edge(one, other, from, layout), edge(other, one, to, layout)];
}

function centreOf({ kind, number }: WayPoint, { members, clients }: Layout): Point {
  return (kind === 'member' ? members : clients)[number] ?? { x: 0, y: 0 };
}

/** Where the line from `at` to `towards` leaves the member's circle or the apiserver's box; at most halfway. */
function edge(at: Point, towards: Point, { kind }: WayPoint, { radius, clientSize }: Layout): Point {
  const [x, y] = [towards.x - at.x, towards.y - at.y];
  const length = Math.hypot(x, y) || 1;
  const away =
    kind === 'member'
      ? radius
      : Math.min(
          (length * clientSize.width) / 2 / Math.abs(x || 1e-9),
          (length * clientSize.height) / 2 / Math.abs(y || 1e-9),
        );
  const share = Math.min(0.5, away / length);
  return { x: at.x + share * x, y: at.y + share * y };
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** What a label must not cover: members and their labels, zone names, RTT labels and apiservers. */
function obstacles({ members, clients, radius, clientSize, sides, zones, distances }: Layout): Box[] {
  return [
    ...members.map(({ x, y }) => ({ left: x - radius, right: x + radius, top: y - radius, bottom: y + radius })),
    ...members.map(
      ({ x, y }, i): Box =>
        ({
          left: { left: x - radius - 100, right: x, top: y - 30, bottom: y + 32 },
          right: { left: x, right: x + radius + 100, top: y - 30, bottom: y + 32 },
          above: { left: x - 50, right: x + 50, top: y - radius - 34, bottom: y },
          below: { left: x - 50, right: x + 50, top: y, bottom: y + radius + 34 },
        })[sides[i]!],
    ),
    ...zones.map(({ x, y, height, name }) => centredBox({ x, y: y - height / 2 + 13 }, name)),
    ...distances.map((each) =>
      each.anchor === 'start' ? boxOf({ ...each, anchor: 'start' }, each.text) : centredBox(each, each.text),
    ),
    ...clients.map(({ x, y }) => ({
      left: x - clientSize.width / 2,
      right: x + clientSize.width / 2,
      top: y - clientSize.height / 2,
      bottom: y + clientSize.height / 2,
    })),
  ];
}

/** The first of four positions around the dot at which the label fits. */
function labelFor(
  { flight, head }: DrawnFlight,
  taken: readonly Box[],
  { width, height }: Layout,
): DrawnFlight['label'] {
  const candidates = [
    { x: head.x + 10, y: head.y + 18, anchor: 'start' },
    { x: head.x + 10, y: head.y - 9, anchor: 'start' },
    { x: head.x - 10, y: head.y + 18, anchor: 'end' },
    { x: head.x - 10, y: head.y - 9, anchor: 'end' },
  ] as const;
  return candidates.find((candidate) => {
    const box = boxOf(candidate, flight.way.label);
    if (box.left < 0 || box.right > width || box.top < 0 || box.bottom > height) return false;
    return !taken.some(
      (other) => box.left < other.right && box.right > other.left && box.top < other.bottom && box.bottom > other.top,
    );
  });
}

function boxOf({ x, y, anchor }: NonNullable<DrawnFlight['label']>, text: string): Box {
  const width = text.length * CHAR_WIDTH_PX;
  const left = anchor === 'start' ? x : x - width;
  return { left, right: left + width, top: y - LABEL_HEIGHT + 4, bottom: y + 4 };
}

function centredBox({ x, y }: Point, text: string): Box {
  return boxOf({ x: x - (text.length * CHAR_WIDTH_PX) / 2, y, anchor: 'start' }, text);
}

/** All dots of one colour, as two paths: browsers draw a few large shapes much faster than hundreds of small ones. */
interface FlightShape {
  readonly key: string;
  /** The sender, which determines the colour. */
  readonly from: WayPoint;
  /** Heartbeats are paler than the rest. */
  readonly isQuiet: boolean;
  readonly dots: string;
  readonly tails: string;
}

const RADII = { vote: 6, entries: 5, client: 4, other: 3, heartbeat: 3.2, request: 4, answer: 4 } as const;

/** The SVG paths of the dots and their triangular tails, grouped by colour. Lost messages are left out. */
export function flightShapes(drawn: readonly DrawnFlight[]): readonly FlightShape[] {
  const shapes = new Map<string, { -readonly [Key in keyof FlightShape]: FlightShape[Key] }>();
  for (const { flight, head, tail } of drawn) {
    if (flight.isLost) continue;
    const { from, kind } = flight.way;
    const isQuiet = kind === 'heartbeat';
    const key = `${from.kind === 'client' ? 'client' : from.number}${isQuiet ? ' quiet' : ''}`;
    const shape = shapes.getOrInsertComputed(key, () => ({ key, from, isQuiet, dots: '', tails: '' }));
    const radius = RADII[kind];
    const length = Math.hypot(head.x - tail.x, head.y - tail.y);
    if (length >= 1) {
      const [x, y] = [(radius * (head.x - tail.x)) / length, (radius * (head.y - tail.y)) / length];
      shape.tails += `M${at(tail.x, tail.y)}L${at(head.x - y, head.y + x)}L${at(head.x + y, head.y - x)}Z`;
    }
    if (flight.progress >= 1) continue;
    const half = `a${radius},${radius} 0 1,0`;
    shape.dots += `M${at(head.x - radius, head.y)}${half} ${2 * radius},0${half} ${-2 * radius},0`;
  }
  return [...shapes.values()];
}

/** Formats a point for an SVG path, rounded to a tenth of a pixel. */
function at(x: number, y: number): string {
  return `${Math.round(x * 10) / 10},${Math.round(y * 10) / 10}`;
}
