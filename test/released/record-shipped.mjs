// Stores the scenarios that a release shipped, by name, for scenarios.test.ts.
//
//     node test/released/record-shipped.mjs CHECKOUT/scenarios test/released/VERSION-COMMIT
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

const [scenarios, release] = process.argv.slice(2);
const files = readdirSync(scenarios, { recursive: true }).filter((file) => file.endsWith('.yaml'));
const shipped = {};
for (const file of files.sort()) {
  shipped[file.slice(0, -'.yaml'.length).replaceAll('\\', '/')] = readFileSync(join(scenarios, file), 'utf8');
}
writeFileSync(join(release, 'shipped.json.gz'), gzipSync(JSON.stringify(shipped)));
