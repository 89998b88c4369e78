/*
 * Draws small scenarios from the whole schema, for `any-scenario.test.ts`.
 *
 * A draw begins with a scenario of `scenarios.ts`, and then tries *edits* on it: faults of any kind, and values for any key that
 * the schema declares. An edit that would make the scenario invalid is skipped. New keys are covered without a change here.
 */

import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import type { OptionType } from '../../src/engine/index.ts';
import { SCENARIO } from '../../src/scenario/schema.ts';
import { faultOf, isValid, scenarios, VALUES, type Written, type WrittenScenario, ZONES } from './scenarios.ts';

type Path = readonly (string | number)[];

/** A value for one key, such as `['cluster', 'raft', 'pre-vote']`. */
interface Edit {
  readonly path: Path;
  readonly value: unknown;
}

/** A key of the schema, with the values to draw from. */
interface Key {
  readonly path: Path;
  readonly values: Arbitrary<unknown>;
}

const oneOf = fc.constantFrom;

/** These keys get no edits: they do not change a run, need files, or are drawn by `scenarios.ts` within bounds that keep it short. */
const LEFT_ALONE = [
  'name',
  'description',
  'plug-ins',
  'expect',
  'sweep',
  'cluster.variant',
  'workload',
  'faults',
  'stop.after',
];

const HOSTS = ['m1', 'm2', 'm3', 'client1'];
const VALUES_BY_TYPE: Readonly<Partial<Record<OptionType['type'], readonly unknown[]>>> = {
  ...VALUES,
  'whole-number': [1, 0, 2, 3, 20],
  size: ['100B', '1B', '10kB', '200kB', '300MB'],
  'cpu-time': ['0us', '1ns', '1us', '20us'],
  'bit-rate': ['1Mbit', '1Gbit', 'unlimited'],
  'byte-rate': ['1MB/s', '200MB/s', 'unlimited'],
  name: [...HOSTS, ...ZONES],
  member: HOSTS.slice(0, 3),
  text: ['a/', 'm1,m2'],
  seed: [1, 'a'],
};

/** Any value of a type. A map has its required keys and a few others. Undefined for types that need a file. */
function valuesOf(type: OptionType): Arbitrary<unknown> | undefined {
  switch (type.type) {
    case 'derived':
      return valuesOf(type.of);
    case 'one-of':
    case 'weights':
      return oneOf(...type.words);
    case 'any-of':
      return fc.oneof(...type.of.flatMap((each) => valuesOf(each) ?? []));
    case 'list':
      return valuesOf(type.of)?.map((element) => [element]);
    case 'names':
      return valuesOf(type.of)?.chain((value) => oneOf(...HOSTS, ...ZONES).map((name) => ({ [name]: value })));
    case 'map':
      return mapsOf(type);
    default: {
      const values = (type.type === 'name' && type.known) || VALUES_BY_TYPE[type.type];
      return values && oneOf(...values);
    }
  }
}

function mapsOf({ of, others }: Extract<OptionType, { type: 'map' }>): Arbitrary<Written> {
  // The options of a balancer depend on its name.
  if (others !== undefined && others.choices.length > 0) {
    const choices = others.choices.map(({ name, options = {} }) =>
      mapsOf({ type: 'map', of: options }).map((written) => ({ ...written, [others.by]: name })),
    );
    return fc.oneof(...choices);
  }
  const required: Arbitrary<Written>[] = [];
  const optional: Arbitrary<Written>[] = [fc.constant({})];
  for (const [name, option] of Object.entries(of)) {
    const entry = valuesOf(option)?.map((value) => ({ [name]: value }));
    const isRequired = option.default === undefined && option.optional === undefined;
    if (entry !== undefined) (isRequired ? required : optional).push(entry);
  }
  return fc
    .tuple(...required, fc.oneof(...optional), fc.oneof(...optional))
    .map((entries) => Object.assign({}, ...entries));
}

