/*
 * Computes the geometry of the space-time diagram of a run's messages, in pixels.
 * Each `Way` (one trip of a message, request or response) becomes an arrow. Labels are placed greedily, by descending
 * `rank` (priority), and are dropped where they would overlap. If there are too many ways to draw, the diagram shows a sample.
 */
import { momentMark } from '../../explain/words/moment-text.ts';
import { lastIndexUntil } from '../../run/recording/lookup.ts';
import { type Recording, ROLES, type Role } from '../../run/recording/recording.ts';
import type { FollowedRequest } from './followed-request.ts';
import type { Way, WayPoint, Ways } from './ways.ts';

/** A space-time diagram (Lamport 1978) of a stretch of a run: time to the right, one line per member and apiserver. */
export interface Diagram {
  readonly lives: readonly Lifeline[];
  readonly arrows: readonly Arrow[];
  readonly notes: readonly Note[];
  /** Whether some ways are left out. */
  readonly isSample: boolean;
}

/** A member's line while it has one role. */
export interface Lifeline {
  readonly member: number;
  readonly y: number;
  readonly x1: number;
  readonly x2: number;
  readonly role: Role;
}

export interface Arrow {
  readonly way: Way;
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
  /** The position of the arrow's label; undefined if it has none. */
  readonly label: { readonly x: number; readonly y: number } | undefined;
}

/** What happens to a member, in words. */
export interface Note {
  readonly member: number;
  readonly x: number;
  readonly y: number;
  readonly text: string;
  readonly isTrouble: boolean;
  readonly hasRoom: boolean;
}

export interface DiagramFrame {
  readonly fromUs: number;
  readonly toUs: number;
  /** Pixels per µs. */
  readonly scale: number;
  readonly yOf: (endpoint: WayPoint) => number;
  /** The distance between two neighbouring lines. */
  readonly rowHeight: number;
  /** If given, the ways of this request are always drawn, and only they are labelled. */
  readonly followed?: FollowedRequest | undefined;
}

/** Maximum number of arrows to draw. */
const MAX_ARROWS = 450;
/** A sample takes the same number of ways from each of this many slices of time. */
const SLICES = 45;
/** A window with fewer arrows than this is easy to read. */
const FEW_ARROWS = 70;
/** With over twice `FEW_ARROWS`, only messages of at least this rank are labelled, such as votes and snapshots. */
const RANK_IN_CROWD = 6;
const CHAR_WIDTH_PX = 6.4;
const LINE_HEIGHT = 13;

/** The longest window around a moment in which messages are still distinguishable, µs. */
export function readableSpanUs(ways: Ways, atUs: number): number {
  const { typicalUs } = ways;
  for (const delays of [9, 6, 4]) {
    const half = (delays * typicalUs) / 2;
    const clients = ways.ofClients(atUs - half, atUs + half, FEW_ARROWS).ways.length;
    const found = ways.between(atUs - half, atUs + half, FEW_ARROWS).length + clients;
    if (found < FEW_ARROWS) return delays * typicalUs;
  }
  return 2.5 * typicalUs;
}

/** Draws a stretch of a run. x = 0 is at `fromUs`. */
export function diagramOf(recording: Recording, ways: Ways, frame: DiagramFrame): Diagram {
  const { fromUs, scale, yOf, rowHeight, followed } = frame;
  const x = (atUs: number): number => (atUs - fromUs) * scale;
  const { shown, isSample } = waysToDraw(ways, frame);
  const space = new LabelSpace();
  const notes = notesOf(recording, frame, space);
  const labels = new Map<Way, Arrow['label']>();

  // The arrow of a message that never arrived ends half a row before its receiver, where it touches nobody's line.
  const arrows = shown.map((way): Arrow => {
    const [x1, y1, y2] = [x(way.sentUs), yOf(way.from), yOf(way.to)];
    if (way.arrivedUs >= 0) return { way, x1, y1, x2: x(way.arrivedUs), y2, label: undefined };
    const share = 1 - rowHeight / 2 / Math.max(rowHeight, Math.abs(y2 - y1));
    return { way, x1, y1, x2: x(way.sentUs + share * way.usualUs), y2: y1 + share * (y2 - y1), label: undefined };
  });

  // Try three positions along each arrow for its label.
  const minRank = shown.length > 2 * FEW_ARROWS ? RANK_IN_CROWD : 2;
  const wantsLabel = followed?.includes ?? ((way: Way) => way.rank >= minRank);
  const labelled = new Set<string>();
  for (const arrow of arrows.toSorted((a, b) => b.way.rank - a.way.rank || a.way.sentUs - b.way.sentUs)) {
    const { way, x1, x2, y1, y2 } = arrow;
    // A broadcast is labelled only once.
    const labelKey = `${way.from.kind} ${way.from.number} ${way.label} ${Math.round(way.sentUs / way.usualUs)}`;
    if (!wantsLabel(way) || labelled.has(labelKey)) continue;
    for (const share of [0.5, 0.35, 0.65]) {
      const label = { x: x1 + share * (x2 - x1) + 6, y: y1 + share * (y2 - y1) + 4 };
      if (!space.take(label.x, label.y, way.label)) continue;
      labelled.add(labelKey);
      labels.set(way, label);
      break;
    }
  }
  return {
    lives: lifelinesOf(recording, frame),
    arrows: arrows.map((arrow) => ({ ...arrow, label: labels.get(arrow.way) })),
    notes,
    isSample,
  };
}

