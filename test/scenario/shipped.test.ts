import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { toJson } from '../../src/report/json.ts';
import { jsonSchema, parseScenario } from '../../src/scenario/index.ts';

const FOLDER = new URL('../../scenarios/', import.meta.url);
const SHIPPED = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.yaml'));

describe('built-in scenarios', () => {
  test.each(SHIPPED)('%s parses without warnings and is named after its file', (file) => {
    const parsed = parseScenario(readFileSync(new URL(file, FOLDER)), file);
    expect(parsed.ok ? [] : parsed.errors).toEqual([]);
    expect(parsed.ok && parsed.warnings).toEqual([]);
    expect(parsed.ok && `${parsed.scenario.name}.yaml`).toMatch(new RegExp(`${basename(file)}$`));
  });
});

/* After a change of the schema: npm run --silent build && node dist/main.js schema > schema/scenario.schema.json */
test('schema/scenario.schema.json is up to date', () => {
  const committed = readFileSync(new URL('../../schema/scenario.schema.json', import.meta.url), 'utf8');
  expect(committed).toBe(toJson(jsonSchema()));
});

describe('the JSON Schema, compiled by Ajv,', { tags: 'long' }, () => {
  let validate: ValidateFunction;
  beforeAll(() => {
    // This throws if the schema itself is invalid.
    validate = new Ajv2020({ strictTypes: true }).compile(jsonSchema());
  });

  test.each(SHIPPED)('accepts %s', (file) => {
    validate(parse(readFileSync(new URL(file, FOLDER), 'utf8')));
    expect(validate.errors).toBeNull();
  });

  test.each([
    ['cluster: { membres: 3 }', '/cluster'],
    ['stop: { after: 5 }', '/stop/after'],
    ['faults: [{ at: 1s, action: packet-loss, target: m1, ratio: 40 }]', '/faults/0/ratio'],
  ])('rejects %s', (line, instancePath) => {
    validate(parse(`name: a\nworkload: { kind: sequential, operations: put, count: 5 }\n${line}`));
    expect(validate.errors).toContainEqual(expect.objectContaining({ instancePath }));
  });
});
