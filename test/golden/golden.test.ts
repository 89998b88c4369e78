import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { recordPerLine } from '../../scripts/record-per-line.ts';
import { type RunResult, runScenario } from '../../src/run/index.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { expectVerdict, falseClaims } from '../explain/verdict/claims.ts';
import { recorded } from '../page/recorded.ts';

/*
 * Compares the result of each built-in scenario, run with its own seed, byte for byte with its golden file.
 * If a change is meant to alter results, run `npm run generate` and explain the differences in the commit message.
 */

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const names = readdirSync(`${ROOT}scenarios`)
  .filter((file) => file.endsWith('.yaml'))
  .map((file) => file.slice(0, -'.yaml'.length))
  .sort();

/** Runs the scenario without observers. */
function unwatched(name: string): RunResult {
  const parsed = parseScenario(readFileSync(`${ROOT}scenarios/${name}.yaml`), `${name}.yaml`, { sweep: 'ignored' });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return runScenario(parsed.scenario, { replication: 0, document: parsed.document, version: 'golden' }).result;
}

/** The playground, which observes these runs, also measures the breakdown of every start-up. */
const BREAKDOWN = /^(breakdown_|sequential_requests$)/;

/** Serialises a result without the breakdown and without the manifest, which contains the scenario itself. */
function asText({ manifest: _manifest, ...result }: RunResult): string {
  const metrics = Object.entries(result.metrics).filter(([name]) => !BREAKDOWN.test(name));
  return recordPerLine({ ...result, metrics: Object.fromEntries(metrics) });
}

/** The expected summary, and part of the expected reason, for some of the built-in scenarios. */
const EXPECTED_VERDICTS = new Map<string, readonly [answer: string | RegExp, reason: string]>([
  ['leader-crash', [/^The control plane is up after \d+ s\.$/, 'was elected at']],
  ['hello', ['A request takes 46 ms.', '32 ms through the leader and 53 ms through a follower.']],
  ['balancer-recovery', [/^No write succeeded for/, 'requests failed']],
  ['balancer-lost-third', [/^\d+ of 900 requests failed\.$/, 'all to m2']],
  ['forecast-recorded', ['There are no requests.', 'm3 leads']],
  ['out-of-memory', [/ran out of memory\.$/, 'killed at the limit of']],
  ['full-database', [/^No write succeeded for/, 'exceeded its quota']],
  ['kubernetes-full-quota', [/^No (controller manager|scheduler).* for [\d.]+ s\.$/, 'could not renew']],
]);

/** Runs that take several seconds are not repeated, except for one Kubernetes scenario. */
function isRepeated(name: string, events: number): boolean {
  return name.startsWith('kubernetes-') ? name === 'kubernetes-restart' : events < 1_000_000;
}

/** These scenarios check determinism in `npm test`. The others run only with the long tests. */
const SHORT = /^(hello|leader-crash|balancer-)/;

describe.each(names)('the scenario %s', (name) => {
  it('matches its golden file and has a correct verdict', {
    tags: SHORT.test(name) ? [] : ['long'],
  }, async () => {
    const run = recorded(readFileSync(`${ROOT}scenarios/${name}.yaml`, 'utf8'));
    await expect(asText(run.result)).toMatchFileSnapshot(`./${name}.json`);
    if (isRepeated(name, run.events)) expect(asText(unwatched(name))).toBe(asText(run.result));
    expect(falseClaims(run)).toEqual([]);
    const verdict = EXPECTED_VERDICTS.get(name);
    if (verdict !== undefined) expectVerdict(run, verdict);
  });
});

it('every expected verdict belongs to a built-in scenario', () => {
  expect(names).toEqual(expect.arrayContaining([...EXPECTED_VERDICTS.keys()]));
});
