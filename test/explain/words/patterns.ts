import { sweepAnswer } from '../../../src/explain/report/sweep-report.js';
import { comparisonText } from '../../../src/explain/verdict/alternatives.js';
import { differenceText } from '../../../src/explain/verdict/difference.js';
import { rangeText } from '../../../src/explain/verdict/range.js';
import * as cause from '../../../src/explain/words/cause-words.js';
import { wordsOfFault } from '../../../src/explain/words/fault-words.js';
import * as verdict from '../../../src/explain/words/verdict-words.js';
import * as why from '../../../src/explain/words/why-words.js';
import { faults } from '../../../src/model/faults/index.js';
import { drillVerdicts, sweeps } from './outcomes.js';

const S = 1_000_000;
const COUNTS = [0, 1, 2, 31];
const SOME = [1, 2, 31];
/** Part and whole. */
const PARTS = [
  [1, 1],
  [1, 2],
  [2, 2],
  [2, 7],
  [7, 7],
  [1, 1500],
  [31, 1500],
  [31, 31],
] as const;
const MISSING = [
  [1, 1],
  [1, 2],
  [2, 2],
  [2, 3],
  [3, 3],
  [4, 7],
] as const;
const COMPONENTS = [['scheduler'], ['controller manager', 'scheduler']];

const KILL = { fault: 'crash', members: ['m1'], fromUs: 5 * S };
const DISK = { ...KILL, fault: 'slow-disk' };
const DEFRAGMENT = { ...KILL, fault: 'defragment', isOperation: true };
const STRIKES: readonly cause.Strikes[] = [
  KILL,
  { ...KILL, toUs: 15 * S },
  { ...KILL, toUs: 5.2 * S },
  { ...KILL, members: ['m1', 'm2', 'm4'], toUs: 15 * S },
  { ...KILL, times: 2 },
  { ...KILL, members: ['m1', 'm2'], times: 31 },
  { ...DISK, fromUs: 0 },
  { ...DISK, fromUs: 0, toUs: 4 * S },
  { ...DEFRAGMENT, toUs: 5.1 * S },
  { ...DEFRAGMENT, fromUs: 0, toUs: 23 * S },
];

/** What may have become of some of so many failed requests. */
function fates(failed: number): readonly verdict.Fate[] {
  return [...new Set([1, failed - 1, failed])]
    .filter((count) => count > 0)
    .flatMap((count): readonly verdict.Fate[] => [
      { kind: 'sent', count, member: 'm1' },
      { kind: 'no-member', count, waitedUs: 5 * S },
      { kind: 'forwarded', count, member: 'm1', waitedUs: 7 * S, othersUs: 4000, wereOthersThere: count === 1 },
    ]);
}

const tail = (count: number, share: number): verdict.Tail => ({
  ...{ count, share, forUs: 5 * S, leastUs: count === 1 ? 2.4 * S : 1.5 * S, mostUs: 2.4 * S },
});

/** For each pattern of a module, the arguments with which it is printed. */
type Examples<Module> = {
  readonly [Name in keyof Module as Module[Name] extends (...args: never) => string
    ? Name
    : never]: readonly (Module[Name] extends (...args: infer Args) => string ? Readonly<Args> : never)[];
};

const each = <Value>(values: readonly Value[]): readonly (readonly [Value])[] => values.map((value) => [value]);

const CAUSES: Examples<typeof cause> = {
  struck: each([KILL, STRIKES[3]!, STRIKES[6]!]),
  lasted: each(STRIKES),
  struckAndElected: [
    [KILL, 'm2', 1.4 * S],
    [KILL, 'm1', 1.4 * S],
    [{ ...KILL, members: ['m1', 'm2'] }, 'm2', 1.4 * S],
    [{ ...KILL, fault: 'move-leader' }, 'm1', 20_000],
  ],
  happenedAgain: each(SOME),
  clientsLagged: [[3 * S]],
  damageDone: each([
    ...COUNTS.map((failed) => ({ failed, delayed: 0 })),
    ...SOME.map((delayed) => ({ failed: 0, delayed })),
    { failed: 1, delayed: 31 },
  ]),
  damageDoneTogether: each([
    { failed: 1, delayed: 2 },
    { failed: 0, delayed: 31 },
  ]),
  anotherCause: [
    [STRIKES[1]!, 'before'],
    [STRIKES[7]!, 'meanwhile'],
    [{ ...DISK, members: ['m2', 'm3'] }, 'later'],
  ],
  moreCauses: each(COUNTS),
  moreFaults: each(COUNTS),
  didNoHarm: each([[], [DEFRAGMENT], [STRIKES[3]!], [STRIKES[4]!], [KILL, DISK]]),
  missingClause: [[1, 2]],
  noMajority: MISSING,
  tooFarApart: [
    [0, 0.6 * S, S],
    [2, 0.6 * S, S],
  ],
  slowDisks: [
    [['m1'], 830_000, false],
    [['m1', 'm2', 'm3'], 1.2 * S, true],
  ],
  slowMessages: [[1.6 * S, 5000]],
  busyProcessor: [['m1']],
  leaderChanged: each(COUNTS),
  emptyDatabase: [[]],
  wentWithMachine: COMPONENTS.flatMap((names) => [
    [undefined, names] as const,
    [{ ...KILL, fault: 'power-off' }, names] as const,
  ]),
  leasesLost: each(COMPONENTS),
  tookOver: [
    [1, true],
    [2, true],
    [2, false],
  ],
};

