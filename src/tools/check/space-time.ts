import { COLORS, colorOfMember, MEMBER_LINES } from '../../report/colors.js';
import { escapeXml, textWidth } from '../../report/figure-frame.js';
import type { DiagramRow, Look } from '../../run/check/diagram-rows.js';
import type { ReplayedRun } from './index.js';

/** Only the end of a long run is drawn. */
const MAX_EVENTS = 400;
const ROW = 18;
const TOP = 74;
const LEFT = 90;
const MIN_COLUMN = 120;
const FONT_SIZE = 11;
/** Longer arrows are paler, since they cross many others. */
const LONG_ARROW_ROWS = 25;

const TROUBLE = COLORS.trouble.light;
const SOFT = COLORS.soft.light;
const INK = COLORS.ink.light;

/** How the line of a member looks. */
const LOOKS = { runs: 'follower', leads: 'leader', down: 'down' } as const satisfies Readonly<
  Record<Look, keyof typeof MEMBER_LINES>
>;

const LEGEND = [
  'Time runs down, one row per event. A thick line: the member leads. A dotted line: it is down.',
  'Arrows: messages and responses in the colour of their sender. A red cross: the message was lost. A dashed stub: it did not arrive before the end.',
];

/**
 * A space-time diagram (Lamport 1978): one vertical line per member, and one arrow per message.
 *
 * The rows are events, not milliseconds, since events that are close in time would overlap.
 */
export function spaceTimeSvg({ trace, members, violation }: ReplayedRun): string {
  const shown = trace.slice(-MAX_EVENTS);
  const firstNumber = trace.length - shown.length;
  const received = receivedOf(shown);
  const lefts = [LEFT];
  for (const [i, name] of members.entries()) {
    const own = shown.filter(({ member, kind }) => kind !== 'receive' && (member || members[0]) === name);
    lefts.push(
      lefts[i]! + Math.ceil(Math.max(MIN_COLUMN, ...own.map(({ text }) => textWidth(text, { size: FONT_SIZE }) + 24))),
    );
  }
  const x = (member: string): number => lefts[Math.max(0, members.indexOf(member))]!;
  const y = (number: number): number => TOP + (number - firstNumber) * ROW;
  const colorOf = (member: string): string => colorOfMember(Math.max(0, members.indexOf(member))).light;
  const bottom = y(trace.length);
  const height = bottom + (violation === undefined ? 20 : 60);
  const verdict = violation === undefined ? [] : [`violated: ${violation.property}`, violation.text];
  const width = Math.max(lefts.at(-1)!, ...[...LEGEND, ...verdict].map((text) => 20 + textWidth(text, { size: 13 })));
  // Later elements cover earlier ones.
  const arrows: string[] = [];
  const dots: string[] = [];
  const labels: string[] = [];
  for (const row of shown) draw(row);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${Math.ceil(width)}" height="${height}" font-family="sans-serif" font-size="${FONT_SIZE}">`,
    `<defs>${members.map((member) => arrowHead(member, colorOf(member))).join('')}</defs>`,
    '<rect width="100%" height="100%" fill="white"/>',
    ...LEGEND.map((text, i) => textAt(8, 16 + 15 * i, text, SOFT)),
    ...members.flatMap(memberLine),
    ...arrows,
    ...dots,
    ...labels,
    ...verdict.map((text, i) => textAt(8, bottom + 24 + 20 * i, text, TROUBLE, 'font-size="13"')),
    '</svg>',
    '',
  ].join('\n');

  function memberLine(member: string): string[] {
    const parts = [
      textAt(x(member), TOP - 20, member, colorOf(member), 'text-anchor="middle" font-size="13" font-weight="bold"'),
    ];
    let look: Look = 'runs';
    let from = TOP - 14;
    const drawTo = (to: number): void => {
      if (to <= from) return;
      const { width: thickness, dashes } = MEMBER_LINES[LOOKS[look]];
      const dashed = dashes === undefined ? '' : ` stroke-dasharray="${dashes}"`;
      parts.push(
        lineAt(x(member), from, x(member), to, `stroke="${colorOf(member)}" stroke-width="${thickness}"${dashed}`),
      );
      from = to;
    };
    // Events before the part that is shown have changed the look, too.
    for (const event of trace) {
      if (event.member !== member || event.look === undefined) continue;
      drawTo(y(event.number));
      look = event.look;
    }
    drawTo(bottom);
    return parts;
  }

  function draw(row: DiagramRow): void {
    const { kind, member, text, sentBy = -1, to = '', lost, number } = row;
    const [atX, atY] = [x(member), y(number)];
    const dot = (radius: number, color: string): void => {
      dots.push(`<circle cx="${atX}" cy="${atY}" r="${radius}" fill="${color}"/>`);
    };
    const label = (color: string): void => {
      labels.push(textAt(atX + 8, atY + 4, text, color, 'paint-order="stroke" stroke="white" stroke-width="3"'));
    };
    const before = trace[number - 1];
    if (number === firstNumber || clock(row) !== clock(before!)) labels.push(textAt(8, atY + 4, clock(row), SOFT));
    if (kind === 'step') {
      dot(4, colorOf(member));
      label(INK);
    } else if (kind === 'fault') {
      dots.push(`<rect x="${atX - 4}" y="${atY - 4}" width="8" height="8" fill="${TROUBLE}"/>`);
      label(TROUBLE);
      // An event of the whole cluster.
      if (member === '')
        arrows.push(lineAt(atX, atY, x(members.at(-1)!), atY, `stroke="${TROUBLE}" stroke-opacity="0.4"`));
    } else if (kind === 'send') {
      dot(2, colorOf(member));
      label(SOFT);
      if (received.has(number)) return;
      const end = atX + (x(to) > atX ? 30 : -30);
      arrows.push(lineAt(atX, atY, end, atY, `stroke="${lost === undefined ? SOFT : TROUBLE}" stroke-dasharray="3 2"`));
      if (lost !== undefined) labels.push(textAt(atX - 16, atY + 4, '×', TROUBLE, 'font-weight="bold"'));
    } else {
      if (sentBy < firstNumber) {
        dot(3, SOFT);
        label(SOFT);
      } else {
        const sender = trace[sentBy]!.member;
        dot(3, colorOf(sender));
        const opacity = number - sentBy > LONG_ARROW_ROWS ? 0.25 : 0.6;
        const look = `stroke="${colorOf(sender)}" stroke-opacity="${opacity}" marker-end="url(#${escapeXml(sender)})"`;
        arrows.push(lineAt(x(sender), y(sentBy), atX, atY, look));
      }
    }
  }
}

