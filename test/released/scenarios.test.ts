import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { parseScenario } from '../../src/scenario/index.js';
import { releasesWith } from './released.js';

/*
 * People name shipped scenarios in their scripts and papers. So a name stands for one experiment for good; its comments and its
 * description may change. A different experiment gets a new name.
 */

/** These experiments depend on what was once a default, and now have to say it: an empty store, a cold start, or a slow return. */
const SPELLED_OUT: Readonly<Record<string, string>> = {
  'latency-open-loop': 'existing-keys',
  'balancer-dead-leader': 'cold-start',
  'balancer-false-positive': 'cold-start',
  'slow-return': 'patch',
};

const snapshotOf = (release: string) => new URL(`${release}/shipped.json.gz`, import.meta.url);

function meaningOf(text: string) {
  const parsed = parseScenario(text, 'shipped.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return { ...parsed.scenario, description: '' };
}

describe.each(releasesWith('shipped.json.gz'))('what %s shipped', (release) => {
  const shipped: Record<string, string> = JSON.parse(gunzipSync(readFileSync(snapshotOf(release))).toString());

  test.each(Object.keys(shipped))('%s means the same', (name) => {
    const text = readFileSync(new URL(`../../scenarios/${name}.yaml`, import.meta.url), 'utf8');
    // `dial-first` is the start that 1.3.0 called `cold-start`.
    const today = shipped[name]!.includes('dial-first:') ? text : text.replace('dial-first:', 'cold-start:');
    const key = SPELLED_OUT[name];
    const wasDefault = key !== undefined && !shipped[name]!.includes(key);
    const asReleased = wasDefault ? today.replace(new RegExp(`^ +${key}:.*\n`, 'm'), '') : today;
    expect(meaningOf(asReleased)).toEqual(meaningOf(shipped[name]!));
  });
});
