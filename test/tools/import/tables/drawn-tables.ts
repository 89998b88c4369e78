/* Draws the RTTs of a cluster, and writes them as a table in the way that somebody might. */

import * as fc from 'fast-check';

export interface DrawnTable {
  readonly members: readonly string[];
  /** For each pair of members, in the order 1-2, 1-3, ..., 2-3. */
  readonly rttsMs: readonly number[];
  readonly text: string;
  /** What a warning or an error has to say if the twin does not get these RTTs; undefined if it must get them. */
  readonly cause: RegExp | undefined;
}

/** A member, what the table calls it, and another host with a similar name. */
const NAMINGS: readonly ((i: number) => readonly [member: string, row: string, similar: string])[] = [
  (i) => [`m${i}`, `m${i}`, `m${i}-old`],
  (i) => [`cp${i}.example.org`, `cp${i}`, `cp${i}0`],
  (i) => [`etcd-${i}`, `192.0.2.${i}`, `192.0.2.${i}0`],
  (i) => [`${REGIONS[i - 1]!.toLowerCase()}-us-2`, `${REGIONS[i - 1]} US 2`, `${REGIONS[i - 1]} US`],
];
const REGIONS = ['East', 'West', 'North', 'South', 'Central'];

const UNITS = [
  { perMs: 1, spellings: ['ms', 'msec', 'milliseconds'] },
  { perMs: 1000, spellings: ['us', 'µs', 'usec', 'microseconds'] },
  { perMs: 0.001, spellings: ['s', 'sec', 'seconds'] },
  { perMs: 1e6, spellings: ['ns', 'nanoseconds'] },
];

/** These say nothing about the unit or the direction, although they may seem to. */
const TITLES = ['Ping averages over 60 s', 'Between our US sites', 'Ping, second run', 'Pinged for 30 seconds'];
const COMMENTS = ['# regions: eu, us', '# kubectl exec, ns: kube-system', '# interval in seconds: 5'];

const optional = <Value>(...values: readonly Value[]) =>
  fc.option(fc.constantFrom(...values), { freq: 2, nil: undefined });

const choices = fc.record({
  size: fc.integer({ min: 3, max: 5 }),
  rtts: fc.array(fc.integer({ min: 2, max: 300 }), { minLength: 10, maxLength: 10 }),
  naming: fc.constantFrom(...NAMINGS),
  hasSimilarNames: fc.boolean(),
  layout: fc.constantFrom(
    'pairs',
    'both directions',
    'series',
    'matrix',
    'half a matrix',
    'two matrices',
    'split matrix',
  ),
  separator: fc.constantFrom(',', ';', '\t', '|', ' '),
  unit: fc.constantFrom(...UNITS),
  spelling: fc.nat(),
  unitPlace: fc.constantFrom('heading', 'title', 'comment', 'cells', 'nowhere', 'remark'),
  isOneWay: fc.boolean(),
  directionPlace: fc.constantFrom('heading', 'title', 'heading', 'title', 'comment'),
  hasHeading: fc.boolean(),
  title: optional(...TITLES),
  comment: optional(...COMMENTS),
});
type Choices = typeof choices extends fc.Arbitrary<infer Value> ? Value : never;

export const drawnTables: fc.Arbitrary<DrawnTable> = choices.map((drawn) => tableOf(feasible(drawn)));

/** Replaces the choices that do not go together. */
function feasible(drawn: Choices): Choices {
  const fitted = { ...drawn };
  const spelling = drawn.unit.spellings[drawn.spelling % drawn.unit.spellings.length]!;
  if (drawn.unitPlace === 'nowhere' && drawn.unit.perMs !== 1) fitted.unitPlace = 'heading';
  if (drawn.unitPlace === 'cells' && /^ns|seconds/.test(spelling)) fitted.unitPlace = 'title';
  // Space-separated tables have one word in each cell, and at most one line above the numbers.
  const needsMoreText = [fitted.unitPlace, drawn.directionPlace].some(
    (place) => place === 'title' || place === 'remark',
  );
  if (
    drawn.separator === ' ' &&
    (needsMoreText || drawn.title || drawn.naming === NAMINGS[3] || drawn.layout === 'series')
  )
    fitted.separator = '\t';
  if (drawn.layout === 'split matrix') fitted.hasSimilarNames = false;
  return fitted;
}

