import type { Area, Layout, Side, Spot } from './layout.js';

/** The room that a large member's role, term, log and note take, px. Beside its circle, the term has a line of its own. */
const BESIDE = { width: 66, height: 60 };
const ABOVE_OR_BELOW = { width: 104, height: 46 };
/** From the circle to its words, px. */
const GAP = 5;

/** Whether two zones overlap, or the words of a large member would touch a neighbour or its words. */
export function isCrowded({ members, sides, radius, zones }: Layout): boolean {
  const words = members.map((member, i) => wordsOf(member, sides[i]!, radius));
  const touchesCircle = words.some((area, i) => members.some((other, j) => i !== j && distance(area, other) < radius));
  return touchesCircle || anyOverlap(words) || anyOverlap(zones);
}

function wordsOf({ x, y }: Spot, side: Side, radius: number): Area {
  const [across, down] = [radius + GAP + BESIDE.width / 2, radius + GAP + ABOVE_OR_BELOW.height / 2];
  return {
    left: { x: x - across, y, ...BESIDE },
    right: { x: x + across, y, ...BESIDE },
    above: { x, y: y - down, ...ABOVE_OR_BELOW },
    below: { x, y: y + down, ...ABOVE_OR_BELOW },
  }[side];
}

/** From a point to the nearest edge of an area; 0 inside it. */
function distance({ x, y, width, height }: Area, spot: Spot): number {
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
