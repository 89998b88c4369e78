/*
 * Lays out the cluster's drawing when all RTTs are about equal. Members are circles on an ellipse (the *ring*), each with
 * a label. The ring is rotated until the links between hosts keep clear of the circles and labels. All lengths are in
 * pixels.
 * `isNarrow` means a phone, `isRoomy` means large members with full labels, and `isStacked` that apiservers run on the
 * members' hosts.
 */
import { durationText } from '../../words/duration.ts';
import type { Layout, LayoutInput, Point, Side, Size } from './layout.ts';

/** From this height on, there is room for labels above the highest members, px. */
const TALL = 300;

/** Members on a ring, apiservers in a column to its left, or above it on a phone. */
export function evenLayout(input: LayoutInput): Layout {
  const { members, clients, isStacked, roundTrip, size, isNarrow } = input;
  const sizes = shapeSizesOf(input);
  const { radius, clientSize } = sizes;
  const labels = members.length <= 3 && !isNarrow && !isStacked ? 'beside' : 'below';
  // Labels go on the outside of the ring, where no link crosses them, if there is room and no apiserver.
  const allowsLeftLabels = labels === 'beside' && clients.length === 0;
  const allowsTopLabels =
    labels === 'below' && sizes.isRoomy && !isStacked && size.height >= TALL && (!isNarrow || clients.length === 0);

  // Place the apiservers that have hosts of their own, and leave the remaining room to the ring.
  const room = { left: 0, right: size.width, top: 4, bottom: size.height };
  const separateClients: Point[] = [];
  if (!isStacked && clients.length > 0) {
    const middle = (i: number, length: number): number => ((i + 0.5) * length) / clients.length;
    for (const i of clients.keys()) {
      separateClients.push(
        isNarrow
          ? { x: middle(i, size.width), y: clientSize.height / 2 + 2 }
          : { x: clientSize.width / 2 + 2, y: middle(i, size.height) },
      );
    }
    if (isNarrow) room.top += clientSize.height + 24;
    else room.left += clientSize.width + 60;
  }

  // The captions with the delays, for the bottom left corner.
  const [first, second] = members;
  const [client] = isStacked ? [] : clients;
  const distances =
    clients.length === 0
      ? []
      : distanceTexts(
          client === undefined ? 0 : roundTrip(client, first!),
          second === undefined ? undefined : roundTrip(first!, second),
        );
  // Size the ring, with margins for the circles, their labels and stacked apiservers.
  const halfLabelWidth = sizes.isRoomy ? 62 : 30;
  const margin = {
    left: Math.max(
      radius + (allowsLeftLabels ? 104 : 0),
      isStacked ? clientSize.width / 2 : 0,
      labels === 'below' ? halfLabelWidth : 0,
    ),
    right: labels === 'beside' ? radius + 104 : halfLabelWidth,
    top: radius + (isStacked ? clientSize.height + 8 : 0) + (allowsTopLabels ? 34 : 0),
    bottom:
      radius +
      (labels === 'below' ? (sizes.isRoomy ? 46 : 20) : 2) +
      (isNarrow ? 16 * Math.max(1, distances.length) : 0),
  };
  const ring = {
    x: (room.left + margin.left + room.right - margin.right) / 2,
    y: (room.top + margin.top + room.bottom - margin.bottom) / 2,
    width: Math.min((room.right - margin.right - room.left - margin.left) / 2, members.length <= 3 ? 150 : 250),
    height: (room.bottom - margin.bottom - room.top - margin.top) / 2,
  };

  // Place the members on the ring.
  const sideOf = ({ x, y }: Point): Side => {
    if (labels === 'beside') return allowsLeftLabels && x < ring.x - 1 ? 'left' : 'right';
    return allowsTopLabels && y < ring.y - 1 ? 'above' : 'below';
  };
  const clockwise = onRing(members.length, ring, {
    clients: separateClients,
    areLinked: members.length <= 5,
    circle: radius + 10,
    labelAt: ({ x, y }) =>
      ({
        left: { x: x - radius - 42, y: y + 3, minDistance: 0 },
        right: { x: x + radius + 42, y: y + 3, minDistance: allowsLeftLabels ? 0 : 24 },
        above: { x, y: y - radius - 22, minDistance: 18 },
        below: { x, y: y + radius + 22, minDistance: 18 },
      })[sideOf({ x, y })],
  });
  // Three members alone are in reading order: the first on top, the second left and the third right.
  const isTriangle = members.length === 3 && clients.length === 0;
  const positions = isTriangle ? [clockwise[0]!, clockwise[2]!, clockwise[1]!] : clockwise;
  const clientPositions = isStacked
    ? positions.slice(0, clients.length).map(({ x, y }) => ({ x, y: y - radius - clientSize.height / 2 - 6 }))
    : separateClients;
  return {
    ...size,
    ...sizes,
    members: positions,
    sides: positions.map(sideOf),
    clients: clientPositions,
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
export function shapeSizesOf({ members, clients, isStacked, isNarrow, isRoomy }: LayoutInput) {
  const largeRadius = isNarrow ? 24 : members.length <= 3 ? 33 : 28;
  const radius = isRoomy ? largeRadius : isNarrow ? 15 : 19;
  if (isStacked) return { isRoomy, radius, clientSize: { width: isRoomy ? 92 : 58, height: 22 } };
  const isCrowded = clients.length > (isNarrow ? 2 : 4);
  const width = isNarrow ? Math.min(120, 300 / clients.length - 6) : 122;
  return { isRoomy, radius, clientSize: { width, height: isCrowded ? 30 : 58 } };
}

/** The middle of a ring, and the half of its width and height. */
interface Ring extends Point, Size {}

/** A point that links should keep away from. */
interface Obstacle extends Point {
  /** The minimum distance from any link. */
  readonly minDistance: number;
}

/** What surrounds a ring of members, as far as it matters for their places. */
interface Surroundings {
  /** Where requests come from. */
  readonly clients: readonly Point[];
  /** Whether a link is drawn between every pair of members. */
  readonly areLinked: boolean;
  /** The minimum distance from a member's centre to a link between other hosts. */
  readonly circle: number;
  /** The label of a member at this position. */
  readonly labelAt: (member: Point) => Obstacle;
}

/** The number of rotations to try in each direction, up to half the distance between two members. */
const TURNS = 30;

/** Puts the first member on top, and rotates the ring until all links are clear, or else takes the best rotation. */
function onRing(count: number, ring: Ring, surroundings: Surroundings): readonly Point[] {
  let best = turnedRing(count, ring, 0);
  let bestClearance = clearance(best, surroundings);
  for (let turn = 1; turn <= TURNS && bestClearance < 0; turn++) {
    for (const share of [-turn / TURNS / 2, turn / TURNS / 2]) {
      const positions = turnedRing(count, ring, share);
      const found = clearance(positions, surroundings);
      if (found <= bestClearance) continue;
      best = positions;
      bestClearance = found;
    }
  }
  return best;
}

/**
 * Points at equal distances along an ellipse, stretched so that they fill its box.
 *
 * @param turn as a share of the distance between two points
 */
function turnedRing(count: number, { x, y, width, height }: Ring, turn: number): readonly Point[] {
  const shares = arcShares(width, height);
  const points = Array.from({ length: count }, (_, i) => {
    const share = ((i + turn) / count + 1) % 1;
    // Find the angle at which this fraction of the circumference is reached.
    const angle = 2 * Math.PI * (shares.findIndex((each) => each >= share) / ARCS - 0.25);
    return { x: Math.cos(angle), y: Math.sin(angle) };
  });
  const xs = stretched(
    points.map((point) => point.x),
    width,
  );
  const ys = stretched(
    points.map((point) => point.y),
    height,
  );
  return points.map((_, i) => ({ x: x + xs[i]!, y: y + ys[i]! }));
}

/** The values scaled and moved so that they reach from -half to half. */
function stretched(values: readonly number[], half: number): readonly number[] {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  if (max - min < 0.5) return values.map((value) => value * half);
  return values.map((value) => ((2 * (value - min)) / (max - min) - 1) * half);
}

const ARCS = 720;

/** The cumulative fraction of an ellipse's circumference at each of `ARCS` equal steps of the angle, from the top. */
function arcShares(width: number, height: number): readonly number[] {
  const lengths = [0];
  for (let i = 1; i <= ARCS; i++) {
    const angle = 2 * Math.PI * ((i - 0.5) / ARCS - 0.25);
    lengths.push(lengths[i - 1]! + Math.hypot(width * Math.sin(angle), height * Math.cos(angle)));
  }
  return lengths.map((length) => length / lengths[ARCS]!);
}

/** The smallest spare distance between a link and a circle or label; negative if they are too close. */
function clearance(members: readonly Point[], { clients, areLinked, circle, labelAt }: Surroundings): number {
  const links = [
    ...clients.flatMap((client) => members.map((member) => [client, member] as const)),
    ...(areLinked ? members.flatMap((one, i) => members.slice(i + 1).map((other) => [one, other] as const)) : []),
  ];
  const labels = members.map(labelAt);
  let min = Number.POSITIVE_INFINITY;
  for (const [from, to] of links) {
    for (const member of members) {
      if (member !== from && member !== to) min = Math.min(min, distanceToSegment(member, from, to) - circle);
    }
    for (const each of labels) min = Math.min(min, distanceToSegment(each, from, to) - each.minDistance);
  }
  return min;
}

function distanceToSegment(point: Point, from: Point, to: Point): number {
  const [x, y] = [to.x - from.x, to.y - from.y];
  const share = ((point.x - from.x) * x + (point.y - from.y) * y) / (x * x + y * y);
  const near = Math.min(1, Math.max(0, share));
  return Math.hypot(from.x + near * x - point.x, from.y + near * y - point.y);
}
