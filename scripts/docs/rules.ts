// The tables of docs/studies/rules.md: what the sweeps of results/rules/ say about published rules.

import { type FiguresAt, type PublishedRule, RULES, type RuleSource } from './published-rules.ts';
import { markdownTable } from './results.ts';
import { inMs, nearestTo, outcomesOf, type RuleOutcome } from './rule-outcomes.ts';
import { type RuleScenario, SHOWN, type ShownMetric, seconds } from './rule-sweeps.ts';
import { type Assessment, CRITERIA, missed, type RuleVerdict, togetherOf, verdictOn } from './rule-verdict.ts';

type JudgedOutcome = RuleOutcome & Assessment;

interface CaseVerdict {
  readonly verdict: RuleVerdict;
  readonly fineUpTo: number | undefined;
}

/** One of a rule's conditions. Its outcomes are sorted by their quantity. */
interface RuleCase extends CaseVerdict {
  readonly name: string;
  readonly outcomes: readonly JudgedOutcome[];
  readonly shows: ShownMetric;
}

interface JudgedRule extends PublishedRule {
  readonly cases: readonly RuleCase[];
  readonly verdict: RuleVerdict;
}

/** Measured quantities are never exactly at a rule's limit: 12 ms counts as 10 ms. */
const AT_LIMIT = 1.3;

const withUnit = (value: number, unit: string): string => {
  const rounded = Number(value.toPrecision(2));
  return `${rounded} ${unit}`;
};

const limitsOf = ({ most, least, between }: PublishedRule): readonly [low: number, high: number] =>
  between ?? [least ?? 0, most ?? Number.POSITIVE_INFINITY];

/** Whether `check perf` says PASS on the disk of this outcome. */
function passes(scenario: RuleScenario, { axes }: RuleOutcome): boolean {
  const disk = JSON.stringify(axes['cluster.disk']);
  const run = outcomesOf(scenario).find((each) => JSON.stringify(each.axes['cluster.disk']) === disk)!;
  return run.figures.check_passed === 1;
}

/** The outcomes that a rule is about, with its quantity, and whether the rule allows them. */
function outcomesFor(rule: PublishedRule): Omit<JudgedOutcome, 'isFine'>[] {
  const [low, high] = limitsOf(rule);
  const slack = rule.quantity.isMeasured ? AT_LIMIT : 1;
  return outcomesOf(rule.scenario)
    .filter(rule.where ?? (() => true))
    .map((outcome) => {
      const quantity = rule.quantity.of(outcome);
      const isWithin = quantity * slack >= low && quantity <= high * slack;
      return { ...outcome, quantity, isAllowed: rule.passes ? passes(rule.passes, outcome) : isWithin };
    });
}

/** A rule with the outcomes and the verdict for each of its conditions, and the verdict on all of them. */
export function judged(rule: PublishedRule): JudgedRule {
  const all = outcomesFor(rule);
  const cases = Object.entries(rule.conditions ?? { '': () => true }).map(([name, isMeant]) => {
    const judgedBy = Array.isArray(rule.judgedBy) ? rule.judgedBy : rule.judgedBy[name]!;
    const shows = typeof rule.shows === 'string' ? rule.shows : rule.shows[name]!;
    const outcomes = all
      .filter(isMeant)
      .map((outcome) => ({ ...outcome, isFine: missed(outcome, judgedBy).length === 0 }))
      .sort((a, b) => a.quantity - b.quantity);
    return { name, outcomes, shows, ...verdictFor(rule, outcomes) };
  });
  return { ...rule, cases, verdict: togetherOf(cases) };
}

/** A range is judged twice: at its upper limit and at its lower limit. */
function verdictFor({ between, least }: PublishedRule, outcomes: readonly Assessment[]): CaseVerdict {
  if (between === undefined) return verdictOn(outcomes, { isAtLeast: least !== undefined });
  const [low, high] = between;
  const up = verdictOn(outcomes.filter(({ quantity }) => quantity >= low));
  const down = verdictOn(
    outcomes.filter(({ quantity }) => quantity <= high),
    { isAtLeast: true },
  );
  return { verdict: togetherOf([up, down]), fineUpTo: up.fineUpTo };
}

/** Looks up metrics for a rule's sentences. */
export const figuresOf =
  ({ cases }: JudgedRule): FiguresAt =>
  (quantity, condition = cases[0]!.name) =>
    nearestTo(cases.find(({ name }) => name === condition)!.outcomes, quantity).figures;

const VERDICTS = { holds: '**holds**', 'too careful': '**too careful**', 'too loose': '**too loose**' };

