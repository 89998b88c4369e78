/* Reads a scenario file, and refuses whatever a trial on a whole real cluster would not carry out. */

import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { type OptionValues, optionValues } from '../../src/engine/index.ts';
import { OPTIONS } from '../../src/model/workload/kubernetes/options.ts';
import { InvalidScenario, parseScenario, type ResolvedScenario } from '../../src/scenario/index.ts';
import { machineOf, zoneAround } from '../../src/scenario/placement.ts';
import { infeasibleIn, machineSettings } from '../../src/tools/verify/feasible.ts';

export type WorkloadOptions = OptionValues<typeof OPTIONS>;

export interface ClusterScenario {
  readonly scenario: ResolvedScenario;
  /** The file's content as data. */
  readonly document: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly options: WorkloadOptions;
}

const WORKLOAD_KEYS =
  `kind version nodes pods replicas pod-lifetime container-runtime services deployments roll-out-at jobs
  job-duration lease-holders health-check-interval kube-api-qps probe.updates probe.objects users.timeout`.split(/\s+/);

/** Each kubelet is a process of about 100 MB. */
const MAX_NODES = 30;

/** @throws Error with every reason why the scenario cannot be played */
export function readScenario(path: string): ClusterScenario {
  const text = readFileSync(path, 'utf8');
  const parsed = parseScenario(text, path);
  if (!parsed.ok) throw new InvalidScenario(parsed.errors);
  const { scenario } = parsed;
  if (scenario.workload.kind !== 'kubernetes') throw new Error(`${path}: workload.kind: expected kubernetes`);

  const whole = { scenario, document: parse(text), options: optionValues(OPTIONS, scenario.workload.options) };
  const problems = [
    ...unsupportedKeys(whole).map((key) => `${key}: a trial cannot reproduce this setting`),
    ...unmetConditions(whole),
  ];
  if (problems.length === 0) return whole;
  const lines = problems.map((problem) => `${path}: ${problem}`);
  throw new Error([...lines, 'hint: scripts/real-cluster/README.md says what a scenario may contain'].join('\n'));
}

/** A member that no fault names, at which all writes can be watched. */
export function undisturbedMember({ cluster, faults }: ResolvedScenario): string | undefined {
  const targets = faults.flatMap(({ target, otherTargets = [] }) => [target, ...otherTargets]);
  return cluster.members.find(({ name }) => !targets.includes(name))?.name;
}

function unsupportedKeys({ scenario, document }: ClusterScenario): readonly string[] {
  // Outside the workload, the limits are those of `verify`.
  const paths = [
    ...infeasibleIn(document, scenario, {}).map(({ path }) => path),
    ...machineSettings(document, scenario),
  ];
  const workloadKeys = Object.entries(document['workload']!).flatMap(([key, value]) =>
    value instanceof Object ? Object.keys(value).map((inner) => `${key}.${inner}`) : key,
  );
  return [
    ...paths.map((path) => path.join('.')).filter((key) => !key.startsWith('workload') && key !== 'cluster.disk'),
    ...workloadKeys.filter((key) => !WORKLOAD_KEYS.includes(key)).map((key) => `workload.${key}`),
  ];
}

function* unmetConditions({ scenario, document, options }: ClusterScenario): Iterable<string> {
  const { cluster, client, faults } = scenario;
  if (document['cluster']?.['disk'] !== 'memory') yield 'cluster.disk: expected memory, where a trial keeps its data';
  if (client.balancer.name !== 'round-robin')
    yield 'client.balancer: expected round-robin; use client.endpoints instead';
  if (options.nodes < 1 || options.nodes > MAX_NODES) yield `workload.nodes: expected 1 to ${MAX_NODES}`;
  if (options.replicas === 0) yield 'workload.replicas: expected 1 or more';
  if (undisturbedMember(scenario) === undefined) yield 'faults: expected one member to stay undisturbed';

  for (const [i, { action, target, otherTargets = [], options: written }] of faults.entries()) {
    if (![target, ...otherTargets].every((each) => cluster.members.some(({ name }) => name === each))) {
      yield `faults[${i}].target: expected the name of a member`;
      continue;
    }
    const site = written['zone'] ? zoneAround(scenario, target) : machineOf(scenario, target);
    if (action === 'rolling-restart' || site.members.length > 1) yield `faults[${i}]: expected a fault of one member`;
    // The API servers share one network namespace with their clients, so they cannot fall silent.
    if (action === 'power-off' ? site.apiservers.length > 0 : written['zone'])
      yield `faults[${i}]: a trial cannot cut the power of an API server, or partition a zone`;
  }
}
