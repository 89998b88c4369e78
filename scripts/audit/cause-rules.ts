/*
 * The rules for the second paragraph of a verdict, which says what each fault did. They repeat the run with subsets of its faults.
 *
 * A subset's *share* of a damage is 0 if its run has as much of it as the run without faults, and 1 if it has as much as the whole run.
 */

import { mean, range } from 'd3-array';
import type { Runs } from './build.ts';
import {
  amountIn,
  type Clause,
  clausesIn,
  damagesIn,
  FAILED,
  figureOf,
  isAmount,
  LOST_LEASES,
  type NamedDamage,
  OUTAGE,
  UNANSWERED,
} from './clauses.ts';
import { type Evidence, eventsOf, meanWait, type Span, sentIn, WHOLE_RUN, widened, writeGapsOf } from './evidence.ts';
import { actingSpanOf, type FaultNames } from './fault-names.ts';
import {
  best,
  COUNT,
  countIn,
  DURATION,
  type Grade,
  holds,
  isCount,
  isDuration,
  rounded,
  secondsIn,
  TRUE,
  worst,
} from './grades.ts';
import type { Context } from './observed-rules.ts';
import type { Rule } from './rules.ts';

/** A verdict tries at most this many seeds, from the run's own on. */
const SEEDS = range(10);
const UNKNOWN_FAULT: Grade = { result: 'false', note: 'no fault fits that name and time' };

