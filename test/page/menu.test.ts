// @module-tag long
/* Goes through every question of the playground, and holds what the page says against the run's metrics and events. */

import { readFileSync } from 'node:fs';
import { sum } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { readScenario } from '../../src/explain/read-scenario.js';
import { verdictOf } from '../../src/explain/verdict/verdict.js';
import { requestStory } from '../../src/explain/why/request-story.js';
import { type Wait, waitsOf } from '../../src/explain/why/waits.js';
import type { RequestEvent } from '../../src/model/api/index.js';
import type { RoleEvent } from '../../src/model/etcd/index.js';
import type { FaultEvent } from '../../src/model/faults/index.js';
import { Observations } from '../../src/model/observations.js';
import { apiErrorChart } from '../../src/page/charts/api-charts.js';
import { latencyQuantile } from '../../src/page/charts/request-dots.js';
import { QUESTIONS } from '../../src/page/lessons/questions.js';
import { MENU_ENTRIES, scenariosOf } from '../../src/page/navigation/menu.js';
import { failedCallsOf, failuresOf } from '../../src/page/time/time-bar.js';
import { headlineOf } from '../../src/page/verdict/headline.js';
import { slowestRequest } from '../../src/run/recording/counted.js';
import type { Recording } from '../../src/run/recording/recording.js';
import { runScenario } from '../../src/run/run.js';
import { recorded } from './recorded.js';

const ALL = [
  ...QUESTIONS,
  ...MENU_ENTRIES.map((entry) => ({
    name: entry.name,
    ...scenariosOf(entry, readFileSync(`scenarios/${entry.name}.yaml`, 'utf8')),
  })),
];

/** Runs a scenario as `etcdsim run` does. Keeps the events of the requests with these ids, and all those of roles and faults. */
function runWithEvents(text: string, ids: readonly number[]) {
  const observations = new Observations();
  const requests: RequestEvent[] = [];
  const others: (RoleEvent | FaultEvent)[] = [];
  observations.subscribe('requests', (event) => void (ids.includes(event.id) && requests.push(event)));
  observations.subscribe('roles', (event) => others.push(event));
  observations.subscribe('faults', (event) => others.push(event));
  const parsed = readScenario(text);
  if (!parsed.ok) throw new Error(parsed.errors[0]!.message);
  const { result } = runScenario(parsed.scenario, {
    replication: 0,
    observations,
    document: parsed.document,
    version: 'test',
  });
  return { metrics: result.metrics, requests, others };
}

/** The rows of the slowest request, and of the first request of each kind that failed with each error. */
function notableRows(recording: Recording): number[] {
  const { kind, error, issuedUs } = recording.requests.columns;
  const rows = new Map([['slowest', slowestRequest(recording)!]]);
  for (const [row, each] of error.entries()) {
    const key = `${kind[row]} ${each}`;
    if (each >= 0 && issuedUs[row]! >= recording.startUs && !rows.has(key)) rows.set(key, row);
  }
  return [...rows.values()];
}

/** Whether the events bear out what a stage claims about its time. */
function isBorneOut(
  wait: Wait,
  name: string,
  own: readonly RequestEvent[],
  others: readonly (RoleEvent | FaultEvent)[],
) {
  const before = (untilUs: number) =>
    others.filter((event) => 'member' in event && event.member === name && event.atUs <= untilUs);
  const stagesThere = own.filter((event) => 'member' in event && event.member === name);
  const hasIt = stagesThere.some(({ kind, atUs }) => kind === 'request-received' && atUs <= wait.fromUs);
  const sentCount = own.filter(({ kind, atUs }) => kind === 'request-sent' && atUs < wait.toUs).length;
  switch (wait.name) {
    case 'client':
      return sentCount === 0;
    case 'retry':
      return sentCount > 0;
    case 'unreceived':
      return !stagesThere.some(({ atUs }) => atUs >= wait.fromUs && atUs < wait.toUs);
    case 'dead-leader':
    case 'stopped':
      return before(wait.fromUs).some(({ kind }) => kind === 'crashed' || kind === 'fault-struck');
    case 'election': {
      const last = before(wait.fromUs).findLast(({ kind }) => kind === 'leader-changed' || kind === 'started');
      const isElectedThen = before(wait.toUs).some(({ kind, atUs }) => kind === 'became-leader' && atUs === wait.toUs);
      return isElectedThen || last?.kind !== 'leader-changed' || last.leader === undefined;
    }
    case 'execute':
      return hasIt && own.some((event) => event.kind === 'request-ended' && event.outcome.kind !== 'error');
    case 'held':
    case 'queue':
    case 'round':
      return hasIt;
    default:
      return true;
  }
}

describe.each(ALL)('the question $name', ({ scenario, pinned }) => {
  test('gets an answer, the figures of `run`, and true stages for its notable requests', () => {
    const run = recorded(scenario);
    const { recording } = run;
    const rows = notableRows(recording);
    const { metrics, requests, others } = runWithEvents(
      scenario,
      rows.map((row) => row + 1),
    );

    // The answer.
    const headline = headlineOf(run, verdictOf(run), pinned === undefined ? undefined : recorded(pinned));
    expect(headline.isDifference ?? false).toBe(pinned !== undefined);
    expect(`${headline.answer} ${headline.reason}`).not.toMatch(/no requests|faults\[|cannot be compared|ended before/);

    // The figures and the charts.
    expect(run.result.metrics).toMatchObject(metrics);
    if (run.summary.isApi) {
      const failed = metrics['api_calls_failed']!.value;
      expect(failedCallsOf(run).count).toBe(failed);
      expect(apiErrorChart.summary(run).replaceAll(',', '')).toMatch(new RegExp(`^${failed} API call`));
    } else {
      expect(failuresOf(recording, recording.endUs).count).toBe(metrics['errors']!.value);
      if (!metrics['warm_up']?.value) expect(latencyQuantile(recording, 1)).toBeCloseTo(metrics['wait_max']!.value, 2);
    }

    // The dialogs.
    for (const row of rows) {
      const own = requests.filter(({ id }) => id === row + 1);
      const waits = waitsOf(recording, row);
      const endedUs = own.find(({ kind }) => kind === 'request-ended')!.atUs;
      expect(sum(waits, ({ fromUs, toUs }) => toUs - fromUs)).toBe(endedUs - own[0]!.atUs);
      const untrue = waits.filter((wait) => !isBorneOut(wait, recording.members[wait.member ?? -1] ?? '', own, others));
      expect(untrue, JSON.stringify(own)).toEqual([]);
      expect(requestStory(recording, row, undefined).reason).not.toMatch(/undefined|NaN/);
    }
  });
});