function verdictText({ cases, verdict }: JudgedRule): string {
  if (verdict !== 'depends') return VERDICTS[verdict];
  return `**depends**: ${cases.map((each) => `${each.name}: ${each.verdict}`).join('; ')}`;
}

const link = ([name, url]: RuleSource): string => `[${name}](${url})`;

/** All rules with their verdicts, and why. */
export function ruleVerdictsTable(): string {
  return markdownTable(
    ['rule', 'from', 'verdict', 'why', 'checked with'],
    RULES.map(judged).map((rule) => [
      rule.says,
      link(rule.source),
      verdictText(rule),
      rule.because.map(([sentence]) => sentence).join(' '),
      rule.checkedWith.map((suite) => `\`${suite}\``).join(', '),
    ]),
  );
}

/** The outcomes just below, at and just above the limit of a rule. */
function aroundLimit(rule: PublishedRule, outcomes: readonly JudgedOutcome[]): (JudgedOutcome | undefined)[] {
  const isAtLeast = rule.least !== undefined;
  const allowed = outcomes.filter((each) => each.isAllowed);
  // The last outcome that the rule allows: the largest if it says "at most".
  const at = rule.between ? nearestTo(allowed, 1) : isAtLeast ? allowed[0] : allowed.at(-1);
  if (at === undefined) return [undefined, undefined, outcomes[0]];
  const [low, high] = rule.between ? [allowed[0]!, allowed.at(-1)!] : [at, at];
  return [outcomes[outcomes.indexOf(low) - 1], at, outcomes[outcomes.indexOf(high) + 1]];
}

/** For each rule, what happens below, at and above its limit. Problems are in bold. */
export function ruleOutcomesTable(): string {
  // `distancesTable` has the outcomes of the rules about the RTT.
  const rows = RULES.filter(({ scenario }) => scenario !== 'round-trip-time')
    .map(judged)
    .flatMap((rule) =>
      rule.cases.map(({ name, outcomes, shows }, i) => {
        const [figure, print] = SHOWN[shows];
        const cells = aroundLimit(rule, outcomes).map((outcome) => {
          if (outcome === undefined) return '';
          const text = print(outcome.figures[shows]);
          return `${withUnit(outcome.quantity, rule.quantity.unit)}: ${outcome.isFine ? text : `**${text}**`}`;
        });
        const trouble = troubleIn(rule, outcomes);
        return [i === 0 ? rule.says : '', [name, figure].filter((text) => text !== '').join(': '), ...cells, trouble];
      }),
    );
  return markdownTable(['rule', 'metric', 'below the limit', 'at the limit', 'above the limit', 'users notice'], rows);
}

/** The first value that causes problems, starting from the conservative end. */
function troubleIn({ quantity, least }: PublishedRule, outcomes: readonly Assessment[]): string {
  const bad = outcomes.filter((each) => !each.isFine);
  if (bad.length === 0) return `none from ${range(outcomes, quantity.unit)}`;
  if (bad.length === outcomes.length) return 'always';
  const first = least === undefined ? bad[0]! : bad.at(-1)!;
  return `${least === undefined ? 'from' : 'at'} ${withUnit(first.quantity, quantity.unit)}`;
}

const range = (outcomes: readonly Assessment[], unit: string): string =>
  `${withUnit(outcomes[0]!.quantity, unit)} to ${withUnit(outcomes.at(-1)!.quantity, unit)}`;

/** The effect of the RTT between members, together with the vendors' limits. */
export function distancesTable(): string {
  const limits = RULES.filter(({ scenario }) => scenario === 'round-trip-time');
  const { outcomes, fineUpTo } = judged(limits[0]!).cases[0]!;
  const { quantity } = outcomes.find((each) => each.quantity > fineUpTo! && !each.isFine)!;
  const inShort = `**In short:** up to an RTT of ${fineUpTo} ms, there are no problems. At ${quantity} ms and above, ${CRITERIA.api_latency_p99.trouble}.`;
  const table = markdownTable(
    ['RTT', 'API call, median', 'API call, p99', 'pod start-up, median', 'spurious elections', 'limit set by'],
    outcomesOf('round-trip-time').map((outcome) => {
      const roundTripMs = 2 * inMs(outcome.axes['network.members.egress.delay']);
      const { figures } = outcome;
      return [
        `${roundTripMs} ms`,
        seconds(figures.api_latency_median),
        seconds(figures.api_latency_p99),
        `${figures.pod_start_median.toFixed(1)} s`,
        figures.leader_changes === 0 ? 'none' : figures.leader_changes,
        limits
          .filter(({ most }) => most === roundTripMs)
          .map(({ source }) => link(source))
          .join(', '),
      ];
    }),
  );
  return `${inShort}\n\n${table}`;
}
