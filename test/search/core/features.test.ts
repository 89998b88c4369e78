import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Stream } from '../../../src/engine/index.ts';
import { CALLS } from '../../../src/search/core/comparison/protocol.ts';
import { FEATURE_NAMES, type FeatureName, featureNeededBy } from '../../../src/search/core/features.ts';
import { drawCluster } from '../../../src/search/core/random-cluster.ts';
import { runRandomWalk } from '../../../src/search/core/run.ts';
import type { CoreStep } from '../../../src/search/core/schedule.ts';

/** The features that 30 random runs use. Each run has to recover. */
function featuresUsed(lacks: readonly FeatureName[]): FeatureName[] {
  const schedules = Array.from({ length: 30 }, (_, run) => {
    const drawn = { ...drawCluster(new Stream(`features/${run}`), { lacks }), healsWithout: 0 };
    const steps: CoreStep[] = [];
    expect(runRandomWalk(drawn, { lacks, onStep: (step) => steps.push(step) }).violation).toBeUndefined();
    return { ...drawn, steps };
  });
  return FEATURE_NAMES.filter((name) => schedules.some((schedule) => featureNeededBy(schedule, [name])));
}

test('random runs use every Raft feature except those that the implementation lacks', { tags: 'long' }, () => {
  // No schedule needs StableLeader, which only adds properties.
  expect(featuresUsed([])).toEqual(FEATURE_NAMES.filter((name) => name !== 'StableLeader'));
  expect(featuresUsed(FEATURE_NAMES)).toEqual([]);
  expect(featuresUsed(FEATURE_NAMES.filter((name) => name !== 'ConfChange'))).toEqual(['ConfChange']);
});

test('the Raft protocol reference lists every feature and every call number', () => {
  const page = readFileSync('driver/raft/README.md', 'utf8');
  for (const name of FEATURE_NAMES) expect(page).toContain(`\`${name}\``);
  for (const [i, name] of Object.keys(CALLS).entries()) expect(page).toContain(`| ${i} | \`${name}\``);
});
