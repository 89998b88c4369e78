/*
 * Draws a counterexample of `etcdsim check` as a sequence diagram, in three formats: SVG, Mermaid and ShiViz.
 *
 * The run's `trace` has one row per event, and a row's `number` is its index there. A message has a `send` row and a `receive`
 * row, whose `sentBy` is the number of the send. Long runs are *folded*: rows that explain little are left out. Sizes are in
 * pixels.
 */

import { violationLines } from '../../checking/violation-lines.ts';
import { COLORS, colorOfMember, MEMBER_LINES } from '../../report/figures/colors.ts';
import { escapeXml, textWidth, wrapText } from '../../report/figures/figure-frame.ts';
import { overviewOf, withoutIdleStretches } from '../../search/diagram-folding.ts';
import type { DiagramRow, LifelineState } from '../../search/diagram-rows.ts';
import type { ReplayedRun } from './index.ts';

const ROW_HEIGHT = 18;
/** The height of the mark for rows that are left out. */
const FOLD_HEIGHT = 8;
const TEXT_WIDTH = 1000;
/** A label with more characters than this is cut, and shown whole as a tooltip. */
const MAX_LABEL = 56;
const LEFT = 90;
const MIN_COLUMN = 120;
const FONT_SIZE = 11;
/** Longer arrows are paler, since they cross many others. */
const LONG_ARROW_ROWS = 25;

const TROUBLE = COLORS.trouble.light;
const SOFT = COLORS.soft.light;
const INK = COLORS.ink.light;

/** The style of a member's vertical line in each state. */
const LOOKS = { runs: 'follower', leads: 'leader', down: 'down' } as const satisfies Readonly<
  Record<LifelineState, keyof typeof MEMBER_LINES>
>;

const LEGEND = [
  'Time runs down, one row per event. A thick line: the member leads. A dotted line: it is down. A grey band: events are left out.',
  'Arrows: messages and responses in the colour of their sender. A red cross: the message was lost. A dashed stub: it did not arrive before the end.',
];

/**
 * A space-time diagram (Lamport 1978): one vertical line per member, and one arrow per message.
 *
 * The rows are events, not milliseconds, since events that are close in time would overlap. The first screen has the violation and the
 * events that lead to it; the messages between them follow.
 */
export function spaceTimeSvg(run: ReplayedRun): string {
  const { trace, members, violation, diagnoses, cluster } = run;
  const parts: string[] = [];
  let [width, height] = [TEXT_WIDTH + 16, 4];
  const write = (text: string, color: string, { size = FONT_SIZE, bold = false } = {}): void => {
    for (const line of wrapText(text, { width: TEXT_WIDTH, size, bold })) {
      height += size + 5;
      parts.push(textAt(8, height, line, color, `font-size="${size}"${bold ? ' font-weight="bold"' : ''}`));
    }
  };
  const addPanel = (rows: readonly DiagramRow[]): void => {
    const panel = drawPanel(run, rows, height + 44);
    parts.push(...panel.parts);
    [width, height] = [Math.max(width, panel.right), panel.bottom + 6];
  };

  // The heading.
  if (violation !== undefined) {
    write(`violated: ${violation.property} at ${timeText(violation)}`, TROUBLE, { size: 15, bold: true });
    for (const line of violationLines(violation.text)) write(line.trim(), TROUBLE, { size: 13 });
  }
  for (const diagnosis of diagnoses) write(diagnosis, INK, { size: 13, bold: true });
  write(cluster, INK, { size: 13 });

  // A short run gets one panel. A long run gets an overview first, and then the details.
  const [overview, details] = [overviewOf(trace), withoutIdleStretches(trace)];
  const isShort = details.length <= 1.5 * overview.length;
  addPanel(isShort ? details : overview);
  for (const text of LEGEND) write(text, SOFT);
  if (!isShort) {
    height += 24;
    write('The same run with its messages', INK, { size: 15, bold: true });
    addPanel(details);
  }
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height + 12}" font-family="sans-serif" font-size="${FONT_SIZE}">`,
    `<defs>${members.map((member, i) => arrowHead(member, colorOfMember(i).light)).join('')}</defs>`,
    '<rect width="100%" height="100%" fill="white"/>',
    ...parts,
    '</svg>',
    '',
  ].join('\n');
}

