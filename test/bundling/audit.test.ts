import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { spawnSync } from '../processes.ts';

const SCRIPT = fileURLToPath(new URL('../../scripts/audit-bundled.ts', import.meta.url));
const reportOn = (name: string) => ({ vulnerabilities: { [name]: { name, severity: 'high', via: ['other'] } } });

test.each([
  ['a library of the program', reportOn('commander'), 1],
  ['a library of the playground', reportOn('@codemirror/view'), 1],
  ['a tool for tests', reportOn('playwright-core'), 0],
  ['an audit that has failed', { message: '405 Method Not Allowed' }, 2],
])('the audit of bundled libraries exits with the right code for a report on %s', (_, report, exitCode) => {
  expect(spawnSync(process.execPath, [SCRIPT], { input: JSON.stringify(report) }).status).toBe(exitCode);
});
