/** A colour on a light and on a dark background. */
interface Color {
  readonly light: string;
  readonly dark: string;
}

/**
 * The colours of the browser page and of all figures. The page has them as CSS variables of the same names, in `style.css`.
 *
 * The members' colours are based on those of Okabe and Ito, which colour-blind people can tell apart.
 */
export const COLORS = {
  card: { light: '#ffffff', dark: '#171b20' },
  ink: { light: '#1c2126', dark: '#e9ebee' },
  soft: { light: '#666f7a', dark: '#9aa3ae' },
  line: { light: '#e4e6e9', dark: '#2a3038' },
  fill: { light: '#f1f2f4', dark: '#1f242b' },
  trouble: { light: '#b3261e', dark: '#ff8a80' },
  'member-1': { light: '#0072b2', dark: '#56b4e9' },
  'member-2': { light: '#d55e00', dark: '#f0894a' },
  'member-3': { light: '#009e73', dark: '#3cc79d' },
  'member-4': { light: '#b0558a', dark: '#dd8fbb' },
  'member-5': { light: '#8a6d00', dark: '#e0c04a' },
  'member-6': { light: '#5b5fc7', dark: '#a3a6f5' },
  'member-7': { light: '#6b6b6b', dark: '#b5b5b5' },
} as const satisfies Readonly<Record<string, Color>>;

const NUMBER_OF_COLORS = Object.keys(COLORS).filter((name) => name.startsWith('member-')).length;

/** The colour of a member, the same in all figures and on the page. @param index among the members, from 0 */
export function colorOfMember(index: number): Color {
  return COLORS[`member-${(index % NUMBER_OF_COLORS) + 1}` as 'member-1'];
}

/**
 * How the line of a member looks in a space-time diagram: the higher its role, the thicker. A member that is down has a
 * dotted line.
 */
export const MEMBER_LINES = {
  down: { width: 1.5, dashes: '2 5' },
  follower: { width: 1.5, dashes: undefined },
  candidate: { width: 3, dashes: undefined },
  leader: { width: 6, dashes: undefined },
  learner: { width: 1.5, dashes: '6 3' },
} as const;
