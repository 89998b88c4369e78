import { describe, expect, test } from 'vitest';
import { balancers } from '../../src/model/client/balancers/index.ts';
import { faults } from '../../src/model/faults/index.ts';
import { jsonSchema } from '../../src/scenario/json-schema.ts';

interface Property {
  /** The keys that lead to the property, without list indices. */
  readonly path: readonly string[];
  readonly schema: Readonly<Record<string, unknown>>;
}

/** Every property of a schema, however deep. */
function propertiesOf(schema: unknown, path: readonly string[] = []): Property[] {
  if (Array.isArray(schema)) return schema.flatMap((each) => propertiesOf(each, path));
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([keyword, value]) => {
    // A condition repeats a key that is described elsewhere.
    if (keyword === 'if') return [];
    if (keyword !== 'properties') return propertiesOf(value, path);
    return Object.entries(value as Record<string, Property['schema']>).flatMap(([key, inner]) => [
      { path: [...path, key], schema: inner },
      ...propertiesOf(inner, [...path, key]),
    ]);
  });
}

const PROPERTIES = propertiesOf(jsonSchema());

describe('the JSON Schema for editors', () => {
  test('has a one-line description for every key', () => {
    expect(PROPERTIES.length).toBeGreaterThan(300);
    const silent = PROPERTIES.filter(({ schema }) => typeof schema['description'] !== 'string');
    expect(silent.map(({ path }) => path.join('.'))).toEqual([]);
    for (const { schema } of PROPERTIES) expect(schema['description']).toMatch(/^\S.{0,148}[^\s.]$/);
  });

  test('lists the built-in balancers and faults, and allows other fault names', () => {
    const choices = (...path: string[]) => {
      const found = PROPERTIES.find((property) => property.path.join('.') === path.join('.'))!;
      return found.schema['anyOf'] as { enum?: readonly string[]; pattern?: string; anyOf?: { enum?: string[] }[] }[];
    };
    const [policy] = choices('client', 'balancer');
    expect(policy!.anyOf![0]!.enum).toEqual(balancers.map(({ name }) => name));
    expect(choices('faults', 'action')[0]!.enum).toEqual(faults.map(({ name }) => name));
    expect(choices('faults', 'action').some(({ pattern }) => pattern !== undefined)).toBe(true);
  });
});
