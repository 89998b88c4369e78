/*
 * Fails if a library that etcdsim bundles has a known vulnerability:
 *
 *     npm audit --json | node scripts/audit-bundled.ts
 *
 * The bundled libraries are development dependencies, so a user's own `npm audit` cannot see them. This script takes their names
 * from the licence notices of the build, and ignores the findings about tools that only build or test.
 */
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';

/** Each file has one title per package, such as `yaml 2.9.1 (ISC)`. */
const NOTICES = ['../dist/program/licenses.md', '../dist/playground/index.html'];
const TITLE = /(?:^## |<summary>)(\S+) \d+\.\d+\.\d+/gm;

/** What `npm audit --json` prints. If it fails, it prints only a message. */
interface AuditReport {
  readonly vulnerabilities?: Readonly<Record<string, Vulnerability>>;
  readonly message?: string;
}

interface Vulnerability {
  readonly name: string;
  readonly severity: string;
  /** Advisories, and the names of vulnerable dependencies. */
  readonly via: readonly ({ readonly url: string } | string)[];
}

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const shipped = new Set(Object.keys(JSON.parse(read('../package.json')).dependencies));
for (const path of NOTICES) for (const [, name] of read(path).matchAll(TITLE)) shipped.add(name!);

const { vulnerabilities, message }: AuditReport = JSON.parse((await text(process.stdin)) || '{}');
if (vulnerabilities === undefined) {
  console.error(`error: expected the report of npm audit --json, found ${message ?? 'none'}`);
  process.exit(2);
}

const affected = Object.values(vulnerabilities).filter(({ name }) => shipped.has(name));
for (const { name, severity, via } of affected) {
  const causes = via.map((each) => (typeof each === 'string' ? `through ${each}` : each.url));
  console.log(`${name} (${severity}): ${causes.join(', ')}`);
}
console.log(`${affected.length} of ${shipped.size} shipped libraries have a known vulnerability`);
process.exitCode = affected.length > 0 ? 1 : 0;
