// node scripts/harmless-study.ts [--count N] [--seed TEXT]
//
// Counts how often a verdict wrongly calls a mild fault harmless, and how often it wrongly accuses one.
//
// The scenarios come from test/properties/mild-faults.ts. The judge uses neither the verdict's rules, nor the metrics, nor the
// verdict's replications. It repeats each scenario with and without the fault in five other replications, and times every request and
// every watch event. A *party* is one kind of request of one stream, one verb of the Kubernetes API, or the watch events of one stream.
//
// - A fault is *harmful* if, in most replications, a party's mean latency or the run's length doubles and grows by 10 ms, or more
//   requests fail or hang, or a party's longest wait grows by 1 s.
// - It is *innocent* if no more requests fail or hang, no party's mean over all replications grows by 10 % and 1 ms, no party's longest
//   wait grows by 100 ms in most replications, and the runs are not 2 % longer.
// - Any other fault is *in between*, and either verdict is defensible.

import { parseArgs } from 'node:util';
import { max, mean, rollups, sum } from 'd3-array';
import {
  type Experiment,
  runInvestigation,
  withFaults,
} from '../src/analysis/judging/experiments/experiment-runner.ts';
import { investigate } from '../src/analysis/judging/experiments/findings.ts';
import { verdictOf } from '../src/explain/verdict/verdict.ts';
import { parseScenario } from '../src/library.ts';
import { EtcdClient } from '../src/model/client/index.ts';
import { Observations } from '../src/model/observations.ts';
import { RequestTracker, type TrackedRequest } from '../src/run/measuring/request-tracker.ts';
import { runScenario } from '../src/run/run.ts';
import type { ResolvedScenario } from '../src/scenario/index.ts';
import { drawScenario, WORKLOAD_NAMES } from '../test/properties/mild-faults.ts';

const { values: options } = parseArgs({
  options: { count: { type: 'string', default: '200' }, seed: { type: 'string', default: 'study' } },
});

/** A verdict uses the replications 0 to 4. */
const JUDGED_REPLICATIONS = [10, 11, 12, 13, 14];
/** A request that is still open after this time hangs, ms. */
const HANGING_MS = 1000;
const RUN_OPTIONS = { document: {}, version: 'study' };

/** What the verdict says about the scenario's first fault. */
interface Claim {
  readonly cause: string | undefined;
  /** `open` if the verdict says that the run cannot tell. */
  readonly says: 'harmless' | 'accused' | 'open';
  /** Whether the only harm that the verdict found is a longer wait. */
  readonly isOnlyForWait: boolean;
}

/** What the judge says about the scenario's first fault, and which harms it has seen. */
interface Judgement {
  readonly truth: 'harmful' | 'in between' | 'innocent';
  readonly harms: readonly string[];
}

interface RawRun {
  /** By party. */
  readonly latenciesMs: ReadonlyMap<string, readonly number[]>;
  /** The number of requests that failed or hang. */
  readonly lost: number;
  readonly lengthMs: number;
}

/** Undefined if the run has no such value. */
type Measure = (run: RawRun) => number | undefined;
/** Compares the value with the fault to the value without it. */
type IsWorse = (value: number, usual: number) => boolean;

function verdictOn(settings: ResolvedScenario): Claim {
  const summaryOf = ({ faults, replication }: Omit<Experiment, 'maxEvents'>) =>
    runScenario(withFaults(settings, faults), { ...RUN_OPTIONS, replication, summary: {} }).summary!;
  const summary = summaryOf({ faults: [...settings.faults.keys()], replication: 0 });
  const findings = runInvestigation(investigate(settings, summary, { replication: 0, budget: Infinity }), summaryOf);
  if (findings.kind !== 'shown') throw new Error(`the experiments of ${settings.name} ended as ${findings.kind}`);
  const { cause } = verdictOf({ settings, summary }, findings);
  const { effect, alone, adds } = findings.faults.find(({ fault }) => fault === 0)!;
  const harms = [alone, adds]
    .filter((harm) => harm !== undefined)
    .filter((harm) => harm.isSignificant || harm.isDecisiveHere);
  const isAccused = effect !== 'none' || harms.length > 0;
  const isHarmless = /\bm2(?:[^.]|\.\d)* (?:is|are) harmless/.test(cause ?? '');
  return {
    cause,
    says: isAccused ? 'accused' : isHarmless ? 'harmless' : 'open',
    isOnlyForWait: harms.length > 0 && harms.every(({ measure }) => measure.kind === 'wait'),
  };
}

/** Receives the watch events of the current run. No output of a run has single events, so the client's method is wrapped. */
let onWatchEvent: ((client: string, revision: number) => void) | undefined;
const { watch } = EtcdClient.prototype;
EtcdClient.prototype.watch = function (range, handlers) {
  const events: typeof handlers.events = (batch, ...rest) => {
    for (const { kv } of batch) onWatchEvent?.(this.name, kv.modRevision);
    handlers.events(batch, ...rest);
  };
  return watch.call(this, range, { ...handlers, events });
};

