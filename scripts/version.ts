// npm version VERSION: npm runs this script after updating package.json. It updates the other files that contain the version.

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));

function replace(file: string, pattern: RegExp, text: string): void {
  const before = readFileSync(file, 'utf8');
  if (before.search(pattern) < 0) throw new Error(`${file}: names no version`);
  writeFileSync(file, before.replace(pattern, text));
}

replace('CITATION.cff', /^version: .*$/m, `version: ${version}`);
replace('CITATION.cff', /^date-released: .*$/m, `date-released: ${new Date().toISOString().slice(0, 10)}`);
replace('balancer/internal/proxy/proxy.go', /^const Version = .*$/m, `const Version = "${version}"`);
