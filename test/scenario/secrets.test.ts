import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseScenario, runScenario } from '../../src/index.ts';
import { withoutScenarioSecrets } from '../../src/scenario/secrets.ts';
import { contentOf, emptyFolder, invoke } from '../cli/invoke.ts';

test.each([
  [
    '# from https://bob:pw@prom.example.org/api?token=1\nname: a\n',
    '# from https://***@prom.example.org/api?***\nname: a\n',
  ],
  ['name: a # bob:pw@prom:9090\r\nseed: 2\r\n', 'name: a # ***@prom:9090\r\nseed: 2\r\n'],
  [
    '\uFEFFa: { b: 1, # http://u:p@h\n  c: [] }\n---\n# http://u:p@h',
    '\uFEFFa: { b: 1, # http://***@h\n  c: [] }\n---\n# http://***@h',
  ],
])('the secrets in the comments of %j are hidden', (text, expected) => {
  expect(withoutScenarioSecrets(text)).toBe(expected);
});

test.each([
  'description: |\n  # https://example.org/docs\nname: a # b\n',
  'prefix: user:1@example.org\n',
  'description: "Outage at 10:30@eu-west.\\nAsk mailto:ops@example.org"\n',
  '# https://example.org/docs, by me@example.org, with etcd:v3.6@sha256:12ab\nname: a\n',
])('%j stays as it is', (text) => {
  expect(withoutScenarioSecrets(text)).toBe(text);
});

const ADDRESS = 'https://bob:pw@prom.example.org/graph?token=1';
const HIDDEN_URL = 'https://***@prom.example.org/graph?***';

test.each([
  [`description: see ${ADDRESS}, or ask`, { description: `see ${HIDDEN_URL}, or ask` }],
  [`description: >\n  see\n  ${ADDRESS}\nname: a`, { description: `see ${HIDDEN_URL}\n`, name: 'a' }],
  [`description: |\n  # bob:pw@prom:9090\nname: a`, { description: '# ***@prom:9090\n', name: 'a' }],
  [`description: 'it''s ${ADDRESS}'`, { description: `it's ${HIDDEN_URL}` }],
  [JSON.stringify({ description: `"${ADDRESS}"\nbob:pw@prom` }), { description: `"${HIDDEN_URL}"\n***@prom` }],
  [JSON.stringify({ description: ADDRESS }).replaceAll('/', '\\/'), { description: HIDDEN_URL }],
  ['description: bob:pw@prom:9090\n  has it', { description: '***@prom:9090 has it' }],
  [`a: { etcd-name: ${ADDRESS}, b: [${ADDRESS}] }`, { a: { 'etcd-name': HIDDEN_URL, b: [HIDDEN_URL] } }],
  [`cases:\n  ${ADDRESS}: {}`, { cases: { [HIDDEN_URL]: {} } }],
])('the secrets in the keys and values of %j are hidden', (text, expected) => {
  expect(parse(withoutScenarioSecrets(text))).toEqual(expected);
});

test('a result of the library has no secret of the description', () => {
  const scenario = parseScenario(
    `name: a\ndescription: ${ADDRESS}\nworkload: { kind: sequential, operations: put, count: 1 }`,
  );
  expect(runScenario(scenario).result.manifest.scenario).toMatchObject({ description: HIDDEN_URL });
});

test('no file has a secret of the description, even if release 2.2.0 has stored it', { tags: 'long' }, async () => {
  const file = join(emptyFolder(), 'a.yaml');
  writeFileSync(
    file,
    'name: a\ndescription: https://bob:not-a-password@host\nworkload: { kind: sequential, operations: put, count: 1 }',
  );
  const stored = fileURLToPath(new URL('stored-2.2.0/renamed', import.meta.url));
  for (const command of [
    ['run', file],
    ['sweep', file, '--vary', 'members=1,3', '--jobs', '1'],
    ['merge', stored],
  ]) {
    const out = emptyFolder();
    expect((await invoke(...command, '--out', out)).exitCode).toBe(0);
    expect(contentOf(out)['manifest.json']).toContain('https://***@');
    expect(JSON.stringify(contentOf(out))).not.toContain('not-a-password');
  }
});