/** Lists a type's keys, descending into plain maps. Per-member keys are set on the second member. */
function keysOf(type: OptionType, path: Path): readonly Key[] {
  if (LEFT_ALONE.includes(path.join('.'))) return [];
  if (type.type === 'derived') return keysOf(type.of, path);
  if (path.join('.') === 'cluster.members') return keysOf(firstMapIn(type)!, [...path, 1]);
  if (type.type === 'map' && Object.values(type.of).every((each) => each.default !== undefined || each.optional)) {
    return Object.entries(type.of).flatMap(([name, option]) => keysOf(option, [...path, name]));
  }
  const values = valuesOf(type);
  if (values === undefined) throw new Error(`no values to draw for ${path.join('.')}`);
  return [{ path, values }];
}

/** The declaration of a member, without its name. */
function firstMapIn(type: OptionType): OptionType | undefined {
  if (type.type === 'list') return firstMapIn(type.of);
  if (type.type === 'any-of') return type.of.map(firstMapIn).find((each) => each !== undefined);
  if (type.type !== 'map') return undefined;
  const { name: _name, ...others } = type.of;
  return { type: 'map', of: others };
}

/** Draws a section first, because the many CPU cost keys would otherwise dominate the draws. */
function anyEdit(): Arbitrary<Edit> {
  const keys = Object.entries(SCENARIO.of).flatMap(([name, section]) => keysOf(section, [name]));
  const sectionOf = ({ path }: Key): string => path.slice(0, 2).join('.');
  const sections = [...new Set(keys.map(sectionOf))].map((section) => {
    const edits = keys
      .filter((key) => sectionOf(key) === section)
      .map(({ path, values }) => values.map((value) => ({ path, value })));
    return { arbitrary: fc.oneof(...edits), weight: Math.ceil(Math.sqrt(edits.length)) };
  });
  return fc.oneof(...sections);
}

/** These faults affect the quorum, so they are likely to interact. */
const FAVOURED_FAULTS = ['crash', 'pause', 'partition', 'restart', 'replace-member', 'change-members', 'add-learner'];

function anyFault(members: readonly string[]): Arbitrary<Written> {
  const timing = oneOf<Written>({}, {}, {}, { every: '1500ms' }, { at: { uniform: { min: '0s', max: '2s' } } });
  return fc.tuple(faultOf(members, FAVOURED_FAULTS), timing).map(([fault, when]) => ({ ...fault, ...when }));
}

function withValue(container: unknown, [key, ...rest]: Path, value: unknown): unknown {
  if (key === undefined) return value;
  if (Array.isArray(container)) return container.map((each, i) => (i === key ? withValue(each, rest, value) : each));
  const map = typeof container === 'object' ? (container as Written) : {};
  return { ...map, [key]: withValue(map[key], rest, value) };
}

function editedIfValid(scenario: WrittenScenario, { path, value }: Edit): WrittenScenario {
  const edited = withValue(scenario, path, value) as WrittenScenario;
  return isValid(edited) ? edited : scenario;
}

/** Any small scenario that `lint` accepts, with two or three faults. */
export function wholeSchemaScenarios(): Arbitrary<WrittenScenario> {
  const edits = fc.array(anyEdit(), { minLength: 2, maxLength: 6 });
  // Without the strict check, a membership change overlaps with other faults more often.
  const strictness = fc.boolean().map((value): Edit => ({ path: ['cluster', 'raft', 'strict-reconfig-check'], value }));
  return scenarios({ faults: { maxLength: 0 }, isWide: true })
    .chain((plain) => {
      const faults = fc.array(anyFault(plain.cluster.members.map(({ name }) => name)), { minLength: 4, maxLength: 4 });
      return fc.record({ plain: fc.constant(plain), edits, strictness, faults, count: oneOf(2, 3, 3) });
    })
    .map(({ plain, edits, strictness, faults, count }) => {
      let scenario = [strictness, ...edits].reduce(editedIfValid, plain);
      for (const fault of faults) {
        if (scenario.faults.length < count)
          scenario = editedIfValid(scenario, { path: ['faults'], value: [...scenario.faults, fault] });
      }
      return scenario;
    })
    .filter(({ faults }) => faults.length >= 2);
}
