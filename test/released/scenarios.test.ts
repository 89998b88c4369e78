import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { parseScenario } from '../../src/scenario/index.ts';
import { releasesWith } from './released.ts';

/*
 * Users refer to built-in scenarios in scripts and papers, so a name must always denote the same experiment. Its comments and its
 * description may change. A different experiment gets a new name.
 */

/** These experiments depend on a former default, which they now set explicitly: an empty store, a cold start, a slow return or early compaction. */
const SPELLED_OUT: Readonly<Record<string, string>> = {
  'latency-open-loop': 'existing-keys',
  'balancer-dead-leader': 'cold-start',
  'balancer-false-positive': 'cold-start',
  'overtaken-change': 'keep-log-for-snapshots',
  'slow-return': 'patch',
};

/** This one describes the machine of a measurement, whose `speed` changes with the unit of the CPU costs. */
const RECALIBRATED = 'reproduce/costs';

const snapshotOf = (release: string) => new URL(`${release}/shipped.json.gz`, import.meta.url);

/** Most releases have the same text, and a large sweep is slow to parse. */
const meanings = new Map<string, object>();

function meaningOf(text: string): object {
  if (!meanings.has(text)) meanings.set(text, parsedMeaningOf(text));
  return meanings.get(text)!;
}

function parsedMeaningOf(text: string): object {
  const parsed = parseScenario(text, 'shipped.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return { ...parsed.scenario, description: '' };
}

describe.each(releasesWith('shipped.json.gz'))('the built-in scenarios of release %s', (release) => {
  const shipped: Record<string, string> = JSON.parse(gunzipSync(readFileSync(snapshotOf(release))).toString());

  test.each(Object.keys(shipped).filter((name) => name !== RECALIBRATED))(
    '%s still describes the same experiment',
    (name) => {
      const text = readFileSync(new URL(`../../scenarios/${name}.yaml`, import.meta.url), 'utf8');
      // `dial-first` is the start that 1.3.0 called `cold-start`.
      const today = shipped[name]!.includes('dial-first:') ? text : text.replace('dial-first:', 'cold-start:');
      const key = SPELLED_OUT[name];
      const wasDefault = key !== undefined && !shipped[name]!.includes(key);
      const asReleased = wasDefault ? today.replace(new RegExp(`^ +${key}:.*\n`, 'm'), '') : today;
      expect(meaningOf(asReleased)).toEqual(meaningOf(shipped[name]!));
    },
  );
});
