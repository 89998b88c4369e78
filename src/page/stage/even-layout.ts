import { durationText } from '../../words/duration.js';
import type { Cast, Layout, Side, Size, Spot } from './layout.js';

/** From this height on, there is room for words above the highest members, px. */
const TALL = 300;

/** Members on a ring, apiservers in a column before it, or above it on a phone. */
export function evenLayout(cast: Cast): Layout {
  const { members, clients, isStacked, roundTrip, size, isNarrow } = cast;
  const look = lookOf(cast);
  const { radius, clientSize } = look;
  const words = members.length <= 3 && !isNarrow && !isStacked ? 'beside' : 'below';
  // Words stand on the outside of the ring, where no way crosses them, if there is room and no apiserver.
  const goesLeft = words === 'beside' && clients.length === 0;
  const goesAbove =
    words === 'below' && look.isRoomy && !isStacked && size.height >= TALL && (!isNarrow || clients.length === 0);
  const room = { left: 0, right: size.width, top: 4, bottom: size.height };
  const standing: Spot[] = [];
  if (!isStacked && clients.length > 0) {
    const middle = (i: number, length: number): number => ((i + 0.5) * length) / clients.length;
    for (const i of clients.keys()) {
      standing.push(
        isNarrow
          ? { x: middle(i, size.width), y: clientSize.height / 2 + 2 }
          : { x: clientSize.width / 2 + 2, y: middle(i, size.height) },
      );
    }
    if (isNarrow) room.top += clientSize.height + 24;
    else room.left += clientSize.width + 60;
  }
  const [first, second] = members;
  const [client] = isStacked ? [] : clients;
  const distances =
    clients.length === 0
      ? []
      : distanceTexts(
          client === undefined ? 0 : roundTrip(client, first!),
          second === undefined ? undefined : roundTrip(first!, second),
        );
  // What stands around each circle needs room, too.
  const wordsHalf = look.isRoomy ? 62 : 30;
  const around = {
    left: Math.max(
      radius + (goesLeft ? 104 : 0),
      isStacked ? clientSize.width / 2 : 0,
      words === 'below' ? wordsHalf : 0,
    ),
    right: words === 'beside' ? radius + 104 : wordsHalf,
    top: radius + (isStacked ? clientSize.height + 8 : 0) + (goesAbove ? 34 : 0),
    bottom:
      radius + (words === 'below' ? (look.isRoomy ? 46 : 20) : 2) + (isNarrow ? 16 * Math.max(1, distances.length) : 0),
  };
  const ring = {
    x: (room.left + around.left + room.right - around.right) / 2,
    y: (room.top + around.top + room.bottom - around.bottom) / 2,
    width: Math.min((room.right - around.right - room.left - around.left) / 2, members.length <= 3 ? 150 : 250),
    height: (room.bottom - around.bottom - room.top - around.top) / 2,
  };
  const sideOf = ({ x, y }: Spot): Side => {
    if (words === 'beside') return goesLeft && x < ring.x - 1 ? 'left' : 'right';
    return goesAbove && y < ring.y - 1 ? 'above' : 'below';
  };
  const clockwise = onRing(members.length, ring, {
    clients: standing,
    areLinked: members.length <= 5,
    circle: radius + 10,
    wordsAt: ({ x, y }) =>
      ({
        left: { x: x - radius - 42, y: y + 3, clear: 0 },
        right: { x: x + radius + 42, y: y + 3, clear: goesLeft ? 0 : 24 },
        above: { x, y: y - radius - 22, clear: 18 },
        below: { x, y: y + radius + 22, clear: 18 },
      })[sideOf({ x, y })],
  });
  // Three members alone are in reading order: the first on top, the second left and the third right.
  const isTriangle = members.length === 3 && clients.length === 0;
  const places = isTriangle ? [clockwise[0]!, clockwise[2]!, clockwise[1]!] : clockwise;
  const placesOfClients = isStacked
    ? places.slice(0, clients.length).map(({ x, y }) => ({ x, y: y - radius - clientSize.height / 2 - 6 }))
    : standing;
  return {
    ...size,
    ...look,
    members: places,
    sides: places.map(sideOf),
    clients: placesOfClients,
    zones: [],
    distances: distances.map((text, i, { length }) => ({
      x: 4,
      y: size.height - 6 - 16 * (length - 1 - i),
      text,
      anchor: 'start',
    })),
  };
}

/** The RTT to etcd, and the one-way delay between its members. Empty if both are negligible. */
function distanceTexts(toMemberUs: number, amongUs: number | undefined): readonly string[] {
  const etcd = toMemberUs < 500 ? [] : [`client to etcd: ${durationText(toMemberUs)} RTT`];
  if (amongUs === undefined) return etcd;
  const members = amongUs < 500 ? 'at one site' : `${durationText(amongUs / 2)} one way`;
  return amongUs < 500 && etcd.length === 0 ? [] : [...etcd, `members: ${members}`];
}

