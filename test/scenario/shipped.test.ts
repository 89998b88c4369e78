import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, test } from 'vitest';
import { toJson } from '../../src/report/json.js';
import { jsonSchema, parseScenario } from '../../src/scenario/index.js';

const FOLDER = new URL('../../scenarios/', import.meta.url);
const SHIPPED = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.yaml'));

describe('the scenarios that ship', () => {
  test.each(SHIPPED)('%s is fine, without a warning, and named like its file', (file) => {
    const parsed = parseScenario(readFileSync(new URL(file, FOLDER)), file);
    expect(parsed.ok ? [] : parsed.errors).toEqual([]);
    expect(parsed.ok && parsed.warnings).toEqual([]);
    expect(parsed.ok && `${parsed.scenario.name}.yaml`).toMatch(new RegExp(`${basename(file)}$`));
  });
});

/* After a change of the schema: npm run --silent build && node dist/main.js schema > schema/scenario.schema.json */
test('schema/scenario.schema.json is current', () => {
  const committed = readFileSync(new URL('../../schema/scenario.schema.json', import.meta.url), 'utf8');
  expect(committed).toBe(toJson(jsonSchema()));
});
