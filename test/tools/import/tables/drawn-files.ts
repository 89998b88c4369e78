/*
 * Draws a folder with a table of RTTs as a script or a person leaves it: with missing values, other columns of numbers, Markdown,
 * aligned columns, and notes. drawn-tables.ts varies the units, the directions and the names instead.
 */

import * as fc from 'fast-check';

export interface DrawnFiles {
  readonly members: readonly string[];
  /** For each pair of members, in the order 1-2, 1-3, ..., 2-3. It is 0 if the table has no value for the pair. */
  readonly rttsMs: readonly number[];
  readonly table: string;
  /** Another file in the same folder. */
  readonly notes: string | undefined;
  /** What the error has to say if the table is refused; undefined if it must be read. */
  readonly cause: RegExp | undefined;
}

const NAMINGS = [
  ['m1', 'm2', 'm3', 'm4'],
  ['paris', 'milan', 'vienna', 'oslo'],
  ['etcd-a.example.org', 'cp2', 'control-plane-3', 'd'],
];

/** Headings of the RTTs. The `RTT_HEADINGS` win over any other column, and the others only over one whose heading rules it out. */
const RTT_HEADINGS = ['rtt', 'rtt_ms', 'RTT (ms)', 'avg', 'Round-trip time', 'latency_ms'];
const DELAY_HEADINGS = ['delay_ms', 'Delay (ms)'];

interface OtherColumn {
  readonly heading: string;
  readonly cell: (rttMs: number) => string;
  /** Whether its heading does not rule it out. */
  readonly isCandidate: boolean;
}

const OTHER_COLUMNS: readonly OtherColumn[] = [
  { heading: 'probes', cell: () => '100', isCandidate: true },
  { heading: 'hosts_up', cell: () => '3', isCandidate: true },
  { heading: 'sent', cell: () => '100', isCandidate: false },
  { heading: 'max', cell: (ms) => `${ms + 7}`, isCandidate: false },
  { heading: 'p99', cell: (ms) => `${ms + 5}`, isCandidate: false },
  { heading: 'jitter_ms', cell: () => '1.5', isCandidate: false },
  { heading: 'Mean deviation', cell: () => '0.7', isCandidate: false },
  { heading: 'avg_jitter', cell: () => '0.4', isCandidate: false },
  { heading: 'Loss', cell: () => '0%', isCandidate: false },
];

const SENTENCES = [
  'Files from the production cluster, saved on Monday.',
  'The cluster has 3 members, and the leader is milan.',
  'The second scrape was taken 5 minutes after the first.',
  'Saved on 12 December',
  'We restarted m2 at 10:15, and again 2 hours later.',
  '- ask the network team about ticket 4711',
];

const choices = fc.record({
  size: fc.integer({ min: 3, max: 4 }),
  names: fc.constantFrom(...NAMINGS),
  rtts: fc.array(fc.integer({ min: 2, max: 300 }), { minLength: 6, maxLength: 6 }),
  layout: fc.constantFrom('pairs', 'pairs', 'all pairs', 'all pairs', 'matrix', 'lower triangle', 'upper triangle'),
  style: fc.constantFrom('commas', 'tabs', 'Markdown', 'left-aligned', 'right-aligned', 'single spaces'),
  heading: fc.constantFrom(...RTT_HEADINGS, ...DELAY_HEADINGS),
  others: fc.shuffledSubarray([...OTHER_COLUMNS], { maxLength: 2 }),
  rttPosition: fc.nat(2),
  /** The index of the pair that has no value. */
  missingPair: fc.option(fc.nat(2), { freq: 2, nil: undefined }),
  missing: fc.constantFrom('', '', '-', 'n/a', 'NaN'),
  diagonal: fc.constantFrom('', '-', '0', '0.05'),
  corner: fc.constantFrom('', '', 'ms', 'RTT (ms)'),
  hasRemarkColumn: fc.boolean(),
  rule: fc.constantFrom('---', ':-:', '-', '---:'),
  lineEnd: fc.constantFrom('\n', '\r\n', '  \n'),
  notes: fc.option(fc.shuffledSubarray(SENTENCES, { minLength: 1 }), { freq: 2, nil: undefined }),
});
type Choices = typeof choices extends fc.Arbitrary<infer Value> ? Value : never;
type Cells = readonly (readonly string[])[];

export const drawnFiles: fc.Arbitrary<DrawnFiles> = choices.map(filesOf);