export function causeRules(runs: Runs, names: FaultNames, context: Context): readonly Rule[] {
  const causes = new CauseAuditor(runs, names, context);
  /** Makes a check whose first group is a list of faults. */
  const ofFaults =
    (check: (faults: readonly number[], ...groups: string[]) => Grade | undefined): Rule[1] =>
    (list, ...groups) => {
      const faults = names.faultsIn(list);
      return faults === undefined ? UNKNOWN_FAULT : check(faults, ...groups);
    };
  const LEVELS = `from (${DURATION}) to (${DURATION})`;
  const run = runs.with(runs.allFaults);
  const wasStruck = (fault: number, kind: string): boolean => eventsOf(run, kind).some(({ index }) => index === fault);
  return [
    ['No fault caused (.*): even without faults, (.*)', (what, clauses) => causes.background(what, clauses)],
    ['No significant cause of (.*) was found(?::.*)?', (what) => causes.withoutCause(what)],
    [
      `Chance matters too: (?:it happens|the faults cause (.*)) with (${COUNT}) of (${COUNT}) seeds`,
      (what, count, seeds) => causes.seedCount(what, count, countIn(seeds)),
    ],
    [
      '(.*) would each have caused (.*) alone',
      ofFaults((faults, what) =>
        causes.blame(
          faults.map((fault) => [fault]),
          what,
        ),
      ),
    ],
    [
      `(.*?) caused (.*?)(?:,? (but only together)| together)?(?:(?:: | \\()(?:any ${COUNT} of them are enough|.* for example)[^;]*)?(?:; (each alone causes under half the damage)|; (.*) (?:causes|each cause) it alone as well)?`,
      ofFaults((faults, what, only, underHalf, alone) => {
        const others = alone === '' ? [] : names.faultsIn(alone);
        if (others === undefined) return UNKNOWN_FAULT;
        const blame = causes.blame([faults, ...others.map((fault) => [fault])], what);
        return blame && worst(blame, only || underHalf ? causes.noneAlone(faults) : TRUE);
      }),
    ],
    [
      'Without (.*), the fault aimed at .* at ([\\d.]+) s (?:hits (m\\d+|no member)(?: instead of (m\\d+|none))?|finds no target)',
      ofFaults((faults, at, member, original) => {
        const hit = (each: Evidence): string =>
          eventsOf(each, 'fault-struck', widened([Number(at), Number(at)]))[0]?.member ?? '';
        const named = (text: string): string => (text.startsWith('no') ? '' : text);
        return holds(
          hit(run) === named(original) && hit(causes.without(faults)) === named(member),
          'it hits another member',
        );
      }),
    ],
    [
      'Without (?:it|either one|any one of them), (.*?)(, at worst)?',
      (clauses, isWorst) =>
        causes.evidence(
          causes.blamed.map((fault) => [fault]),
          clauses,
          isWorst !== '',
        ),
    ],
    ['Without faults, (.*)', (clauses) => causes.evidence([runs.allFaults], clauses)],
    [
      'Without (.*?[^,]), ((?:no|the mean|writes|there|pods|a controller|\\d|one|two|three|four|five|six|seven|eight|nine|ten|eleven|twelve|twenty).*)',
      ofFaults((faults, clauses) => causes.evidence([faults], clauses)),
    ],
    [
      '(.*) helps(?: by ending the [a-z ]+)?: without it, (.*)',
      ofFaults((faults, clauses) => causes.helps(faults, clauses)),
    ],
    ['But (with it.*)', (parts) => causes.sideEffects(causes.blamed, parts)],
    [
      '(.*?) is (not the cause, but is )?not harmless: (.*)',
      ofFaults((faults, isAcquitted, parts) => {
        const effects = causes.sideEffects(faults, parts);
        return effects && worst(effects, isAcquitted ? causes.isNotNeeded(faults) : TRUE);
      }),
    ],
    [
      '(.*) (?:is|are) harmless',
      ofFaults((faults) =>
        worst(holds(!run.metrics['operations_unfinished'], 'an operation is unfinished'), causes.harmless(faults)),
      ),
    ],
    ['(.*) shows? no harm(?: in the experiments)?, but .*', ofFaults((faults) => causes.harmless(faults))],
    ['(.*) made no significant difference', ofFaults((faults) => causes.insignificant(faults))],
    [
      '(.*) (?:did not take effect|had no effect, because etcd refused (?:it|them))',
      ofFaults((faults) =>
        holds(
          faults.every((fault) => wasStruck(fault, 'operation-refused')),
          'nothing was refused',
        ),
      ),
    ],
    [
      '(.*) (?:was|were) never injected',
      ofFaults((faults) =>
        holds(
          faults.every((fault) =>
            Object.keys(run.metrics).some((name) => name.startsWith(`not_injected: faults[${fault}]`)),
          ),
          'it was injected',
        ),
      ),
    ],
    [
      `The change is permanent: mean latency (rises|falls) ${LEVELS}`,
      (way, before, after) => causes.levels({ way, before, after, isPermanent: true }),
    ],
    [
      `Until the end of the run, mean latency (rises|falls) ${LEVELS}; the balancer's next poll may change that`,
      (way, before, after) => causes.levels({ way, before, after, isPermanent: false }),
    ],
    [
      `By the end of the run, (.*?) ha(?:s|ve) (permanently )?(raised|lowered|taken) the mean latency ${LEVELS}(?:; the balancer's next poll may change that)?`,
      (who, isPermanent, way, before, after) =>
        /^the (?:faults|plan)$/.test(who) || names.faultsIn(who)
          ? causes.levels({ way, before, after, isPermanent: isPermanent !== '' })
          : UNKNOWN_FAULT,
    ],
  ];
}

class CauseAuditor {
  /** The faults and the damages of the last claim, to which `it` and `that time` refer. */
  blamed: readonly number[] = [];
  private damages: readonly NamedDamage[] = [];
  private readonly runs: Runs;
  private readonly run: Evidence;
  private readonly names: FaultNames;
  private readonly context: Context;

  constructor(runs: Runs, names: FaultNames, context: Context) {
    this.runs = runs;
    this.run = runs.with(runs.allFaults);
    this.names = names;
    this.context = context;
  }

  without(faults: readonly number[], seed = 0): Evidence {
    return this.runs.with(
      this.runs.allFaults.filter((fault) => !faults.includes(fault)),
      seed,
    );
  }

