// npm version VERSION: npm runs this script after updating package.json. It updates the other files that contain the version.
//
// The manifests in results/ say which version reproduces those results: npm run results -- --check. A dated study keeps the version
// with which it was measured.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DATED_STUDIES } from './result-sources.ts';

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
const results = readdirSync('results', { recursive: true, encoding: 'utf8' }).filter(
  (file) => /(^|[/.])manifest\.json$/.test(file) && !(dirname(file) in DATED_STUDIES),
);
// The embedded scenarios contain etcd and Kubernetes versions. Those have only two components, so they do not match.
for (const file of results) replace(`results/${file}`, /(?<="version": ?")\d+\.\d+\.\d+(?=")/g, version);