function tableOf(drawn: Choices): DrawnTable {
  const { layout, separator, unitPlace, directionPlace, isOneWay } = drawn;
  const names = Array.from({ length: drawn.size }, (_, i) => drawn.naming(i + 1));
  const ends = names.flatMap((_, a) => names.slice(a + 1).map((_other, i) => `${a} ${a + 1 + i}`));
  const rttsMs = drawn.rtts.slice(0, ends.length);
  const unit = drawn.unit.spellings[drawn.spelling % drawn.unit.spellings.length]!;

  // The hosts with similar names come first, so that taking the first row that fits is wrong.
  const hosts = [
    ...(drawn.hasSimilarNames ? names.slice(0, 2).map(([, , name]) => ({ name, member: -1 })) : []),
    ...names.map(([, name], member) => ({ name, member })),
  ];
  const hasBothDirections = ['both directions', 'matrix', 'two matrices'].includes(layout);
  const cell = (from: number, to: number, factor = 1): string => {
    const [a, b] = [hosts[from]!.member, hosts[to]!.member];
    const rttMs = rttsMs[ends.indexOf(`${Math.min(a, b)} ${Math.max(a, b)}`)] ?? 777;
    const share = hasBothDirections ? (from < to ? 0.4 : 0.6) : 0.5;
    const value = Number((rttMs * (isOneWay ? share : 1) * factor * drawn.unit.perMs).toPrecision(6));
    return `${separator === ';' ? String(value).replace('.', ',') : value}${unitPlace === 'cells' ? unit : ''}`;
  };

  const described = (place: string): { quantity: string; ownUnit: string | undefined; isUsed: boolean } => ({
    quantity: directionPlace !== place ? 'latency' : isOneWay ? 'one-way delay' : 'RTT',
    ownUnit: unitPlace === place ? unit : undefined,
    isUsed: directionPlace === place || unitPlace === place,
  });
  const sentence = (place: string, prefix = ''): string | undefined => {
    const { quantity, ownUnit, isUsed } = described(place);
    return isUsed ? `${prefix}${quantity}${ownUnit ? ` in ${ownUnit}` : ''}` : undefined;
  };
  const { quantity, ownUnit, isUsed } = described('heading');
  const isIdentifier = separator === ' ' || drawn.size === 4;
  const heading = isIdentifier
    ? `${quantity}${ownUnit ? ` ${ownUnit}` : ''}`.replace(/[ -]/g, '_').toLowerCase()
    : `${quantity}${ownUnit ? ` (${ownUnit})` : ''}`;

  const rows = rowsOf(layout, { hosts: hosts.map(({ name }) => name), heading, cell });
  if (!isUsed && !drawn.hasHeading && ['pairs', 'both directions'].includes(layout)) rows.shift();
  const lines = [
    ...[drawn.comment, sentence('comment', '# '), drawn.title, sentence('title')],
    ...rows.map((cells) => (separator === '|' ? `| ${cells.join(' | ')} |` : cells.join(separator))),
    sentence('remark', 'Note: '),
  ];
  const text = `${lines.filter((line) => line !== undefined).join('\n')}\n`;
  return { members: names.map(([member]) => member), rttsMs, text, cause: causeOf(drawn) };
}

interface Contents {
  readonly hosts: readonly string[];
  readonly heading: string;
  readonly cell: (from: number, to: number, factor?: number) => string;
}

function rowsOf(layout: Choices['layout'], { hosts, heading, cell }: Contents): string[][] {
  const all = [...hosts.keys()];
  const pairs = (factor = 1, hasBoth = false): string[][] =>
    all.flatMap((a) =>
      all.filter((b) => a < b || (hasBoth && a > b)).map((b) => [hosts[a]!, hosts[b]!, cell(a, b, factor)]),
    );
  const matrix = (corner: string, some: readonly number[], factor = 1): string[][] => [
    [corner, ...some.map((i) => hosts[i]!)],
    ...some.map((a) => [
      hosts[a]!,
      ...some.map((b) => (a === b || (layout === 'half a matrix' && a > b) ? '-' : cell(a, b, factor))),
    ]),
  ];
  switch (layout) {
    case 'pairs':
    case 'both directions':
      return [['from', 'to', heading], ...pairs(1, layout === 'both directions')];
    case 'series':
      return [
        ['time', 'from', 'to', heading],
        ...[1.3, 0.9, 1].flatMap((factor, i) => pairs(factor).map((row) => [`10:0${i}`, ...row])),
      ];
    case 'two matrices':
      return [...matrix(heading, all), ...matrix('max', all, 1.2)];
    case 'split matrix':
      return [...matrix(heading, all.slice(0, 2)), ...matrix(heading, all.slice(1))];
    default:
      return matrix(heading, all);
  }
}

function causeOf({ layout, isOneWay, directionPlace, unitPlace, unit }: Choices): RegExp | undefined {
  if (layout === 'split matrix') return /a second table with other columns/;
  if (isOneWay && directionPlace === 'comment') return /may mean one-way delays/;
  return unitPlace === 'remark' && unit.perMs !== 1 ? /mentions (µs|ns|seconds), but/ : undefined;
}