function rawRun(settings: ResolvedScenario, replication: number): RawRun {
  const [requests, observations] = [new RequestTracker(), new Observations()];
  const samples: { party: string; sinceUs: number; ms: number; isLost: boolean }[] = [];
  const nowUs = () => requests.cluster.simulator.nowUs;
  const addRequest = ({ kind, request, apiCall, isAwaited, dueUs, hasSucceeded }: TrackedRequest, isOpen: boolean) => {
    // The users of Kubernetes see API calls, and not the requests to etcd.
    const isUsers = settings.workload.kind === 'kubernetes' ? apiCall && isAwaited : kind && request;
    const ms = (nowUs() - dueUs) / 1000;
    if (!isUsers || request?.kind === 'status' || (isOpen && ms < HANGING_MS)) return;
    const party = apiCall?.verb ?? `${kind?.stream ?? ''} ${request?.kind}`;
    samples.push({ party, sinceUs: dueUs, ms, isLost: isOpen || !hasSucceeded });
  };
  requests.onEnded.push((request) => addRequest(request, false));

  // A watch event takes from the start of the write that made its revision.
  const writeStartsUs = new Map<number, number>();
  const events: { client: string; revision: number; atUs: number }[] = [];
  observations.subscribe('clients', (event) => {
    if (event.kind !== 'operation-ended') return;
    const { outcome, invokedUs } = event.operation;
    const hasWritten =
      outcome.kind === 'put' ||
      (outcome.kind === 'delete-range' && outcome.deleted > 0) ||
      (outcome.kind === 'txn' && outcome.succeeded);
    if (hasWritten && !writeStartsUs.has(outcome.header.revision))
      writeStartsUs.set(outcome.header.revision, invokedUs);
  });
  onWatchEvent = (client, revision) => events.push({ client, revision, atUs: nowUs() });
  const { startUs, endUs } = runScenario(settings, { ...RUN_OPTIONS, replication, requests, observations });
  onWatchEvent = undefined;
  for (const request of requests.open()) addRequest(request, true);
  for (const { client, revision, atUs } of events) {
    const sinceUs = writeStartsUs.get(revision);
    const party = `events ${/mixed\/[^/]+|watcher\/[^/]+/.exec(client)?.[0] ?? ''}`;
    if (sinceUs !== undefined) samples.push({ party, sinceUs, ms: (atUs - sinceUs) / 1000, isLost: false });
  }

  const measured = samples.filter(({ sinceUs }) => sinceUs >= startUs);
  return {
    latenciesMs: new Map(
      rollups(
        measured,
        (own) => own.map(({ ms }) => ms),
        ({ party }) => party,
      ),
    ),
    lost: sum(measured, ({ isLost }) => Number(isLost)),
    lengthMs: (endUs - startUs) / 1000,
  };
}

function grows(factor: number, minMs: number): IsWorse {
  return (ms, usualMs) => ms >= factor * usualMs && ms >= usualMs + minMs;
}

const isMore: IsWorse = (count, usual) => count > usual;
const meanOf = (party: string) => (run: RawRun) => mean(run.latenciesMs.get(party) ?? []);
const longestOf = (party: string) => (run: RawRun) => max(run.latenciesMs.get(party) ?? []);
const lostOf: Measure = (run) => run.lost;
const lengthOf: Measure = (run) => run.lengthMs;

function judge(settings: ResolvedScenario): Judgement {
  const withoutFault = withFaults(settings, [...settings.faults.keys()].slice(1));
  const pairs = JUDGED_REPLICATIONS.map((replication): [RawRun, RawRun] => [
    rawRun(settings, replication),
    rawRun(withoutFault, replication),
  ]);
  const parties = [...new Set(pairs.flat().flatMap(({ latenciesMs }) => [...latenciesMs.keys()]))];
  // A missing value counts as NaN, which is never worse.
  const inMost = (measure: Measure, isWorse: IsWorse) =>
    2 * pairs.filter(([run, usual]) => isWorse(measure(run) ?? NaN, measure(usual) ?? NaN)).length >
    JUDGED_REPLICATIONS.length;
  const meanOfSide = (side: 0 | 1, measure: Measure) => mean(pairs, (pair) => measure(pair[side])) ?? NaN;
  const overall = (measure: Measure, isWorse: IsWorse) => isWorse(meanOfSide(0, measure), meanOfSide(1, measure));

  const harms = [
    ...parties.filter((party) => inMost(meanOf(party), grows(2, 10))).map((party) => `mean of ${party}`),
    ...parties.filter((party) => inMost(longestOf(party), grows(1, 1000))).map((party) => `longest ${party}`),
    ...(inMost(lostOf, isMore) ? ['lost requests'] : []),
    ...(inMost(lengthOf, grows(2, 10)) ? ['length'] : []),
  ];
  if (harms.length > 0) return { truth: 'harmful', harms };
  const isNoticeable =
    overall(lostOf, isMore) ||
    overall(lengthOf, grows(1.02, 1)) ||
    parties.some((party) => overall(meanOf(party), grows(1.1, 1)) || inMost(longestOf(party), grows(1, 100)));
  return { truth: isNoticeable ? 'in between' : 'innocent', harms };
}

const cases: (Claim & Judgement)[] = [];
for (let i = 0; i < Number(options.count); i++) {
  const workload = WORKLOAD_NAMES[i % WORKLOAD_NAMES.length]!;
  const scenario = drawScenario(workload, `${options.seed} ${i}`);
  const { settings } = parseScenario(JSON.stringify(scenario));
  const found = { ...verdictOn(settings), ...judge(settings) };
  cases.push(found);
  if (['harmless harmful', 'accused innocent'].includes(`${found.says} ${found.truth}`)) {
    console.log(`${i}: ${found.says}, but ${found.truth} ${found.harms.join(', ')}`);
    console.log(`  ${found.cause}\n  ${JSON.stringify(scenario)}`);
  }
}

const countsOf = (own: readonly Judgement[]) =>
  Object.fromEntries(
    ['harmful', 'in between', 'innocent'].map((truth) => [truth, own.filter((each) => each.truth === truth).length]),
  );
console.table({
  harmless: countsOf(cases.filter(({ says }) => says === 'harmless')),
  accused: countsOf(cases.filter(({ says }) => says === 'accused')),
  'of these, only for a longer wait': countsOf(cases.filter(({ isOnlyForWait }) => isOnlyForWait)),
  open: countsOf(cases.filter(({ says }) => says === 'open')),
});