/** Sizes that keep many members readable. */
export function lookOf({ members, clients, isStacked, isNarrow, isRoomy }: Cast) {
  const few = isNarrow ? 24 : members.length <= 3 ? 33 : 28;
  const radius = isRoomy ? few : isNarrow ? 15 : 19;
  if (isStacked) return { isRoomy, radius, clientSize: { width: isRoomy ? 92 : 58, height: 22 } };
  const isCrowded = clients.length > (isNarrow ? 2 : 4);
  const width = isNarrow ? Math.min(120, 300 / clients.length - 6) : 122;
  return { isRoomy, radius, clientSize: { width, height: isCrowded ? 30 : 58 } };
}

/** The middle of a ring, and the half of its width and height. */
interface Ring extends Spot, Size {}

/** What a way should not come close to. */
interface Obstacle extends Spot {
  /** The distance that leaves it readable, px. */
  readonly clear: number;
}

/** What surrounds a ring of members, as far as it matters for their places. */
interface Surroundings {
  /** Where requests come from. */
  readonly clients: readonly Spot[];
  /** Whether ways lead from each member to each other. */
  readonly areLinked: boolean;
  readonly circle: number;
  /** The words of a member that stands here. */
  readonly wordsAt: (member: Spot) => Obstacle;
}

const TURNS = 30;

/** Places the first member on top, and turns the ring just as far as the ways need to pass members and words at a distance. */
function onRing(count: number, ring: Ring, surroundings: Surroundings): readonly Spot[] {
  let best = turnedRing(count, ring, 0);
  let widest = clearance(best, surroundings);
  for (let turn = 1; turn <= TURNS && widest < 0; turn++) {
    for (const share of [-turn / TURNS / 2, turn / TURNS / 2]) {
      const places = turnedRing(count, ring, share);
      const found = clearance(places, surroundings);
      if (found <= widest) continue;
      best = places;
      widest = found;
    }
  }
  return best;
}

/**
 * Points at equal distances along an ellipse, stretched so that they fill its box.
 *
 * @param turn as a share of the distance between two points
 */
function turnedRing(count: number, { x, y, width, height }: Ring, turn: number): readonly Spot[] {
  const shares = arcShares(width, height);
  const spots = Array.from({ length: count }, (_, i) => {
    const share = ((i + turn) / count + 1) % 1;
    // The shares ascend, so the first one that is large enough is the point.
    const angle = 2 * Math.PI * (shares.findIndex((each) => each >= share) / ARCS - 0.25);
    return { x: Math.cos(angle), y: Math.sin(angle) };
  });
  const xs = stretched(
    spots.map((spot) => spot.x),
    width,
  );
  const ys = stretched(
    spots.map((spot) => spot.y),
    height,
  );
  return spots.map((_, i) => ({ x: x + xs[i]!, y: y + ys[i]! }));
}

/** The values scaled and moved so that they reach from -half to half. */
function stretched(values: readonly number[], half: number): readonly number[] {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  if (most - least < 0.5) return values.map((value) => value * half);
  return values.map((value) => ((2 * (value - least)) / (most - least) - 1) * half);
}

const ARCS = 720;

/** How much of an ellipse's length lies before each of its angles, from the top on. */
function arcShares(width: number, height: number): readonly number[] {
  const lengths = [0];
  for (let i = 1; i <= ARCS; i++) {
    const angle = 2 * Math.PI * ((i - 0.5) / ARCS - 0.25);
    lengths.push(lengths[i - 1]! + Math.hypot(width * Math.sin(angle), height * Math.cos(angle)));
  }
  return lengths.map((length) => length / lengths[ARCS]!);
}

/** How much room the tightest place has, px; negative if something is too close. */
function clearance(members: readonly Spot[], { clients, areLinked, circle, wordsAt }: Surroundings): number {
  const ways = [
    ...clients.flatMap((client) => members.map((member) => [client, member] as const)),
    ...(areLinked ? members.flatMap((one, i) => members.slice(i + 1).map((other) => [one, other] as const)) : []),
  ];
  const words = members.map(wordsAt);
  let least = Number.POSITIVE_INFINITY;
  for (const [from, to] of ways) {
    for (const member of members) {
      if (member !== from && member !== to) least = Math.min(least, distanceToWay(member, from, to) - circle);
    }
    for (const each of words) least = Math.min(least, distanceToWay(each, from, to) - each.clear);
  }
  return least;
}

function distanceToWay(spot: Spot, from: Spot, to: Spot): number {
  const [x, y] = [to.x - from.x, to.y - from.y];
  const share = ((spot.x - from.x) * x + (spot.y - from.y) * y) / (x * x + y * y);
  const near = Math.min(1, Math.max(0, share));
  return Math.hypot(from.x + near * x - spot.x, from.y + near * y - spot.y);
}
