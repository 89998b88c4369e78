// @module-tag long
/* Goes through every question of the playground, and holds what the page says against the run's metrics and events. */

import { readFileSync } from 'node:fs';
import { sum } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { readScenario } from '../../src/explain/read-scenario.ts';
import { verdictOf } from '../../src/explain/verdict/verdict.ts';
import { requestStory } from '../../src/explain/why/request-story.ts';
import { followAttempts } from '../../src/explain/why/waits.ts';
import type { RequestEvent } from '../../src/model/api/index.ts';
import { Observations } from '../../src/model/observations.ts';
import { apiErrorChart } from '../../src/page/charts/api-charts.ts';
import { latencyQuantile } from '../../src/page/charts/request-dots.ts';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { MENU_ENTRIES, scenariosOf } from '../../src/page/navigation/menu.ts';
import { failedCallsOf, failuresOf } from '../../src/page/time/time-bar.ts';
import { headlineOf } from '../../src/page/verdict/headline.ts';
import { runScenario } from '../../src/run/run.ts';
import { isBorneOut, notableRows, StateSamples } from '../explain/why/true-waits.ts';
import { recorded } from './recorded.ts';

const ALL = [
  ...QUESTIONS,
  ...MENU_ENTRIES.map((entry) => ({
    name: entry.name,
    ...scenariosOf(entry, readFileSync(`scenarios/${entry.name}.yaml`, 'utf8')),
  })),
];

/** Runs a scenario as `etcdsim run` does. Keeps the events of the requests with these ids, and samples of the members' state. */
function runWithEvents(text: string, ids: readonly number[]) {
  const observations = new Observations();
  const requests: RequestEvent[] = [];
  observations.subscribe('requests', (event) => void (ids.includes(event.id) && requests.push(event)));
  const samples = new StateSamples(observations, ['usage']);
  const parsed = readScenario(text);
  if (!parsed.ok) throw new Error(parsed.errors[0]!.message);
  const { result } = runScenario(parsed.scenario, {
    replication: 0,
    observations,
    inspect: samples.inspect,
    document: parsed.document,
    version: 'test',
  });
  return { metrics: result.metrics, requests, samples };
}

test.each(['backup', 'learner'])('the question %s does not warn about its own settings', (name) => {
  const run = recorded(ALL.find((each) => each.name === name)!.scenario);
  expect(verdictOf(run).reason).not.toMatch(/Warning|Projected/);
});

describe.each(ALL)('the question $name', { tags: 'slow' }, ({ scenario, pinned }) => {
  test('gets an answer, the figures of `run`, and true stages for its notable requests', () => {
    const run = recorded(scenario);
    const { recording } = run;
    const rows = notableRows(recording);
    const { metrics, requests, samples } = runWithEvents(
      scenario,
      rows.map((row) => row + 1),
    );

    // The answer.
    const headline = headlineOf(run, verdictOf(run), pinned ? { pinned: recorded(pinned), differences: 1 } : undefined);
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
      const waits = followAttempts(recording, row).flatMap((attempt) => attempt.waits);
      const endedUs = own.find(({ kind }) => kind === 'request-ended')!.atUs;
      expect(sum(waits, ({ fromUs, toUs }) => toUs - fromUs)).toBe(endedUs - own[0]!.atUs);
      const untrue = waits.filter((wait) => !isBorneOut({ recording, samples }, row, wait));
      expect(untrue, JSON.stringify(own)).toEqual([]);
      const { title, outcome, faults } = requestStory(recording, row, undefined);
      expect([title, outcome, ...faults.map(({ text }) => text)].join()).not.toMatch(/undefined|NaN/);
    }
  });
});
