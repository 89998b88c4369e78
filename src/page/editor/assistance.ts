/* Autocompletion and hover help for the YAML editor. Both look up the key path at the cursor in the JSON Schema of scenarios. */
import type { Completion, CompletionContext, CompletionResult } from '@codemirror/autocomplete';
import { parseDocument } from 'yaml';
import { type Choice, SHIPPED_CHOICES } from '../../scenario/index.ts';
import { jsonSchema } from '../../scenario/json-schema.ts';
import { type KeyPath, valueAt } from '../../scenario/path.ts';
import { cursorPlace } from './cursor-place.ts';

/** Offers the keys and values that fit where the cursor is. */
export function completions({ state, pos, explicit }: CompletionContext): CompletionResult | null {
  const text = state.doc.toString();
  const { path, expects, from } = cursorPlace(text, pos);
  if (from === pos && !explicit && expects === 'key') return null;
  const data = parseLeniently(text);
  const schemas = schemasAt(path, data);
  const options = [...(expects === 'key' ? keys(schemas, valueAt(data, path)) : []), ...values(schemas, path, data)];
  return options.length === 0 ? null : { from, options, validFor: /^[\w./%-]*$/ };
}

/** What a key means, with its default; undefined for an unknown key. */
export function meaningOf(text: string, offset: number): { readonly key: string; readonly help: string } | undefined {
  const end = offset + /^[\w.-]*/.exec(text.slice(offset))![0].length;
  const { path, expects, from } = cursorPlace(text, end);
  const key = text.slice(from, end);
  if (expects !== 'key' || key === '' || text[end] !== ':') return undefined;
  const [schema] = schemasAt([...path, key], parseLeniently(text)).filter(
    ({ description }) => description !== undefined,
  );
  return schema && { key, help: helpOf(schema) };
}

function helpOf({ description = '', default: defaultValue }: Schema): string {
  return defaultValue === undefined ? description : `${description} (default: ${String(defaultValue)})`;
}

/** Parses YAML that may be incomplete; undefined if that fails. */
function parseLeniently(text: string): unknown {
  try {
    return parseDocument(text).toJS();
  } catch {
    return undefined;
  }
}

function keys(schemas: readonly Schema[], present: unknown): readonly Completion[] {
  const all = Object.entries(
    Object.assign({}, ...schemas.map(({ properties }) => properties)) as Record<string, Schema>,
  );
  return all
    .filter(([key]) => valueAt(present, [key]) === undefined)
    .map(([key, schema]) => ({ label: key, apply: `${key}: `, type: 'property', info: helpOf(schema) }));
}

/** Keys whose value is a member or a role, which a schema cannot know. */
const NAMES_A_MEMBER = ['target', 'peer', 'through', 'to', 'leader'];

function values(schemas: readonly Schema[], path: KeyPath, data: unknown): readonly Completion[] {
  const found = schemas.flatMap((schema) => [
    ...(schema.enum ?? []),
    ...(schema.examples ?? []),
    ...(schema.type === 'boolean' ? [true, false] : []),
  ]);
  const members = NAMES_A_MEMBER.includes(String(path.at(-1))) ? memberNames(data) : [];
  return [...new Set([...found, ...members].map(String))].map((label) => {
    const choice = CHOICES.find(({ name }) => name === label);
    return choice === undefined ? { label, type: 'value' } : { label, type: 'value', info: choice.summary };
  });
}

const CHOICES: readonly Choice[] = [
  ...SHIPPED_CHOICES.balancers,
  ...SHIPPED_CHOICES.faults,
  ...SHIPPED_CHOICES.workloads,
];

function memberNames(data: unknown): readonly string[] {
  const members = valueAt(data, ['cluster', 'members']) ?? 3;
  const names = Array.isArray(members)
    ? members.map((member: unknown) => String(valueAt(member, ['name']) ?? member))
    : Array.from({ length: Number(members) }, (_, i) => `m${i + 1}`);
  return ['leader', 'follower', ...names];
}

/** The subset of JSON Schema that the scenario schema uses. */
interface Schema {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly if?: Schema;
  readonly then?: Schema;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly examples?: readonly unknown[];
}

const SCENARIO = jsonSchema() as Schema;

/**
 * The schemas that apply at a key path.
 *
 * @param data the scenario as parsed so far; the valid options depend on its values, such as a balancer's `name`
 */
export function schemasAt(path: KeyPath, data: unknown): readonly Schema[] {
  let here = alternatives(SCENARIO, data);
  for (const [depth, segment] of path.entries()) {
    const inner = valueAt(data, path.slice(0, depth + 1));
    here = here.flatMap((schema) => childSchemas(schema, segment)).flatMap((schema) => alternatives(schema, inner));
  }
  return here;
}

/** The schema itself and, recursively, its `anyOf` branches and the `then` branches whose `if` matches the data. */
function alternatives(schema: Schema, data: unknown): readonly Schema[] {
  const conditional = (schema.allOf ?? []).flatMap(({ if: condition, then }) =>
    then !== undefined && fits(condition, data) ? [then] : [],
  );
  return [schema, ...(schema.anyOf ?? []), ...conditional].flatMap((each) =>
    each === schema ? [each] : alternatives(each, data),
  );
}

function fits(condition: Schema | undefined, data: unknown): boolean {
  const wanted = Object.entries(condition?.properties ?? {});
  return wanted.every(([key, { const: value }]) => valueAt(data, [key]) === value);
}

function childSchemas(
  { properties = {}, additionalProperties, items }: Schema,
  segment: KeyPath[number],
): readonly Schema[] {
  if (typeof segment === 'number') return items === undefined ? [] : [items];
  if (Object.hasOwn(properties, segment)) return [properties[segment]!];
  return typeof additionalProperties === 'object' ? [additionalProperties] : [];
}
