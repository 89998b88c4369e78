/*
 * Drives one build of etcdsim for the auditor: it gets the printed text through the public interfaces, and the single requests from
 * the simulator. The build can be that of another checkout, such as the last release.
 */

import type * as Commands from '../../src/commands.ts';
import type * as Library from '../../src/library.ts';
import type * as Tracking from '../../src/run/measuring/request-tracker.ts';
import type * as Running from '../../src/run/run.ts';
import type * as Timers from '../../src/run/timer-phase.ts';
import { moduleOf } from './checkout.ts';
import type { Evidence, Request } from './evidence.ts';

export type Settings = Library.Scenario['settings'];

/** The runs of one scenario. Each is simulated once. */
export interface Runs {
  readonly settings: Settings;
  /** The indexes of the scenario's faults. */
  readonly allFaults: readonly number[];
  /** The run with only these faults. Its events number the faults as the whole scenario does. */
  with(faults: readonly number[], replication?: number): Evidence;
  /** The run with all faults, continued for so many more seconds. */
  longer(seconds: number): Evidence;
}

export interface Build {
  runsOf(scenario: string, set?: Readonly<Record<string, string>>): Runs;
  /** What was observed, and what caused it. @param budget see `explainRun` */
  verdictOf(scenario: string, budget: number): readonly [observed: string, cause: string];
  /** The standard output of a command. */
  print(...args: readonly string[]): Promise<string>;
}

/** @param checkout the root folder of a checkout */
export function loadBuild(checkout: string): Build {
  const { parseScenario, explainRun } = moduleOf<typeof Library>(checkout, 'library');
  const { etcdsim } = moduleOf<typeof Commands>(checkout, 'commands');
  const { withOnlyFaults } = moduleOf<typeof Timers>(checkout, 'run/timer-phase');
  const simulator = {
    ...moduleOf<typeof Running>(checkout, 'run/run'),
    ...moduleOf<typeof Tracking>(checkout, 'run/measuring/request-tracker'),
  };

  return {
    runsOf(scenario, set = {}) {
      const { settings } = parseScenario(scenario, { set });
      const allFaults = [...settings.faults.keys()];
      const known = new Map<string, Evidence>();
      return {
        settings,
        allFaults,
        with(faults, replication = 0) {
          const kept = allFaults.filter((fault) => faults.includes(fault));
          const key = `${kept}/${replication}`;
          if (!known.has(key)) {
            const own = withOnlyFaults(
              settings,
              kept.map((fault) => settings.faults[fault]!),
            );
            const run = simulate(simulator, own, replication);
            const events = run.events.map((event) =>
              event.index === undefined ? event : { ...event, index: kept[event.index]! },
            );
            known.set(key, { ...run, events });
          }
          return known.get(key)!;
        },
        longer: (seconds) =>
          simulate(
            simulator,
            { ...settings, stop: { ...settings.stop, afterUs: settings.stop.afterUs + seconds * 1e6 } },
            0,
          ),
      };
    },
    verdictOf(scenario, budget) {
      const { answer, reason, cause = '' } = explainRun(parseScenario(scenario), { budget, cache: false }).verdict;
      return [`${answer} ${reason}`, cause];
    },
    print: (...args) => outputOf(() => etcdsim([...args, '--jobs', '1'], () => {})),
  };
}

/** Runs a scenario, and keeps each request. `requests.csv` would not do, since it lacks API calls and open requests. */
function simulate(simulator: typeof Running & typeof Tracking, settings: Settings, replication: number): Evidence {
  const tracker = new simulator.RequestTracker();
  const tracked: (Request & { readonly type: string | undefined; readonly isToEtcd: boolean })[] = [];
  const keep = (request: Tracking.TrackedRequest): void => {
    const attempt = request.attempts[request.attemptCount - 1];
    tracked.push({
      type: request.kind?.type,
      isToEtcd: request.needsCluster,
      sent: request.sentUs,
      ended: request.endedUs,
      isOk: request.hasSucceeded && Number.isFinite(request.endedUs),
      isWrite: request.isWrite,
      isAwaited: request.isAwaited,
      to: attempt?.member,
      isToLeader: attempt?.isToLeader,
      error: request.error,
    });
  };
  tracker.onEnded.push(keep);
  const options = { document: {}, version: 'audit', replication, requests: tracker, summary: {} };
  const { summary, startUs } = simulator.runScenario(settings, options);
  for (const request of tracker.open()) keep(request);

  const { isApi, moments, metrics, bounds, endUs, events, members } = summary!;
  const all = tracked
    .filter(({ ended }) => ended >= startUs)
    .map((each) => ({ ...each, sent: (each.sent - startUs) / 1e6, ended: (each.ended - startUs) / 1e6 }));
  return {
    requests: all.filter(({ type }) => type === (isApi ? 'api-call' : 'etcd-request')),
    toEtcd: all.filter(({ isToEtcd }) => isToEtcd),
    events: moments.map((moment) => ({ ...moment, at: moment.atUs / 1e6 })) as Evidence['events'],
    metrics: { ...bounds, ...metrics },
    received: Object.fromEntries(members.map(({ name, received }) => [name, received])),
    end: endUs / 1e6,
    cost: events,
  };
}

/** @throws if the command reports bad input or an internal error */
async function outputOf(command: () => Promise<number>): Promise<string> {
  const printed = { stdout: '', stderr: '' };
  const originals = { stdout: process.stdout.write, stderr: process.stderr.write };
  for (const stream of ['stdout', 'stderr'] as const) {
    process[stream].write = (chunk: unknown, ...rest: readonly unknown[]): boolean => {
      printed[stream] += String(chunk);
      for (const callback of rest) if (typeof callback === 'function') callback();
      return true;
    };
  }
  try {
    if ((await command()) > 1) throw new Error(printed.stderr);
    return printed.stdout;
  } finally {
    process.stdout.write = originals.stdout;
    process.stderr.write = originals.stderr;
  }
}
