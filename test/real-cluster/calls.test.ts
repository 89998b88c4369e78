// @module-tag slow
/* Compares the model's API calls with the audit log of a real cluster. Each scenario covers ten lives of one object. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { mean, range, union } from 'd3-array';
import { expect, test } from 'vitest';
import type { Metrics } from '../../scripts/real-cluster/metrics.ts';
import { readScenario } from '../../scripts/real-cluster/scenario.ts';
import { simulate } from '../../scripts/real-cluster/simulation.ts';

const FOLDER = fileURLToPath(new URL('../../measurements/whole-cluster/', import.meta.url));
const LIVES = 10;
/** The median of ten pod starts varies by more than its bound from seed to seed. */
const SEED_COUNT = 10;

/** These calls follow timers, and belong to no object's life. */
const BACKGROUND = /(leases|minions)$|^calls: apiserver (get|list) /;

/** The calls whose number differs by over half a call per life. docs/internals/simplifications.md explains them. */
const KNOWN_DIFFERENCES = {
  'deployment-life': [
    // A real API server stores a Service's address, and deletes its Endpoints before the controller tries to.
    'apiserver create ipaddresses',
    'apiserver delete ipaddresses',
    'endpoint-controller delete services/endpoints',
    // Simulated controllers act on a stale copy more often, and repeat the update after the conflict.
    'replicaset-controller get replicasets',
    'replicaset-controller update replicasets',
    // The watch cache serves the cluster's root certificate.
    'kubelet list configmaps',
  ],
  'job-life': ['kubelet list configmaps'],
};

/** Stale copies add about half a call per life to these, so the seeds decide on which side of that threshold they fall. */
const AT_THRESHOLD = /(deployment-controller update deployments|job-controller update jobs)$/;

function measured(name: string): Metrics {
  const lines = readFileSync(`${FOLDER}measured.jsonl`, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line)).find(({ scenario }) => scenario === name).metrics;
}

/** The mean of each metric over the seeds. A call that a run does not make counts as 0. */
function simulatedMeans(name: string): Metrics {
  const plan = readScenario(`${FOLDER}${name}.yaml`);
  const runs = range(1, SEED_COUNT + 1).map((seed) => simulate(plan, { seed }));
  const metrics = [...union(...runs.map(Object.keys))];
  return Object.fromEntries(metrics.map((metric) => [metric, mean(runs, (run) => run[metric] ?? 0)!]));
}

test.each(Object.entries(KNOWN_DIFFERENCES))(
  'in %s, the model makes the calls of a real cluster, except for the known differences',
  (name, known) => {
    const [real, simulated] = [measured(name), simulatedMeans(name)];
    const calls = [...union(Object.keys(real), Object.keys(simulated))].filter(
      (metric) => metric.startsWith('calls: ') && !BACKGROUND.test(metric),
    );
    const differing = calls.filter((call) => Math.abs((real[call] ?? 0) - (simulated[call] ?? 0)) > LIVES / 2);
    expect(differing.filter((call) => !AT_THRESHOLD.test(call)).sort()).toEqual(
      known.map((call) => `calls: ${call}`).sort(),
    );
    for (const call of calls.filter((each) => AT_THRESHOLD.test(each)))
      expect(Math.abs(real[call]! - simulated[call]!), call).toBeLessThan(LIVES);

    // A difference may stay only as long as it hardly matters.
    const errorOf = (metric: string): number => Math.abs(simulated[metric]! / real[metric]! - 1);
    expect(errorOf('stored_start_p50')).toBeLessThan(0.1);
    expect(errorOf('writes')).toBeLessThan(0.05);
  },
);
