import type { Layout, Spot } from './layout.js';
import type { Flight } from './scene.js';
import type { WayPoint } from './ways.js';

/** A flight as it is drawn: a dot with a tail, and words if there is room for them. */
export interface DrawnFlight {
  readonly flight: Flight;
  readonly head: Spot;
  readonly tail: Spot;
  readonly label: (Spot & { readonly anchor: 'start' | 'end' }) | undefined;
}

/** Length of the tail of something that stalls, as a share of its way. */
const TAIL = 0.13;
const LABEL_HEIGHT = 16;
const CHARACTER = 6.7;
const MAX_LABELS = 5;
const ROUTINE: readonly Flight['way']['kind'][] = ['heartbeat', 'other'];

/**
 * Places what is on its way.
 *
 * @param shortestUs flights that take less time than this are too quick to be read, and get no label
 */
export function drawFlights(flights: readonly Flight[], layout: Layout, shortestUs: number): readonly DrawnFlight[] {
  const drawn = flights.map((flight): DrawnFlight => {
    const [start, end] = endsOf(flight.way.from, flight.way.to, layout);
    const on = (share: number): Spot => ({
      x: start.x + share * (end.x - start.x),
      y: start.y + share * (end.y - start.y),
    });
    const { progress, before } = flight;
    return { flight, head: on(progress), tail: on(Math.max(0, Math.min(before, progress - TAIL))), label: undefined };
  });
  const taken = obstacles(layout);
  const said = new Set<string>();
  const labels = new Map<DrawnFlight, DrawnFlight['label']>();
  // What is held up lies in one heap, and what is routine would hide what is news.
  const moving = drawn.filter(({ flight }) => flight.travelUs >= shortestUs && flight.progress < 1 && !flight.isHeldUp);
  const hasNews = moving.some(({ flight }) => !ROUTINE.includes(flight.way.kind));
  const readable = moving
    .filter(({ flight }) => !hasNews || !ROUTINE.includes(flight.way.kind))
    .sort(
      (a, b) =>
        b.flight.way.rank - a.flight.way.rank ||
        Number(a.flight.isLost) - Number(b.flight.isLost) ||
        (a.flight.way.key < b.flight.way.key ? -1 : 1),
    );
  for (const each of readable) {
    if (labels.size === MAX_LABELS) break;
    const { head } = each;
    const { way } = each.flight;
    const name = `${way.from.kind} ${way.from.number} ${way.label}`;
    if (said.has(name)) continue;
    const label = labelFor(each, taken, layout);
    if (label === undefined) continue;
    said.add(name);
    labels.set(each, label);
    taken.push(boxOf(label, way.label));
    taken.push({ left: head.x - 6, right: head.x + 6, top: head.y - 6, bottom: head.y + 6 });
  }
  return drawn.map((each) => ({ ...each, label: labels.get(each) }));
}

/** Where a way leaves one thing and reaches the other. */
export function endsOf(from: WayPoint, to: WayPoint, layout: Layout): readonly [Spot, Spot] {
  const [one, other] = [spotOf(from, layout), spotOf(to, layout)];
  return [edge(one, other, from, layout), edge(other, one, to, layout)];
}

function spotOf({ kind, number }: WayPoint, { members, clients }: Layout): Spot {
  return (kind === 'member' ? members : clients)[number] ?? { x: 0, y: 0 };
}

function edge(at: Spot, towards: Spot, { kind }: WayPoint, { radius, clientSize }: Layout): Spot {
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

function labelFor(
  { flight, head }: DrawnFlight,
  taken: readonly Box[],
  { width, height }: Layout,
): DrawnFlight['label'] {
  const places = [
    { x: head.x + 10, y: head.y + 18, anchor: 'start' },
    { x: head.x + 10, y: head.y - 9, anchor: 'start' },
    { x: head.x - 10, y: head.y + 18, anchor: 'end' },
    { x: head.x - 10, y: head.y - 9, anchor: 'end' },
  ] as const;
  return places.find((place) => {
    const box = boxOf(place, flight.way.label);
    if (box.left < 0 || box.right > width || box.top < 0 || box.bottom > height) return false;
    return !taken.some(
      (other) => box.left < other.right && box.right > other.left && box.top < other.bottom && box.bottom > other.top,
    );
  });
}

function boxOf({ x, y, anchor }: NonNullable<DrawnFlight['label']>, text: string): Box {
  const width = text.length * CHARACTER;
  const left = anchor === 'start' ? x : x - width;
  return { left, right: left + width, top: y - LABEL_HEIGHT + 4, bottom: y + 4 };
}

function centredBox({ x, y }: Spot, text: string): Box {
  return boxOf({ x: x - (text.length * CHARACTER) / 2, y, anchor: 'start' }, text);
}

/** All dots of one colour, as two paths: browsers draw a few large shapes much faster than hundreds of small ones. */
interface FlightShape {
  readonly key: string;
  /** Whose colour it has. */
  readonly from: WayPoint;
  /** Heartbeats are paler than the rest. */
  readonly isQuiet: boolean;
  readonly dots: string;
  readonly tails: string;
}

const RADII = { vote: 6, entries: 5, client: 4, other: 3, heartbeat: 3.2, request: 4, answer: 4 } as const;

/** Dots with tails that grow towards them. Lost messages have none. */
export function flightShapes(drawn: readonly DrawnFlight[]): readonly FlightShape[] {
  const shapes = new Map<string, { -readonly [Key in keyof FlightShape]: FlightShape[Key] }>();
  for (const { flight, head, tail } of drawn) {
    if (flight.isLost) continue;
    const { from, kind } = flight.way;
    const isQuiet = kind === 'heartbeat';
    const key = `${from.kind === 'client' ? 'client' : from.number}${isQuiet ? ' quiet' : ''}`;
    let shape = shapes.get(key);
    if (shape === undefined) {
      shape = { key, from, isQuiet, dots: '', tails: '' };
      shapes.set(key, shape);
    }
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

/** A tenth of a pixel is all that can be seen. */
function at(x: number, y: number): string {
  return `${Math.round(x * 10) / 10},${Math.round(y * 10) / 10}`;
}