/** All ways in the frame, or else a sample that covers its whole time and prefers the ways of a high rank. */
function waysToDraw(
  ways: Ways,
  { fromUs, toUs, followed }: DiagramFrame,
): { shown: readonly Way[]; isSample: boolean } {
  const during = (sinceUs: number, untilUs: number, maxCount: number): Way[] => [
    ...ways.between(sinceUs, untilUs, maxCount),
    ...ways.ofClients(sinceUs, untilUs, maxCount).ways,
  ];
  const all = during(fromUs, toUs, MAX_ARROWS + 1);
  if (all.length <= MAX_ARROWS) return { shown: all, isSample: false };

  const sample: Way[] = [];
  const sliceUs = (toUs - fromUs) / SLICES;
  for (let slice = 0; slice < SLICES; slice++) {
    const sinceUs = fromUs + slice * sliceUs;
    const begun = during(sinceUs, sinceUs + sliceUs, MAX_ARROWS / 2).filter(({ sentUs }) => sentUs >= sinceUs);
    sample.push(...begun.sort((a, b) => b.rank - a.rank).slice(0, MAX_ARROWS / SLICES));
  }
  for (const atUs of followed?.departuresUs ?? []) {
    sample.push(...during(atUs, atUs, Number.POSITIVE_INFINITY).filter(followed!.includes));
  }
  return { shown: [...new Map(sample.map((way) => [way.key, way])).values()], isSample: true };
}

/** Tracks the space that labels occupy. */
class LabelSpace {
  private readonly taken: { readonly x: number; readonly y: number; readonly width: number }[] = [];

  /** Reserves the space for a label. @returns false if another label is in the way */
  take(x: number, y: number, text: string): boolean {
    const width = text.length * CHAR_WIDTH_PX + 8;
    const isTaken = this.taken.some(
      (other) => x < other.x + other.width && x + width > other.x && Math.abs(y - other.y) < LINE_HEIGHT,
    );
    if (!isTaken) this.taken.push({ x, y, width });
    return !isTaken;
  }
}

function lifelinesOf({ states }: Recording, { fromUs, toUs, scale, yOf }: DiagramFrame): readonly Lifeline[] {
  return states.flatMap(({ role }, member) => {
    const lives: Lifeline[] = [];
    const first = Math.max(0, lastIndexUntil(role.atUs, fromUs));
    for (let i = first; i < role.atUs.length && role.atUs[i]! < toUs; i++) {
      const begin = Math.max(fromUs, role.atUs[i]!);
      const end = Math.min(toUs, role.atUs[i + 1] ?? toUs);
      const y = yOf({ kind: 'member', number: member });
      lives.push({
        member,
        y,
        x1: (begin - fromUs) * scale,
        x2: (end - fromUs) * scale,
        role: ROLES[role.values[i]!]!,
      });
    }
    return lives;
  });
}

function notesOf(
  { moments, members }: Recording,
  { fromUs, toUs, scale, yOf }: DiagramFrame,
  space: LabelSpace,
): readonly Note[] {
  const notes: Note[] = [];
  for (const moment of moments) {
    if (moment.atUs < fromUs || moment.atUs > toUs || !('member' in moment)) continue;
    const text = noteText(moment);
    if (text === undefined) continue;
    const member = members.indexOf(moment.member);
    const at = { x: (moment.atUs - fromUs) * scale, y: yOf({ kind: 'member', number: member }) };
    const hasRoom = space.take(at.x + 6, at.y - 9, text);
    notes.push({ member, ...at, text, isTrouble: moment.kind === 'fault-struck', hasRoom });
  }
  return notes;
}

function noteText(moment: Extract<Recording['moments'][number], { member: string }>): string | undefined {
  switch (moment.kind) {
    case 'fault-struck':
    case 'fault-ended':
      return momentMark(moment);
    case 'campaigned':
      return moment.preVote ? 'would like to lead' : `asks for votes in term ${moment.term}`;
    case 'became-leader':
      return `leads term ${moment.term}`;
    case 'stepped-down':
      return 'steps down';
    default:
      return undefined;
  }
}