function arrowHead(id: string, color: string): string {
  return `<marker id="${escapeXml(id)}" markerWidth="8" markerHeight="8" refX="9" refY="3" orient="auto"><path d="M0,0 L7,3 L0,6 z" fill="${color}"/></marker>`;
}

function textAt(x: number, y: number, text: string, color: string, look = ''): string {
  return `<text x="${x}" y="${y}" fill="${color}" ${look}>${escapeXml(text)}</text>`;
}

function lineAt(x1: number, y1: number, x2: number, y2: number, look: string): string {
  return `<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}" ${look}/>`;
}

function clock({ atUs }: DiagramRow): string {
  return `${(atUs / 1000).toFixed(1)} ms`;
}

/** The numbers of the messages that arrived. */
function receivedOf(rows: readonly DiagramRow[]): ReadonlySet<number | undefined> {
  return new Set(rows.map(({ sentBy }) => sentBy));
}

/** The same run as a Mermaid sequence diagram. */
export function mermaidText({ trace, members, violation }: ReplayedRun): string {
  const shown = trace.slice(-MAX_EVENTS);
  const received = receivedOf(shown);
  const everybody = `${members[0]},${members.at(-1)}`;
  const plain = (text: string): string => text.replace(/[;#:]/g, ' ');
  const lines = shown.flatMap(({ kind, member, text, sentBy, to, lost, number }) => {
    if (kind === 'receive') return `${trace[sentBy!]!.member}->>${member}: ${plain(text)}`;
    if (kind !== 'send') return `Note over ${member || everybody}: ${plain(text)}`;
    return received.has(number) ? [] : `${member}${lost === undefined ? '-)' : '-x'}${to}: ${plain(text)}`;
  });
  if (violation !== undefined) {
    lines.push(`Note over ${everybody}: violated ${plain(violation.property)} - ${plain(violation.text)}`);
  }
  const participants = members.map((member) => `participant ${member}`);
  return `${['sequenceDiagram', ...participants, ...lines].join('\n  ')}\n`;
}

/**
 * The same run as a ShiViz log: for each event a line with its text, and one with the member and its vector clock.
 *
 * ShiViz reads it with the expression `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`.
 */
export function shivizLog({ trace }: ReplayedRun): string {
  const clocks = new Map<string, Map<string, number>>();
  const stamps: ReadonlyMap<string, number>[] = [];
  const lines = trace.flatMap((row) => {
    const member = row.member || 'operator';
    const clock = clocks.get(member) ?? new Map<string, number>();
    clocks.set(member, clock);
    for (const [other, count] of row.sentBy === undefined ? [] : stamps[row.sentBy]!) {
      clock.set(other, Math.max(clock.get(other) ?? 0, count));
    }
    clock.set(member, (clock.get(member) ?? 0) + 1);
    const stamp = new Map([...clock].sort(([a], [b]) => (a < b ? -1 : 1)));
    stamps.push(stamp);
    const time = (row.atUs / 1000).toFixed(3);
    return [`${time} ms ${row.kind} ${row.text}`, `${member} ${JSON.stringify(Object.fromEntries(stamp))}`];
  });
  return `${lines.join('\n')}\n`;
}
