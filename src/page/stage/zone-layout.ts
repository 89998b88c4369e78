/*
 * Lays out the cluster's drawing when RTTs differ. Hosts are grouped into *sites* (a zone, or a single host outside all
 * zones). Each site is a grid of its hosts, and the distances between sites approximate their RTTs. All lengths are in
 * pixels.
 * `isNarrow` means a phone, `isRoomy` means large members with full labels, and `isStacked` that apiservers run on the
 * members' hosts.
 */
import { sum } from 'd3-array';
import { durationText } from '../../words/duration.ts';
import { shapeSizesOf } from './even-layout.ts';
import type { Area, DistanceText, Layout, LayoutInput, Point, Size } from './layout.ts';

/** The hosts of one zone, or a single host outside all zones. */
interface Site {
  /** Undefined for a host outside all zones. */
  readonly zone: string | undefined;
  readonly members: string[];
  /** Apiservers with hosts of their own. */
  readonly clients: string[];
}

/** With more sites than this, the distances between all of them would cover the picture. */
const MAX_LABELLED = 4;
/** Room for the name of a zone, px. */
const TITLE = 18;
/** The height of a zone without hosts, px. */
const EMPTY_ZONE = 60;

export function zoneLayout(input: LayoutInput): Layout {
  const { members, clients, isStacked, size, isNarrow } = input;

  // Size the grid cell of a member and of an apiserver.
  const shapeSizes = shapeSizesOf(input);
  const isRoomy = shapeSizes.isRoomy && !isNarrow;
  const radius = Math.min(shapeSizes.radius, isRoomy ? 27 : 17);
  const clientSize = isStacked ? shapeSizes.clientSize : { width: isNarrow ? 72 : 104, height: isNarrow ? 24 : 42 };
  const memberCell: Size = {
    width: Math.max(2 * radius + 8, isRoomy ? 106 : 46, isStacked ? clientSize.width + 6 : 0),
    height: 2 * radius + (isRoomy ? 52 : 20) + (isStacked ? clientSize.height + 8 : 0),
  };
  const clientCell: Size = { width: clientSize.width + 8, height: clientSize.height + 10 };

  // Position the sites, and then each host within its site.
  const sites = sitesOf(input);
  const grids = sites.map((site) => gridOf(site, memberCell, clientCell));
  const wanted = sites.map((one) => sites.map((other) => roundTripBetween(one, other, input)));
  const areas = spread(
    wanted,
    grids.map((grid) => grid.size),
    size,
  );
  const points = new Map<string, Point>();
  for (const [i, { cells, size: own }] of grids.entries()) {
    const { x, y } = areas[i]!;
    for (const [host, cell] of cells)
      points.set(host, { x: x - own.width / 2 + cell.x, y: y - own.height / 2 + cell.y });
  }
  // A circle is off the centre of its cell, because its label is below it and a stacked apiserver above it.
  const circleOffsetY = (isStacked ? clientSize.height + 8 : 0) / 2 - (isRoomy ? 24 : 9);
  const circles = members.map((host) => ({ x: points.get(host)!.x, y: points.get(host)!.y + circleOffsetY }));
  return {
    ...size,
    radius,
    isRoomy,
    sides: members.map(() => 'below'),
    clientSize,
    members: circles,
    clients: isStacked
      ? circles.slice(0, clients.length).map(({ x, y }) => ({ x, y: y - radius - clientSize.height / 2 - 6 }))
      : clients.map((host) => points.get(host)!),
    zones: sites.flatMap(({ zone }, i) => (zone === undefined ? [] : [{ ...areas[i]!, name: zone }])),
    distances: sites.length > MAX_LABELLED ? [] : rttLabels(areas, wanted),
  };
}

function sitesOf({ members, clients, isStacked, zoneOf, zones }: LayoutInput): readonly Site[] {
  const sites = new Map<string, Site>(zones.map((zone) => [`zone ${zone}`, { zone, members: [], clients: [] }]));
  const siteOf = (host: string): Site => {
    const zone = zoneOf(host);
    const key = zone === undefined ? `host ${host}` : `zone ${zone}`;
    const site = sites.getOrInsertComputed(key, () => ({ zone, members: [], clients: [] }));
    return site;
  };
  for (const host of members) siteOf(host).members.push(host);
  if (!isStacked) for (const host of clients) siteOf(host).clients.push(host);
  return [...sites.values()];
}

