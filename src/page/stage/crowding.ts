/*
 * Detects overlaps in a layout of the cluster's drawing. Each member is a circle with a label on one side. An `Area` is a
 * rectangle whose x and y are its centre.
 */
import type { Area, Layout, Point, Side } from './layout.ts';

/** The room that a large member's role, term, log and note take, px. Beside its circle, the term has a line of its own. */
const BESIDE = { width: 66, height: 60 };
const ABOVE_OR_BELOW = { width: 104, height: 46 };
/** From the circle to its label, px. */
const GAP = 5;

/** Whether two zones overlap, or a member's label would touch another member's circle or label. */
export function isCrowded({ members, sides, radius, zones }: Layout): boolean {
  const labels = members.map((member, i) => labelArea(member, sides[i]!, radius));
  const touchesCircle = labels.some((area, i) => members.some((other, j) => i !== j && distance(area, other) < radius));
  return touchesCircle || anyOverlap(labels) || anyOverlap(zones);
}

function labelArea({ x, y }: Point, side: Side, radius: number): Area {
  const [across, down] = [radius + GAP + BESIDE.width / 2, radius + GAP + ABOVE_OR_BELOW.height / 2];
  return {
    left: { x: x - across, y, ...BESIDE },
    right: { x: x + across, y, ...BESIDE },
    above: { x, y: y - down, ...ABOVE_OR_BELOW },
    below: { x, y: y + down, ...ABOVE_OR_BELOW },
  }[side];
}

/** From a point to the nearest edge of an area; 0 inside it. */
function distance({ x, y, width, height }: Area, spot: Point): number {
  return Math.hypot(Math.max(0, Math.abs(spot.x - x) - width / 2), Math.max(0, Math.abs(spot.y - y) - height / 2));
}

function anyOverlap(areas: readonly Area[]): boolean {
  return areas.some((one, i) =>
    areas
      .slice(i + 1)
      .some(
        (other) =>
          Math.abs(one.x - other.x) < (one.width + other.width) / 2 &&
          Math.abs(one.y - other.y) < (one.height + other.height) / 2,
      ),
  );
}