/** Draws some rows of a run, the first at `top`. */
function drawPanel(
  { trace, members }: ReplayedRun,
  shown: readonly DiagramRow[],
  top: number,
): { parts: string[]; right: number; bottom: number } {
  // Vertical layout: the y of each row, and of each band that marks omitted rows.
  const yByRowNumber = new Map<number | undefined, number>();
  const folds: number[] = [];
  let bottom = top;
  for (const [i, { number, sentBy }] of shown.entries()) {
    const skipped = number - (shown[i - 1]?.number ?? -1) - 1;
    // A receive stands for its send too, so leaving out only that send needs no mark.
    if (skipped > (sentBy === number - 1 ? 1 : 0)) {
      folds.push(bottom - ROW_HEIGHT / 2 + 2);
      bottom += FOLD_HEIGHT;
    }
    yByRowNumber.set(number, bottom);
    bottom += ROW_HEIGHT;
  }
  const received = arrivedSends(trace);

  // Horizontal layout: each column is wide enough for its labels. A receive has a label only if its send is not shown.
  const columnXs = [LEFT];
  for (const [i, name] of members.entries()) {
    const labelled = shown.filter(({ member, sentBy }) => !yByRowNumber.has(sentBy) && (member || members[0]) === name);
    const labelWidths = labelled.map(
      ({ text, rank }) => textWidth(shortened(text), { size: FONT_SIZE, bold: rank === 'key' }) + 24,
    );
    columnXs.push(columnXs[i]! + Math.ceil(Math.max(MIN_COLUMN, ...labelWidths)));
  }
  const x = (member: string): number => columnXs[Math.max(0, members.indexOf(member))]!;
  /** An omitted row gets the y of the next row that is shown. */
  const y = (number: number): number =>
    yByRowNumber.get(number) ?? yByRowNumber.get(shown.find((row) => row.number > number)?.number) ?? bottom;
  const colorOf = (member: string): string => colorOfMember(Math.max(0, members.indexOf(member))).light;
  const right = columnXs.at(-1)!;
  // Draw the rows into layers. In SVG, later elements cover earlier ones.
  const arrows: string[] = [];
  const dots: string[] = [];
  const labels: string[] = [];
  for (const [i, row] of shown.entries()) draw(row, shown[i - 1]);
  const bands = folds.map(
    (at) => `<rect x="8" y="${at}" width="${right - 16}" height="${FOLD_HEIGHT - 4}" fill="${COLORS.fill.light}"/>`,
  );
  return { parts: [...bands, ...members.flatMap(memberLine), ...arrows, ...dots, ...labels], right, bottom };

  /** The member's name and its vertical line, with one segment for each state. */
  function memberLine(member: string): string[] {
    const parts = [
      textAt(x(member), top - 20, member, colorOf(member), 'text-anchor="middle" font-size="13" font-weight="bold"'),
    ];
    let look: LifelineState = 'runs';
    let from = top - 14;
    const drawTo = (to: number): void => {
      if (to <= from) return;
      const { width: thickness, dashes } = MEMBER_LINES[LOOKS[look]];
      const dashed = dashes === undefined ? '' : ` stroke-dasharray="${dashes}"`;
      parts.push(
        lineAt(x(member), from, x(member), to, `stroke="${colorOf(member)}" stroke-width="${thickness}"${dashed}`),
      );
      from = to;
    };
    // Go through the whole trace, since omitted rows can change the state too.
    for (const event of trace) {
      if (event.member !== member || event.look === undefined) continue;
      drawTo(y(event.number));
      look = event.look;
    }
    drawTo(bottom);
    return parts;
  }

  function draw(row: DiagramRow, before: DiagramRow | undefined): void {
    const { kind, member, text, sentBy = -1, to = '', lost, number } = row;
    const [atX, atY] = [x(member), y(number)];
    const dot = (radius: number, color: string): void => {
      dots.push(`<circle cx="${atX}" cy="${atY}" r="${radius}" fill="${color}"/>`);
    };
    const label = (color: string): void => {
      const attributes = `paint-order="stroke" stroke="white" stroke-width="3"${row.rank === 'key' ? ' font-weight="bold"' : ''}`;
      const short = textAt(atX + 8, atY + 4, shortened(text), color, attributes);
      labels.push(text.length > MAX_LABEL ? `<g><title>${escapeXml(text)}</title>${short}</g>` : short);
    };
    if (before === undefined || timeText(row) !== timeText(before))
      labels.push(textAt(8, atY + 4, timeText(row), SOFT));
    if (kind === 'step') {
      if (member !== '') dot(4, colorOf(member));
      else arrows.push(lineAt(atX, atY, x(members.at(-1)!), atY, `stroke="${SOFT}" stroke-opacity="0.4"`));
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
      const sender = trace[sentBy]!.member;
      dot(3, colorOf(sender));
      const opacity = number - sentBy > LONG_ARROW_ROWS ? 0.25 : 0.6;
      const attributes = `stroke="${colorOf(sender)}" stroke-opacity="${opacity}" marker-end="url(#${escapeXml(sender)})"`;
      if (yByRowNumber.has(sentBy)) arrows.push(lineAt(x(sender), y(sentBy), atX, atY, attributes));
      else {
        // The arrow runs below its label.
        arrows.push(lineAt(x(sender), atY + 8, atX, atY + 8, attributes));
        label(INK);
      }
    }
  }
}