function roundTripBetween(one: Site, other: Site, { roundTrip, zoneRoundTrip }: LayoutInput): number {
  const [from, to] = [one, other].map(({ members, clients }) => members[0] ?? clients[0]);
  return from === undefined || to === undefined ? zoneRoundTrip(one.zone ?? '', other.zone ?? '') : roundTrip(from, to);
}

interface Grid {
  readonly size: Size;
  /** The middle of each host's cell, from the upper left corner. */
  readonly cells: ReadonlyMap<string, Point>;
}

/** Members in rows, with the apiservers of the same site below them. */
function gridOf({ zone, members, clients }: Site, member: Size, client: Size): Grid {
  const columns = members.length <= 2 ? members.length : Math.ceil(Math.sqrt(members.length));
  const rows = columns === 0 ? 0 : Math.ceil(members.length / columns);
  const title = zone === undefined ? 0 : TITLE;
  const width = Math.max(columns * member.width, clients.length === 0 ? 0 : client.width, 60);
  const clientColumns = Math.max(1, Math.floor(width / client.width));
  const cells = new Map<string, Point>();
  for (const [i, host] of members.entries()) {
    const row = Math.floor(i / columns);
    const inRow = Math.min(columns, members.length - row * columns);
    cells.set(host, {
      x: width / 2 + ((i % columns) - (inRow - 1) / 2) * member.width,
      y: title + (row + 0.5) * member.height,
    });
  }
  for (const [i, host] of clients.entries()) {
    const row = Math.floor(i / clientColumns);
    const inRow = Math.min(clientColumns, clients.length - row * clientColumns);
    cells.set(host, {
      x: width / 2 + ((i % clientColumns) - (inRow - 1) / 2) * client.width,
      y: title + rows * member.height + (row + 0.5) * client.height,
    });
  }
  const height = title + rows * member.height + Math.ceil(clients.length / clientColumns) * client.height;
  return { size: { width, height: cells.size === 0 ? EMPTY_ZONE : height }, cells };
}

/** An RTT label for each pair of sites, in the middle of the gap between them. */
function rttLabels(areas: readonly Area[], wanted: readonly (readonly number[])[]): readonly DistanceText[] {
  const longestUs = Math.max(...wanted.flat());
  return areas.flatMap((one, i) =>
    areas.slice(i + 1).map((other, j) => {
      const [from, to] = [edgeShare(one, other), 1 - edgeShare(other, one)];
      const share = (from + to) / 2;
      const us = wanted[i]![i + 1 + j]!;
      // Between close neighbours there is room only for the number. The longest RTT always gets the suffix.
      const hasRoom = (to - from) * Math.hypot(other.x - one.x, other.y - one.y) >= MIN_LINK_PX || us === longestUs;
      return {
        x: one.x + share * (other.x - one.x),
        y: one.y + share * (other.y - one.y) + 4,
        text: `${durationText(us)}${hasRoom ? ' RTT' : ''}`,
        anchor: 'middle',
      };
    }),
  );
}

/** The fraction of the line from an area's centre to `other` that lies inside the area. */
function edgeShare({ x, y, width, height }: Area, other: Point): number {
  return Math.min(1, width / 2 / Math.abs(other.x - x || 1e-9), height / 2 / Math.abs(other.y - y || 1e-9));
}

const ROUNDS = 300;

/**
 * Places sites so that their distances are as close as possible to the wanted ones (multidimensional scaling, SMACOF), and
 * fits them into a box. Their main axis lies along the longer side of the box. Sites that would overlap are pushed
 * apart.
 *
 * @param wanted distance of each pair, in any unit
 * @param sizes of the sites, px
 */
function spread(wanted: readonly (readonly number[])[], sizes: readonly Size[], box: Size): readonly Area[] {
  const longest = Math.max(...wanted.flat());

  // Start on a circle. Each round sets p[i] to the mean over j of p[j] + wanted[i][j] * (p[i] - p[j]) / |p[i] - p[j]|.
  let points: Point[] = wanted.map((_, i) => {
    const angle = (2 * Math.PI * i) / wanted.length;
    return { x: longest * Math.cos(angle), y: longest * Math.sin(angle) };
  });
  for (let round = 0; round < ROUNDS; round++) {
    points = points.map((point, i) => {
      let x = 0;
      let y = 0;
      for (const [j, other] of points.entries()) {
        const distance = Math.hypot(point.x - other.x, point.y - other.y);
        const pull = distance === 0 ? 0 : wanted[i]![j]! / distance;
        x += other.x + pull * (point.x - other.x);
        y += other.y + pull * (point.y - other.y);
      }
      return { x: x / points.length, y: y / points.length };
    });
  }
  const positions = fitted(rotated(points, box.width >= box.height), sizes, box);
  return separated(
    positions.map((point, i) => ({ ...point, ...sizes[i]! })),
    box,
  );
}

