/*
 * Declares the top-level keys (*sections*) of a scenario file and the keys of its faults, and parses data against them.
 *
 * `declareKey(type)(help, details)` declares one key, and `duration(help, details)` and the like are its shorthands.
 * `derived(type, convert)` converts a value after parsing. `optional` says in words what applies if a key is omitted. In a map
 * with `others`, the key `by` selects a workload or fault, which adds its own options to the map.
 */

import {
  type OptionDeclaration,
  type OptionValue,
  readValue,
  valueName,
  type WrittenOptions,
} from '../engine/index.ts';
import { SHIPPED_CHOICES } from './choices.ts';
import { CLIENT, choiceOf } from './client.ts';
import { CLUSTER } from './cluster.ts';
import { declareKey, derived, duration, flag, map, name, positiveDuration } from './declare.ts';
import { NETWORK } from './network.ts';
import { ON_REQUEST } from './on-request.ts';
import { SWEEP } from './sweep/declaration.ts';

const UNIFORM = map('drawn for each replication, and the same in all cells of a sweep', {
  min: duration('the earliest time'),
  max: duration('the latest time'),
});

const FAULT_TIME = derived(
  { type: 'any-of', of: [{ type: 'duration' }, { type: 'map', of: { uniform: UNIFORM } }] },
  (at, complain): { readonly minUs: number; readonly maxUs: number } => {
    if (typeof at === 'number') return { minUs: at, maxUs: at };
    if (at.uniform.maxUs < at.uniform.minUs) complain(['uniform', 'max'], 'max not below min');
    return at.uniform;
  },
);

export const TARGET = { type: 'name' } as const;

const FAULT = {
  at: declareKey(FAULT_TIME)('when it is injected, counted from the start of the workload', {
    optional: 'after one interval of `every`',
  }),
  every: positiveDuration('repeats it at this interval', { optional: 'only once' }),
  action: choiceOf(SHIPPED_CHOICES.faults)('etcdsim list faults says what each does and which options it has'),
  target: declareKey({
    type: 'any-of',
    of: [TARGET, { type: 'list', of: TARGET, minLength: 1, maxLength: 100 }],
  })(
    'leader, follower (at the time of injection), or a member; for partition also a list; for partition, power-off and a slow or lossy link also a zone',
  ),
  for: positiveDuration('how long it lasts', { optional: 'until the end' }),
} as const;

/** Keys that every fault may have, besides its action's own options. */
export const FAULT_KEYS = Object.keys(FAULT);

const SECTIONS = {
  name: name("the scenario's name; by convention, its file name without the extension"),
  description: declareKey({ type: 'text' })('the question that the scenario asks, and what you expect', {
    optional: 'none',
  }),
  seed: declareKey({ type: 'seed' })('the random seed; the same seed gives byte-identical results', { default: 1 }),
  cluster: map("etcd's members and the machines they run on", CLUSTER, { default: {} }),
  network: map('the network between the hosts; delay and loss as in netem', NETWORK, { default: {} }),
  client: map('the etcd client; an API server has one per resource type', CLIENT, { default: {} }),
  workload: map(
    'what the clients send',
    { kind: choiceOf(SHIPPED_CHOICES.workloads)('etcdsim list workloads says what each does') },
    { others: { by: 'kind', choices: SHIPPED_CHOICES.workloads } },
  ),
  'plug-ins': declareKey({ type: 'list', of: { type: 'text' }, maxLength: 100 })(
    "files with balancers, variants, workloads, faults or invariants of your own; paths are relative to the scenario's folder",
    { optional: 'none' },
  ),
  faults: declareKey({
    type: 'list',
    of: map('a fault', FAULT, { others: { by: 'action', choices: SHIPPED_CHOICES.faults } }),
  })('which faults are injected, and when', { default: [] }),
  'allow-quorum-loss': flag('whether the faults may leave the cluster without a quorum for good', { default: false }),
  'warm-up': declareKey({
    type: 'any-of',
    of: [{ type: 'duration' }, { type: 'one-of', words: ['auto'] }],
  })('the initial part of a steady workload that is not measured: a duration, or auto to detect it', {
    optional: 'everything is measured',
  }),
  stop: map(
    'when the run ends',
    {
      'when-done': flag('whether the run ends as soon as the workload is done', { default: true }),
      after: positiveDuration('time limit, in virtual time', { optional: '10m' }),
    },
    { default: {} },
  ),
  measure: declareKey({ type: 'list', of: { type: 'one-of', words: ON_REQUEST } })(
    'metrics that take extra work, and so are computed only on request; naming one in an assertion or in --metrics is enough',
    { optional: 'none' },
  ),
  expect: declareKey({ type: 'list', of: { type: 'text' }, maxLength: 100 })(
    'assertions that the runs must pass, such as errors = 0 or no_writes < 2s in 90% of runs; exit code 1 if one fails',
    { optional: 'nothing' },
  ),
  sweep: map('what etcdsim sweep runs: one cell per combination of the values of all axes', SWEEP, { default: {} }),
} as const;

export const SCENARIO = { type: 'map', of: SECTIONS } as const;

/** A parsed scenario: defaults are filled in, and quantities such as `15ms` are numbers. */
export type ScenarioFile = OptionValue<typeof SCENARIO>;
export type FaultFile = ScenarioFile['faults'][number];

/** What could be parsed of a scenario. A section with problems keeps its valid keys. */
export type ValidSections = { readonly [Section in keyof ScenarioFile]?: Partial<ScenarioFile[Section]> | undefined };

/** Parses a scenario. `file` is undefined if there are problems; `valid` is undefined only if the data is not a map. */
export function readSections(data: unknown) {
  const { value, problems } = readValue(SCENARIO, data);
  if (problems.length === 0) return { problems, file: value as ScenarioFile, valid: value as ValidSections };
  if (typeof data !== 'object' || data === null || Array.isArray(data)) return { problems };
  const sections = Object.entries<OptionDeclaration>(SECTIONS).map(([name, section]) => {
    const written = (data as WrittenOptions)[name];
    return [valueName(name, section), readValue(section, written === undefined ? section.default : written).value];
  });
  return { problems, valid: Object.fromEntries(sections) as ValidSections };
}