  /** Each subset has to be enough for the damages, or needed for them. */
  blame(subsets: readonly (readonly number[])[], what: string): Grade | undefined {
    if (!this.readDamages(what)) return undefined;
    this.blamed = subsets.flat();
    if (this.blamed.some((fault) => actingSpanOf(this.run, fault) === undefined))
      return holds(false, 'it was never injected');
    const grades = this.damages.flatMap((damage) =>
      subsets.flatMap((subset): readonly Grade[] => {
        const share = Math.max(
          this.share(this.runs.with(subset), damage),
          1 - this.share(this.without(subset), damage),
        );
        const note = `its share of the damage "${damage.quantity.name}" is ${Math.round(100 * share)} %`;
        return [
          { result: share >= 0.5 ? 'true' : share >= 0.25 ? 'imprecise' : 'false', note },
          this.isInTime(subset, damage),
        ];
      }),
    );
    return worst(...grades);
  }

  /** No fault can have caused a damage that ended before it, or an outage that was already under way. */
  private isInTime(faults: readonly number[], damage: NamedDamage): Grade {
    const due = Math.max(...faults.map((fault) => this.names.dueTime(fault)));
    if (damage.quantity === OUTAGE)
      return holds(
        this.timesOf(damage).every(([from]) => due <= from + 2.1),
        'the outage began before its cause',
      );
    if (damage.quantity !== FAILED) return TRUE;
    const failures = this.run.requests.filter(({ isOk }) => !isOk);
    return holds(
      this.timesOf(damage).every((span) => sentIn(failures, widened(span)).some(({ ended }) => ended >= due)),
      'the failures ended before their cause',
    );
  }

  noneAlone(faults: readonly number[]): Grade {
    const shares = this.damages.flatMap((damage) => faults.map((fault) => this.share(this.runs.with([fault]), damage)));
    return holds(Math.max(...shares) < 0.5, `one alone has a share of ${Math.round(100 * Math.max(...shares))} %`);
  }

  background(what: string, clauses: string): Grade | undefined {
    if (!this.readDamages(what)) return undefined;
    const quoted = this.evidence([this.runs.allFaults], clauses);
    const isThere = (damage: NamedDamage): boolean =>
      this.amount(this.runs.with([]), damage) >= 0.6 * this.amount(this.run, damage);
    return quoted && worst(quoted, holds(this.damages.every(isThere), 'most of it disappears without faults'));
  }

  /** That is false if the faults bring about the damage with every seed, and nothing else ever does. */
  withoutCause(what: string): Grade | undefined {
    if (!this.readDamages(what)) return undefined;
    const isCertain = (damage: NamedDamage): boolean =>
      SEEDS.slice(0, 5).every(
        (seed) =>
          this.amount(this.runs.with([], seed), damage) === 0 && this.amount(this.without([], seed), damage) > 0,
      );
    return holds(!this.damages.every(isCertain), 'the faults cause it with all five seeds');
  }

  /** The verdict compares a window around the damage, which it does not print. So the count lies between those of a narrow and a wide one. */
  seedCount(what: string, count: string, seeds: number): Grade | undefined {
    const damages = what === '' ? this.damages : damagesIn(what, this.context.slowLimit);
    if (damages === undefined) return undefined;
    return best(
      ...damages.flatMap((damage) =>
        this.timesOf(damage).map((span) => {
          const countWith = (has: (run: Evidence, control: Evidence) => boolean): number =>
            range(seeds).filter((seed) => has(this.without([], seed), this.runs.with([], seed))).length;
          const { quantity } = damage;
          const certain = countWith(
            (run, control) => quantity.in(run, span)[0] > 2 * quantity.in(control, WHOLE_RUN)[1],
          );
          return isCount(count, [
            certain,
            Math.min(
              seeds - 1,
              countWith((run) => quantity.in(run, WHOLE_RUN)[1] > 0),
            ),
          ]);
        }),
      ),
    );
  }