/** The angle that puts an equilateral triangle on its base, with its first corner on top. */
const UPRIGHT = Math.PI / 2;

/** Centres the points, and rotates their principal axis (from the covariances xx, xy, yy) onto the width or the height. */
function rotated(points: readonly Point[], alongWidth: boolean): Point[] {
  const middle = { x: mean(points.map(({ x }) => x)), y: mean(points.map(({ y }) => y)) };
  let [xx, xy, yy] = [0, 0, 0];
  for (const { x, y } of points) {
    xx += (x - middle.x) ** 2;
    xy += (x - middle.x) * (y - middle.y);
    yy += (y - middle.y) ** 2;
  }
  const hasLongSide = Math.hypot(2 * xy, xx - yy) > 1e-6 * (xx + yy);
  const angle = hasLongSide ? 0.5 * Math.atan2(2 * xy, xx - yy) - (alongWidth ? 0 : Math.PI / 2) : UPRIGHT;
  const [cos, sin] = [Math.cos(-angle), Math.sin(-angle)];
  return points.map((point) => {
    const [x, y] = [point.x - middle.x, point.y - middle.y];
    return { x: x * cos - y * sin, y: x * sin + y * cos };
  });
}

/** Moves and scales the points into a box, with room for the largest site at its edges. */
function fitted(points: readonly Point[], sizes: readonly Size[], { width, height }: Size): Point[] {
  const [left, right] = [Math.min(...points.map(({ x }) => x)), Math.max(...points.map(({ x }) => x))];
  const [top, bottom] = [Math.min(...points.map(({ y }) => y)), Math.max(...points.map(({ y }) => y))];
  const roomX = width - Math.max(...sizes.map((size) => size.width));
  const roomY = height - Math.max(...sizes.map((size) => size.height));
  const [maxScaleX, maxScaleY] = [roomX / (right - left || 1e-9), roomY / (bottom - top || 1e-9)];
  const scale = Math.max(0, Math.min(maxScaleX, maxScaleY));
  const placed = (scaleX: number): Point[] =>
    points.map(({ x, y }) => ({
      x: width / 2 + scaleX * (x - (left + right) / 2),
      y: height / 2 + scale * (y - (top + bottom) / 2),
    }));
  const toScale = placed(scale);
  // If sites would be close together, stretch the width: visible links matter more than exact proportions.
  return areClose(toScale, sizes) ? placed(Math.max(scale, Math.min(maxScaleX, MAX_STRETCH * scale))) : toScale;
}

/** Links between sites should be at least this long. */
const MIN_LINK_PX = 70;
const MAX_STRETCH = 4;

function areClose(points: readonly Point[], sizes: readonly Size[]): boolean {
  return points.some((one, i) =>
    points.slice(i + 1).some((other, j) => {
      const [size, otherSize] = [sizes[i]!, sizes[i + 1 + j]!];
      const freeX = Math.abs(one.x - other.x) - (size.width + otherSize.width) / 2;
      const freeY = Math.abs(one.y - other.y) - (size.height + otherSize.height) / 2;
      return Math.max(freeX, freeY) < MIN_LINK_PX;
    }),
  );
}

/** Sites keep at least this distance, px. */
const GAP = 14;

/** Pushes overlapping sites apart along the axis with the smaller overlap, and keeps them inside the box. */
function separated(areas: readonly Area[], { width, height }: Size): readonly Area[] {
  const moved = areas.map((area) => ({ ...area }));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [i, one] of moved.entries()) {
      for (const other of moved.slice(i + 1)) {
        const overlapX = (one.width + other.width) / 2 + GAP - Math.abs(one.x - other.x);
        const overlapY = (one.height + other.height) / 2 + GAP - Math.abs(one.y - other.y);
        if (overlapX <= 0 || overlapY <= 0) continue;
        const axis = overlapX < overlapY ? 'x' : 'y';
        const push = (one[axis] <= other[axis] ? -1 : 1) * (Math.min(overlapX, overlapY) / 2);
        one[axis] += push;
        other[axis] -= push;
      }
    }
    for (const area of moved) {
      area.x = Math.min(width - area.width / 2, Math.max(area.width / 2, area.x));
      area.y = Math.min(height - area.height / 2, Math.max(area.height / 2, area.y));
    }
  }
  return moved;
}

function mean(values: readonly number[]): number {
  return sum(values) / values.length;
}
