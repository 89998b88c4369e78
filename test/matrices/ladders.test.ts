// @module-tag long
/*
 * A worse cluster never passes in silence. Each workload climbs the ladders of ladders.ts, whose rungs are ever worse conditions.
 *
 * An *inversion* is a bound that one rung fails by a factor of two, and a worse rung passes. It is a violation unless the pass
 * says what it leaves out, or an exemption applies.
 *
 * This test cannot see a bound that no rung fails, a peak between two rungs, or a wrong value whose pass has a note.
 */

import { describe, expect, test } from 'vitest';
import type { Assertion } from '../../src/analysis/judging/assertions.ts';
import { failedRuns } from '../../src/analysis/judging/judgement.ts';
import { meaningOf } from '../../src/analysis/judging/metric-meaning.ts';
import { outcomeLines } from '../../src/cli/assertions/assertion-text.ts';
import { checkAssertions } from '../../src/cli/assertions/assertions.ts';
import { parseScenario, runScenario } from '../../src/index.ts';
import { workloads } from '../../src/model/workload/index.ts';
import { isOfFamily } from '../../src/run/measuring/metric-key.ts';
import { declarationOf } from '../../src/run/measuring/metrics.ts';
import type { RunResult } from '../../src/run/result.ts';
import {
  CRASH_AT_RISING_DELAYS,
  HEALTHY,
  LADDERS,
  type Rung,
  SINGLE_CALLERS,
  SUBJECTS,
  type Subject,
  scenarioOf,
} from './ladders.ts';

type Metrics = RunResult['metrics'];

const metricsByRun = new Map<string, Metrics>();

function metricsOf(subject: Subject, rung: Rung, replication = 0): Metrics {
  const text = scenarioOf(subject, rung);
  const key = `${replication} ${text}`;
  if (!metricsByRun.has(key)) {
    const scenario = parseScenario(text, { folder: process.cwd() });
    metricsByRun.set(key, runScenario(scenario, { replication, cache: false }).result.metrics);
  }
  return metricsByRun.get(key)!;
}

const passes = (bound: Assertion, metrics: Metrics): boolean => failedRuns(bound, [{ metrics }]).length === 0;

/** By unit, the differences that are too small to count. */
const NEGLIGIBLE: Record<string, number> = { ms: 5, s: 0.2, ratio: 0.01 };

/** A bound that the milder run clearly fails and the worse run passes, if there is one. */
function invertedBound(metric: string, milder: Metrics, worse: Metrics): Assertion | undefined {
  const { better } = meaningOf({ metric });
  if (better === 'neither' || !(metric in milder)) return undefined;
  const { value, unit, withUnanswered = value } = milder[metric]!;
  const comparison = better === 'lower' ? '<=' : '>=';
  const limit = better === 'lower' ? withUnanswered / 2 - (NEGLIGIBLE[unit] ?? 0) : 2 * value + 1;
  const bound = { text: `${metric} ${comparison} ${Number(limit.toPrecision(3))}`, metric, comparison, limit } as const;
  return !passes(bound, milder) && passes(bound, worse) ? bound : undefined;
}

interface Inversion {
  readonly subject: Subject;
  readonly bound: Assertion;
  readonly rungs: readonly [milder: Rung, worse: Rung];
  /** The metrics on the worse rung. */
  readonly worse: Metrics;
}

const hasSlowLeader = ({ rungs }: Inversion): boolean => rungs[1].leaderFsync !== undefined;

/** The reasons for which a worse rung may rightly have the better value. */
const EXEMPTIONS: Record<string, (inversion: Inversion) => boolean> = {
  'the healthy cluster fails the bound too, so the metric measures work, such as bytes sent, and not trouble': ({
    subject,
    bound,
  }) => bound.metric in metricsOf(subject, HEALTHY) && !passes(bound, metricsOf(subject, HEALTHY)),
  'the metric counts what members and clients do while they can still reach each other': ({ bound }) =>
    isOfFamily(bound.metric, 'peer_sent', 'after_fault_step_downs', 'conflicts_*', 'watch_retries', 'informer_lists'),
  'the metric counts one cause of failure among several, and their total has a bound of its own': ({ bound }) =>
    isOfFamily(bound.metric, 'errors: *', 'api_calls_failed: *', 'user_calls_failed: *'),
  'a cluster without a working quorum cannot elect anybody': ({ bound, worse }) =>
    ['leader_changes', 'early_elections'].includes(bound.metric) &&
    Boolean(worse['after_fault_new_leader']?.isLowerBound || (worse['failed_request_share']?.value ?? 0) > 0.9),
  'the slow leader was deposed, which cures the cluster, and leader_changes shows it': (inversion) =>
    hasSlowLeader(inversion) && inversion.worse['leader_changes']!.value > 0,
  'another seed does not repeat the inversion, so it depends on which request meets the trouble': ({
    subject,
    bound,
    rungs: [milder, worse],
  }) => invertedBound(bound.metric, metricsOf(subject, milder, 1), metricsOf(subject, worse, 1)) === undefined,
};