const VERDICTS: Examples<typeof verdict> = {
  writesLost: each(SOME),
  hadBeenStored: [[1], [2]],
  clientCrashed: [[12 * S]],
  lastWords: [['no leader']],
  writesRefused: [[12 * S]],
  databasesFull: each(
    SOME.map((refused) => ({ quotaBytes: 2 ** (29 + (refused % 3)), atUs: 20 * S, refused, hasReads: refused > 1 })),
  ),
  noneSucceeds: [['write']],
  noneSucceedsAfter: [['read', 5 * S]],
  noneSucceededFor: [['request', 1.4 * S]],
  gotNoAnswer: SOME.map((count) => [count, 'write', 7 * S]),
  failed: [[0, 7], ...PARTS, ...SOME.flatMap((count) => fates(count).map((fate) => [count, 1500, fate] as const))],
  fateOfFailed: SOME.flatMap((count) => fates(count).map((fate) => [count, fate] as const)),
  fateOfThese: [1, 31].flatMap((count) => fates(count).map((fate) => [count, 'write', fate] as const)),
  othersSucceeded: each(COUNTS),
  stillWait: COUNTS.map((count) => [count, 580 * S]),
  someTook: [tail(1, 1), tail(2, 0.5), tail(31, 0.002), tail(31, 0.12), tail(31, 0.33), tail(31, 0.5)].map((of) => [
    of,
    'write',
  ]),
  allTook: [['write', { tookUs: 0.6 * S, usualUs: 27_000 }]],
  usuallyTakes: [['read', 27_000]],
  allSucceeded: [...SOME.map((count) => [count, 27_000] as const), [7, undefined]],
  newLeaderAfter: [[1.4 * S]],
  nowLeads: [['m2']],
  keepsLeading: [1, 2, 3].map((members) => ['m1', members, 100_000]),
  takes: [['request', 45_000]],
  ways: [
    [32_000, 53_000],
    [32_000, undefined],
    [undefined, 53_000],
  ],
  meanOfUnlike: [[1600, 986_000]],
  staleReadsTake: [[400]],
  perSecond: [
    ['write', 1],
    ['write', 12_000],
  ],
  underWay: [[40, 23_000]],
  alwaysBusy: [['m1'], [undefined]],
  upAfter: [true, false].flatMap((isReplay) => [true, false].map((isDone) => [66 * S, { isReplay, isDone }] as const)),
  sendsRequests: each(SOME),
  writeTakes: [
    [32_000, 53_000],
    [undefined, 53_000],
    [undefined, undefined],
  ],
  noComponents: COMPONENTS.map((names) => [names, 19 * S]),
  leftUndone: each(COMPONENTS),
  nodesNotReady: each(SOME),
  nodesReadyAgain: [
    [1, 9 * S, true],
    [2, 9 * S, true],
    [1, 9 * S, false],
    [31, 9 * S, false],
  ],
  rolledOut: [[40 * S], [undefined]],
  deploymentsGetIt: each(SOME),
  callsFailed: each(COUNTS),
  callsSlow: [[0, 7], ...PARTS],
  podWaited: [[12 * S]],
  kubernetesLoad: [
    [1, undefined],
    [737, 302e6],
  ],
  hardlyAnyPods: [[]],
};

const STRUCK = { fault: 'pause', member: 'm1' };

