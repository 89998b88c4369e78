const COLOR_COUNT = 7;

/** The colour of a member, the same everywhere on the page. */
export function memberColor(memberIndex: number): string {
  return `var(--member-${(memberIndex % COLOR_COUNT) + 1})`;
}

/** A member's colour for small text, which needs more contrast. */
export function memberTextColor(memberIndex: number): string {
  return `color-mix(in srgb, ${memberColor(memberIndex)} 75%, var(--ink))`;
}