function filesOf(drawn: Choices): DrawnFiles {
  const members = drawn.names.slice(0, drawn.size);
  const ends = members.flatMap((_, a) => members.slice(a + 1).map((_other, i) => `${a} ${a + 1 + i}`));
  const rttsMs = ends.map((_, i) => (i === drawn.missingPair ? 0 : drawn.rtts[i]!));
  const rttMs = (a: number, b: number): number => rttsMs[ends.indexOf(`${Math.min(a, b)} ${Math.max(a, b)}`)] ?? 0;
  // Between single spaces, a blank and a number look like a padded RTT if another RTT has one digit more.
  const afterBlank = drawn.layout.includes('pairs') ? drawn.others[drawn.rttPosition]?.cell(0) : undefined;
  const looksPadded = drawn.style === 'single spaces' && rttsMs.some((ms) => `${ms}`.length - 1 === afterBlank?.length);
  // Likewise, short rows below "hosts_up rtt" or "max rtt" look like those without a note below "Measured RTT" or "Max RTT".
  const looksLikeNotes =
    drawn.style === 'single spaces' &&
    drawn.layout.includes('pairs') &&
    afterBlank === undefined &&
    drawn.others.some((other) => other.isCandidate || other.heading === 'max');
  const missing = (looksPadded || looksLikeNotes) && drawn.missing === '' ? '-' : drawn.missing;
  const cell = (a: number, b: number): string => (a === b ? drawn.diagonal : `${rttMs(a, b) || missing}`);

  const isPairList = drawn.layout.includes('pairs');
  const rows = isPairList ? pairRows(drawn, { members, cell, rttMs }) : matrixRows(drawn, { members, cell, rttMs });
  const isUnclear = DELAY_HEADINGS.includes(drawn.heading) && drawn.others.some(({ isCandidate }) => isCandidate);
  return {
    members,
    rttsMs,
    table: linesOf(rows, drawn).join(drawn.lineEnd) + drawn.lineEnd,
    notes: drawn.notes?.join('\n'),
    cause: isPairList && isUnclear ? /expected one column of RTTs, found .*"(probes|hosts_up)"/ : undefined,
  };
}

interface Contents {
  readonly members: readonly string[];
  readonly cell: (from: number, to: number) => string;
  readonly rttMs: (from: number, to: number) => number;
}

function pairRows({ layout, heading, others, rttPosition }: Choices, { members, cell, rttMs }: Contents): Cells {
  const withRtt = (cells: readonly string[], rtt: string): readonly string[] => cells.toSpliced(rttPosition, 0, rtt);
  const rows = [
    [
      'from',
      'to',
      ...withRtt(
        others.map((other) => other.heading),
        heading,
      ),
    ],
  ];
  for (const [a, from] of members.entries()) {
    for (const [b, to] of members.entries()) {
      if (layout === 'pairs' && a >= b) continue;
      rows.push([
        from,
        to,
        ...withRtt(
          others.map((other) => other.cell(rttMs(a, b))),
          cell(a, b),
        ),
      ]);
    }
  }
  return rows;
}

function matrixRows({ layout, corner, hasRemarkColumn }: Choices, { members, cell }: Contents): Cells {
  const isLeftOut = (a: number, b: number): boolean =>
    (layout === 'lower triangle' && a < b) || (layout === 'upper triangle' && a > b);
  const remark = (text: string): readonly string[] => (hasRemarkColumn ? [text] : []);
  return [
    [corner, ...members, ...remark('notes')],
    ...members.map((from, a) => [
      from,
      ...members.map((_, b) => (isLeftOut(a, b) ? '' : cell(a, b))),
      ...remark(a === 2 ? 'backup' : ''),
    ]),
  ];
}

function linesOf(rows: Cells, { style, rule }: Choices): readonly string[] {
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((cells) => cells[i]!.length)));
  const padded = (cell: string, i: number): string =>
    style === 'right-aligned' && i > 0 ? cell.padStart(widths[i]!) : cell.padEnd(widths[i]!);
  switch (style) {
    case 'commas':
      return rows.map((cells) => cells.join(','));
    case 'tabs':
      return rows.map((cells) => cells.join('\t'));
    case 'Markdown':
      return rows
        .toSpliced(
          1,
          0,
          widths.map(() => rule),
        )
        .map((cells) => `| ${cells.join(' | ')} |`);
    case 'single spaces':
      return rows.map((cells) => cells.join(' '));
    default:
      return rows.map((cells) => cells.map(padded).join('  ').trimEnd());
  }
}