/** Whether the line that reports the pass says more than "passed". */
async function hasNote({ bound, worse }: Inversion): Promise<boolean> {
  const run = { name: 'the run', job: { text: '', set: [] } as never, metrics: worse };
  const asked = [{ assertion: bound, isGiven: true, outOfScope: undefined }];
  const { outcomes } = await checkAssertions('', asked, [run], { hasVerdicts: false });
  return outcomeLines(outcomes[0]!).join() !== `passed: ${bound.text}`;
}

function* inversionsOf(subject: Subject, ladder: readonly Rung[]): Generator<Inversion> {
  const rungs = [HEALTHY, ...ladder];
  for (const [i, milderRung] of rungs.entries()) {
    const milder = metricsOf(subject, milderRung);
    for (const worseRung of rungs.slice(i + 1)) {
      const worse = metricsOf(subject, worseRung);
      for (const metric of Object.keys(milder)) {
        const bound = invertedBound(metric, milder, worse);
        if (bound !== undefined) yield { subject, bound, rungs: [milderRung, worseRung], worse };
      }
    }
  }
}

async function violationsAmong(inversions: Iterable<Inversion>): Promise<string[]> {
  const violations: string[] = [];
  for (const inversion of inversions) {
    // A note on failed requests does not say that another member leads.
    if (!hasSlowLeader(inversion) && (await hasNote(inversion))) continue;
    if (Object.values(EXEMPTIONS).some((applies) => applies(inversion))) continue;
    const { bound, rungs } = inversion;
    violations.push(`${bound.text} fails at ${rungs[0].name}, but passes at ${rungs[1].name}`);
  }
  return violations;
}

test('the subjects cover every built-in workload', () => {
  const covered = new Set(Object.values(SUBJECTS).map(({ workload }) => workload(1).kind));
  expect([...covered].sort()).toEqual(workloads.map(({ kind }) => kind).sort());
});

describe.each(Object.entries(SUBJECTS))('the workload "%s"', (_, subject) => {
  const ladders = subject.ladders ?? Object.keys(LADDERS);

  test.each(ladders)(
    'passes no bound in silence that it fails on a milder rung of "%s"',
    { tags: 'slow' },
    async (ladder) => {
      expect(await violationsAmong(inversionsOf(subject, LADDERS[ladder]!))).toEqual([]);
    },
  );

  test('reports 0 on the healthy rung for every count of harm that a worse rung reports', { tags: 'slow' }, () => {
    const healthy = metricsOf(subject, HEALTHY);
    const reported = ladders.flatMap((name) => LADDERS[name]!.flatMap((rung) => Object.keys(metricsOf(subject, rung))));
    const isCountOfHarm = (metric: string): boolean =>
      declarationOf(metric)?.ifAbsent === 'zero' && meaningOf({ metric }).better === 'lower';
    // An assertion cannot name a metric with a space.
    const assertable = [...new Set(reported)].filter((metric) => isCountOfHarm(metric) && !metric.includes(' '));
    expect(assertable.filter((metric) => !(metric in healthy))).toEqual([]);
  });
});

test.each(Object.entries(SINGLE_CALLERS))(
  'a caller that cannot keep up with its %s passes no bound on recovery that it fails with less delay',
  async (_, subject) => {
    // What else a crash costs depends on which request it happens to hit.
    const inversions = [...inversionsOf(subject, CRASH_AT_RISING_DELAYS)];
    expect(await violationsAmong(inversions.filter(({ bound }) => bound.metric === 'recovery'))).toEqual([]);
  },
);
