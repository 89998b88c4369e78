import { momentMark } from '../../explain/words/moment-text.js';
import { lastUntil } from '../../run/recording/lookup.js';
import { type Recording, ROLES, type Role } from '../../run/recording/recording.js';
import type { Way, WayPoint, Ways } from './ways.js';

/** A space-time diagram (Lamport 1978) of a stretch of a run: time to the right, one line per member and apiserver. */
export interface Diagram {
  readonly lives: readonly Life[];
  readonly arrows: readonly Arrow[];
  readonly notes: readonly Note[];
}

/** A member's line while it has one role. */
export interface Life {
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
  /** Where its words stand, if there is room. */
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
  readonly yOf: (place: WayPoint) => number;
  /** If given, only these ways are labelled. */
  readonly isStressed?: ((way: Way) => boolean) | undefined;
}

/** Maximum number of arrows to draw. */
const MAX_ARROWS = 300;
/** Among more lines than this, only words of this rank are written: votes and snapshots. */
const FEW_ARROWS = 70;
const RANK_IN_CROWD = 6;
const CHARACTER = 6.4;
const LINE_HEIGHT = 13;

/** The longest window around a moment in which messages are still distinguishable, µs. */
export function readableSpanUs(ways: Ways, atUs: number): number {
  const { typicalUs } = ways;
  for (const travels of [9, 6, 4]) {
    const half = (travels * typicalUs) / 2;
    const clients = ways.ofClients(atUs - half, atUs + half, FEW_ARROWS).ways.length;
    const found = ways.between(atUs - half, atUs + half, FEW_ARROWS).length + clients;
    if (found < FEW_ARROWS) return travels * typicalUs;
  }
  return 2.5 * typicalUs;
}

/** Draws a stretch of a run. x = 0 is at `fromUs`. */
export function diagramOf(recording: Recording, ways: Ways, frame: DiagramFrame): Diagram {
  const { fromUs, toUs, scale, yOf, isStressed } = frame;
  const x = (atUs: number): number => (atUs - fromUs) * scale;
  const shown = [...ways.between(fromUs, toUs, MAX_ARROWS), ...ways.ofClients(fromUs, toUs, MAX_ARROWS / 2).ways];
  const room = new Room();
  const notes = notesOf(recording, frame, room);
  const labels = new Map<Way, Arrow['label']>();
  const arrows = shown.map((way): Arrow => {
    const [y1, y2] = [yOf(way.from), yOf(way.to)];
    const isLost = Number.isNaN(way.arrivedUs);
    const endUs = isLost ? way.sentUs + way.usualUs / 2 : way.arrivedUs;
    return { way, x1: x(way.sentUs), y1, x2: x(endUs), y2: isLost ? (y1 + y2) / 2 : y2, label: undefined };
  });
  const least = shown.length > 2 * FEW_ARROWS ? RANK_IN_CROWD : 2;
  const hasWords = isStressed ?? ((way: Way) => way.rank >= least);
  const said = new Set<string>();
  for (const arrow of arrows.toSorted((a, b) => b.way.rank - a.way.rank || a.way.sentUs - b.way.sentUs)) {
    const { way, x1, x2, y1, y2 } = arrow;
    // The same words to several members at once are read once.
    const words = `${way.from.kind} ${way.from.number} ${way.label} ${Math.round(way.sentUs / way.usualUs)}`;
    if (!hasWords(way) || said.has(words)) continue;
    for (const share of [0.5, 0.35, 0.65]) {
      const label = { x: x1 + share * (x2 - x1) + 6, y: y1 + share * (y2 - y1) + 4 };
      if (!room.take(label.x, label.y, way.label)) continue;
      said.add(words);
      labels.set(way, label);
      break;
    }
  }
  return {
    lives: livesOf(recording, frame),
    arrows: arrows.map((arrow) => ({ ...arrow, label: labels.get(arrow.way) })),
    notes,
  };
}

/** Keeps words from covering each other. */
class Room {
  private readonly taken: { readonly x: number; readonly y: number; readonly width: number }[] = [];

  /** @returns false if other words stand there already */
  take(x: number, y: number, text: string): boolean {
    const width = text.length * CHARACTER + 8;
    const isTaken = this.taken.some(
      (other) => x < other.x + other.width && x + width > other.x && Math.abs(y - other.y) < LINE_HEIGHT,
    );
    if (!isTaken) this.taken.push({ x, y, width });
    return !isTaken;
  }
}

function livesOf({ states }: Recording, { fromUs, toUs, scale, yOf }: DiagramFrame): readonly Life[] {
  return states.flatMap(({ role }, member) => {
    const lives: Life[] = [];
    const first = Math.max(0, lastUntil(role.atUs, fromUs));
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
  room: Room,
): readonly Note[] {
  const notes: Note[] = [];
  for (const moment of moments) {
    if (moment.atUs < fromUs || moment.atUs > toUs || !('member' in moment)) continue;
    const text = noteText(moment);
    if (text === undefined) continue;
    const member = members.indexOf(moment.member);
    const at = { x: (moment.atUs - fromUs) * scale, y: yOf({ kind: 'member', number: member }) };
    const hasRoom = room.take(at.x + 6, at.y - 9, text);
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