  /** Checks what remains without each of the `removed` subsets. @param isWorst the figures are the highest of those runs */
  evidence(removed: readonly (readonly number[])[], text: string, isWorst = false): Grade | undefined {
    const isPartial = text.includes(' in that time');
    const grades = clausesIn(text.replace(' in that time', ''))?.map(({ quantity, printed }) => {
      const damage = this.damages.find((each) => each.quantity.name === quantity.name);
      const spans = isPartial && damage !== undefined ? this.timesOf(damage) : [WHOLE_RUN];
      const amounts = removed.map((faults) => amountIn(quantity, this.without(faults), spans));
      // A damage without a printed time is only known to lie within the run.
      const isUndated = isPartial && damage?.spans.length === 0;
      const bounds = amounts.map(([low, high]) => [isUndated ? 0 : low, high] as const);
      if (!isWorst) return worst(...bounds.map((each) => isAmount(quantity, printed, each)));
      return isAmount(quantity, printed, [
        Math.max(...bounds.map(([low]) => low)),
        Math.max(...bounds.map(([, high]) => high)),
      ]);
    });
    return grades && worst(...grades);
  }

  helps(faults: readonly number[], text: string): Grade | undefined {
    this.blamed = faults;
    return this.difference(text, (seed) => [this.without(faults, seed), this.without([], seed)]);
  }

  /** Checks `with it alone, 14 requests fail; with it added to the other faults, …`. */
  sideEffects(faults: readonly number[], text: string): Grade | undefined {
    const grades = text.split('; ').map((part) => {
      const [, how, clauses] = /^with it( alone| added to the other faults)?, (.*)$/.exec(part) ?? [];
      if (clauses === undefined) return undefined;
      if (how === ' alone')
        return this.difference(clauses, (seed) => [this.runs.with(faults, seed), this.runs.with([], seed)]);
      return this.difference(clauses, (seed) => [this.without([], seed), this.without(faults, seed)]);
    });
    return grades.includes(undefined) ? undefined : worst(...(grades as Grade[]));
  }

  private difference(text: string, pairOf: (seed: number) => readonly [Evidence, Evidence]): Grade | undefined {
    const [, body, remark = ''] =
      /^(.*?)(?: \((with other seeds|in this run, but not reliably with other seeds)\))?$/.exec(text)!;
    const clauses = clausesIn(body!);
    if (clauses === undefined) return undefined;
    const gradeWith = (seed: number): Grade => worst(...clauses.map((clause) => isDifference(clause, ...pairOf(seed))));
    if (remark !== 'with other seeds') return gradeWith(0);
    return holds(
      SEEDS.slice(1).some((seed) => gradeWith(seed).result === 'true'),
      'no other seed has these figures',
    );
  }

  isNotNeeded(faults: readonly number[]): Grade {
    const [outage] = amountIn(OUTAGE, this.run);
    return holds(amountIn(OUTAGE, this.without(faults))[1] >= outage / 4, 'without it, there is no outage');
  }

  harmless(faults: readonly number[]): Grade {
    return worst(...faults.map((fault) => this.harmOf(fault, 0)));
  }

  /** "Significant" is about other seeds too, so only harm with all of five seeds refutes it. */
  insignificant(faults: readonly number[]): Grade {
    const harmful = faults.find((fault) =>
      SEEDS.slice(0, 5).every((seed) => this.harmOf(fault, seed).result === 'false'),
    );
    return harmful === undefined ? TRUE : this.harmOf(harmful, 0);
  }

  /** Whether users fare noticeably worse with a fault than with the other faults alone. */
  private harmOf(fault: number, seed: number): Grade {
    const [run, control] = [this.without([], seed), this.without([fault], seed)];
    const grades = [FAILED, UNANSWERED, LOST_LEASES].map((quantity) => {
      const [own, other] = [run, control].map((each) => amountIn(quantity, each)[0]) as [number, number];
      return holds(own - other <= Math.max(2, 0.1 * other), `${quantity.name}: ${own} instead of ${other}`);
    });
    const [outage, otherOutage] = [amountIn(OUTAGE, run)[0], amountIn(OUTAGE, control)[1]];
    grades.push(
      holds(outage - otherOutage <= Math.max(0.3, 0.1 * otherOutage), `writes stall for ${rounded(outage)} s`),
    );

    const span = actingSpanOf(run, fault) ?? WHOLE_RUN;
    const [own, other] = [meanWait(run, span), meanWait(control, span)];
    const note = `while it acts, the mean latency is ${rounded(1000 * own)} ms instead of ${rounded(1000 * other)} ms`;
    if (own - other > 0.002 && own > 1.3 * other)
      grades.push({ result: own > 1.5 * other ? 'false' : 'imprecise', note });
    return worst(...grades);
  }