const WHYS: Examples<typeof why> = {
  title: [
    ['write', 'm2', 'answered', 53_000],
    ['read', 'm2', 'failed', 4000],
    ['stale read', undefined, 'failed', 5 * S],
    ['write', 'm2', 'waiting', 580 * S],
  ],
  isNormal: [
    ['write', true],
    ['read', false],
  ],
  stageTook: [
    ['passing it on to m1', S, 0],
    ["waiting for m1's processor", S, 5000],
  ],
  waitedBecause: [[STRUCK]],
  foundNoMember: [[]],
  neverReached: [
    ['m1', undefined],
    ['m1', STRUCK],
  ],
  oldConnection: [[{ fault: 'power-off', member: 'm1' }]],
  neverBegun: [['m1']],
  passedOn: [
    ['m2', 'm1', true],
    ['m2', 'm1', false],
  ],
  wasCutOff: [
    ['m1', true],
    ['m1', false],
  ],
  stoppedBefore: [[STRUCK]],
  waitedForMajority: [
    ['m1', 1, 2],
    ['m1', 4, 7],
  ],
  answerLost: [['m1']],
  waitedForDisk: [['m1', 593_000]],
  hadNoLeader: [['m2', 1.4 * S]],
  messageLost: SOME.map((times) => ['m1', 'answer', times]),
  messageLate: [['m1', 'm2', 1.6 * S]],
  endedWith: [['etcdserver: too many requests']],
  stillWaiting: [[]],
};

const MODULES = [
  ['What the clients got', verdict, VERDICTS],
  ['Why they got it', cause, CAUSES],
  ['Why a single request took so long', why, WHYS],
] as const;

type Patterns = Readonly<Record<string, (...args: unknown[]) => string>>;

/** Patterns that have no example. */
export const UNPRINTED: readonly string[] = MODULES.flatMap(([, module, examples]) =>
  Object.entries(module).flatMap(([name, value]) => (typeof value === 'function' && !(name in examples) ? [name] : [])),
);

function paragraph(name: string, lines: readonly string[]): string {
  return [name, ...lines.map((line) => `  ${line === '' ? '(nothing)' : line}`)].join('\n');
}

/** Each fault in each of its forms. */
function faultParagraphs(): readonly string[] {
  return [...faults, { name: 'own-fault', isMomentary: false }].map(({ name, isMomentary = false }) => {
    const { strikes, ends } = wordsOfFault(name);
    const one = { fault: name, members: ['m1'], fromUs: 5 * S, toUs: 15 * S, isOperation: isMomentary };
    return paragraph(name, [
      `${strikes('m1')} / ${ends('m1')}`,
      cause.didNoHarm([one]),
      cause.lasted(one),
      cause.lasted({ ...one, members: ['m1', 'm2'] }),
      cause.lasted({ ...one, times: 3 }),
    ]);
  });
}

function comparisonParagraphs(): readonly string[] {
  const errors = { metric: 'errors', unit: 'count' } as const;
  const figures = [
    { metric: 'total', unit: 'time' },
    { metric: 'put_latency_mean', unit: 'time' },
    { metric: 'throughput', unit: 'rate' },
    { metric: 'api_calls_failed', unit: 'count' },
  ] as const;
  const alternative = { before: 'With ', phrase: 'pick leader', edits: [] };
  const instead = (value: number, figure: Parameters<typeof comparisonText>[1], isChance = false): string =>
    `With pick leader${comparisonText({ alternative, value, change: 1, isChance }, figure)}`;
  return [
    paragraph('a change', [
      ...[-31, -1, 1, 2].map((difference) => differenceText(difference, errors, 'The change')),
      ...figures.map((figure) => differenceText(31, figure, '30 ms more one-way delay')),
    ]),
    paragraph('an alternative', [
      ...COUNTS.map((value) => instead(value, errors)),
      ...figures.flatMap((figure) => [instead(31, figure), instead(31, figure, true)]),
    ]),
    paragraph(
      'more runs',
      [[undefined], [undefined, undefined], [3, undefined], [3, 3], [1, 2, 31]].map((values) =>
        rangeText(values, errors),
      ),
    ),
  ];
}

export function patternsText(): string {
  const parts = [
    ...MODULES.flatMap(([title, module, examples]) => [
      `# ${title}`,
      ...Object.entries<readonly (readonly unknown[])[]>(examples).map(([name, calls]) =>
        paragraph(
          name,
          calls.map((args) => (module as unknown as Patterns)[name]!(...args)),
        ),
      ),
    ]),
    '# Faults',
    ...faultParagraphs(),
    '# Comparisons on the page',
    ...comparisonParagraphs(),
    '# Sweeps',
    ...Object.entries(sweeps()).map(([name, sweep]) => {
      const { answer, reason } = sweepAnswer(sweep);
      return paragraph(name, [answer, reason]);
    }),
    '# Drills',
    ...Object.entries(drillVerdicts()).map(([name, { answer, reason }]) => paragraph(name, [answer, reason])),
  ];
  return `${parts.join('\n\n')}\n`;
}