function shortened(text: string): string {
  return text.length > MAX_LABEL ? `${text.slice(0, MAX_LABEL - 1)}…` : text;
}

function arrowHead(id: string, color: string): string {
  return `<marker id="${escapeXml(id)}" markerWidth="8" markerHeight="8" refX="9" refY="3" orient="auto"><path d="M0,0 L7,3 L0,6 z" fill="${color}"/></marker>`;
}

function textAt(x: number, y: number, text: string, color: string, attributes = ''): string {
  return `<text x="${x}" y="${y}" fill="${color}" ${attributes}>${escapeXml(text)}</text>`;
}

function lineAt(x1: number, y1: number, x2: number, y2: number, attributes: string): string {
  return `<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}" ${attributes}/>`;
}

function timeText({ atUs }: Pick<DiagramRow, 'atUs'>): string {
  return `${(atUs / 1000).toFixed(1)} ms`;
}

/** The row numbers of the sends whose message arrived. */
function arrivedSends(rows: readonly DiagramRow[]): ReadonlySet<number | undefined> {
  return new Set(rows.map(({ sentBy }) => sentBy));
}

/** The run as a Mermaid sequence diagram. */
export function mermaidText({ trace, members, violation, diagnoses }: ReplayedRun): string {
  const shown = withoutIdleStretches(trace);
  const received = arrivedSends(trace);
  const everybody = `${members[0]},${members.at(-1)}`;
  const plain = (text: string): string => text.replace(/[;#:]/g, ' ');
  const lineOf = ({ kind, member, text, sentBy, to, lost, number }: DiagramRow): string | [] => {
    if (kind === 'receive') return `${trace[sentBy!]!.member}->>${member}: ${plain(text)}`;
    if (kind !== 'send') return `Note over ${member || everybody}: ${plain(text)}`;
    return received.has(number) ? [] : `${member}${lost === undefined ? '-)' : '-x'}${to}: ${plain(text)}`;
  };
  const lines = shown.flatMap((row, i) => {
    const skipped = row.number - (shown[i - 1]?.number ?? -1) - 1;
    return [skipped > 0 ? `Note over ${everybody}: ${skipped} more` : [], lineOf(row)].flat();
  });
  if (violation !== undefined) {
    lines.push(`Note over ${everybody}: violated ${plain(violation.property)} - ${plain(violation.text)}`);
  }
  for (const diagnosis of diagnoses) lines.push(`Note over ${everybody}: ${plain(diagnosis)}`);
  const participants = members.map((member) => `participant ${member}`);
  return `${['sequenceDiagram', ...participants, ...lines].join('\n  ')}\n`;
}

/**
 * The run as a ShiViz log: for each event a line with its text, and a line with the member and its vector clock.
 *
 * ShiViz reads it with the expression `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`.
 */
export function shivizLog({ trace }: ReplayedRun): string {
  const clocks = new Map<string, Map<string, number>>();
  const stamps: ReadonlyMap<string, number>[] = [];
  const lines = trace.flatMap((row) => {
    const member = row.member || 'operator';
    const clock = clocks.getOrInsertComputed(member, () => new Map<string, number>());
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