  /** Checks a change in latency at the end of the run. A permanent one is still there if the run goes on. */
  levels({
    way,
    before,
    after,
    isPermanent,
  }: {
    way: string;
    before: string;
    after: string;
    isPermanent: boolean;
  }): Grade {
    const level = (run: Evidence): readonly [number, number] => {
      const means = [4, 6, 8, 10, 12, 15].map((seconds) => meanWait(run, [run.end - seconds, run.end]));
      return [Math.min(...means), Math.max(...means)];
    };
    const later = isPermanent ? this.runs.longer(150) : undefined;
    const laterMean = later && meanWait(later, [later.end - 60, later.end]);
    const isNearerToNew =
      laterMean === undefined || Math.abs(laterMean - secondsIn(after)) < Math.abs(laterMean - secondsIn(before));
    return worst(
      holds(
        way === 'taken' || /rises|raised/.test(way) === secondsIn(after) > secondsIn(before),
        'it goes the other way',
      ),
      isDuration(before, level(this.runs.with([]))),
      isDuration(after, level(this.run)),
      holds(isNearerToNew, `in a longer run, it goes back to ${rounded(laterMean ?? 0)} s`),
    );
  }

  private readDamages(what: string): boolean {
    this.damages = damagesIn(what, this.context.slowLimit) ?? [];
    return this.damages.length > 0;
  }

  /** The printed times of a damage. Without any, an outage is the longest gap between writes, and other damage may lie anywhere. */
  private timesOf({ quantity, spans }: NamedDamage): readonly Span[] {
    if (spans.length > 0) return spans;
    if (quantity !== OUTAGE) return [WHOLE_RUN];
    const gaps = writeGapsOf(this.run).toSorted((a, b) => b.to - b.heldFrom - (a.to - a.heldFrom));
    return gaps.slice(0, 1).map(({ heldFrom, to }) => [heldFrom, to]);
  }

  /** One number for a damage in any run. Another run may have it a little earlier or later. */
  private amount(run: Evidence, damage: NamedDamage): number {
    const spans = this.timesOf(damage).map((span) => widened(span, damage.spans.length > 0 ? 0.5 : 2));
    if (damage.quantity === OUTAGE) return heldSeconds(run, spans);
    // A request that fails in another run fares no better than a slow one.
    const worse = damage.quantity.name === 'slow' ? amountIn(FAILED, run, spans)[0] : 0;
    return mean(amountIn(damage.quantity, run, spans))! + worse;
  }

  private share(run: Evidence, damage: NamedDamage): number {
    const none = this.amount(this.runs.with([]), damage);
    const whole = this.amount(this.run, damage) - none;
    return whole > 0 ? (this.amount(run, damage) - none) / whole : 0;
  }
}

/** For how long, within some spans, writes were held up without any success. */
function heldSeconds(run: Evidence, spans: readonly Span[]): number {
  let seconds = 0;
  for (const gap of writeGapsOf(run)) {
    const length = (span: Span): number => Math.min(gap.to, span[1]) - Math.max(gap.heldFrom, span[0]);
    for (const span of spans) if (gap.to - gap.heldFrom >= 0.2) seconds += Math.max(0, length(span));
  }
  return seconds;
}

/** Checks `14 requests fail instead of three`. The first run has to be the worse one, and the second has none unless a figure follows. */
export function isDifference({ quantity, printed, insteadOf }: Clause, worse: Evidence, better: Evidence): Grade {
  const other = insteadOf || (quantity.isCount ? '0' : '0 s');
  return worst(
    holds(figureOf(quantity, printed) >= figureOf(quantity, other), 'the figures show the opposite'),
    isAmount(quantity, printed, amountIn(quantity, worse)),
    isAmount(quantity, other, amountIn(quantity, better)),
  );
}
