// @module-tag slow
/*
 * Pins the headline of each sweep that etcdsim once got wrong. The rules that choose a headline interact, so a change that corrects
 * one sweep often spoils another. scripts/comparing/headlines.ts has the sweeps, and says what is special about each.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { FIXED_SWEEPS, type Headline, headlineOf } from '../../../scripts/comparing/headlines.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

interface RightHeadline extends Omit<Headline, 'advice'> {
  readonly says?: RegExp;
  readonly neverSays?: RegExp;
}

const HEADLINES: Readonly<Record<string, RightHeadline>> = {
  'where-to-lead': { metric: 'Request latency', baseline: 'leader = m1', winners: ['baseline', 'baseline'] },
  'start-with-crash': {
    metric: 'Start-up time of Kubernetes 1.34',
    baseline: 'round robin',
    winners: ['none'],
    says: /Add replications to find out/,
  },
  'far-etcd': { metric: "Latency of users' calls", baseline: '150 ms one-way delay', winners: ['none'] },
  'hung-leader': {
    metric: 'Time without writes',
    baseline: 'round robin',
    winners: ['none'],
    says: /^Time without writes: undecided .* Add replications/,
  },
  deadline: {
    metric: 'Failed requests',
    baseline: 'round robin',
    winners: ['none', 'none', 'design'],
    says: /at 10 ms or 50 ms one-way delay, pick leader is 1\.4\d (to 1\.4\d )?times as fast/,
  },
  'all-fail': {
    metric: 'Failed requests',
    baseline: 'request-timeout = 1 s',
    winners: ['baseline'],
    neverSays: /fast/,
  },
  'one-with-users': { metric: 'API call latency', baseline: '"idle"', winners: ['none'] },
  peak: {
    metric: 'Leader changes',
    baseline: '100 ms one-way delay',
    winners: ['baseline', 'none'],
    says: /^Leader changes: 0 at 100 ms one-way delay, [1-9][\d.]* at 600 ms one-way delay, and 0 at 1200 ms/,
  },
};

test.each(FIXED_SWEEPS)(
  'the sweep $scenario.name has the right metric, axis and winners',
  async ({ scenario, options }) => {
    const file = join(emptyFolder(), 'sweep.yaml');
    writeFileSync(file, JSON.stringify(scenario));
    const { stdout } = await invoke('sweep', file, ...options, '--jobs', '1');

    const { says, neverSays, ...headline } = HEADLINES[scenario.name]!;
    const words = stdout.replace(/\s+/g, ' ');
    expect(headlineOf(stdout)).toMatchObject(headline);
    if (says !== undefined) expect(words).toMatch(says);
    if (neverSays !== undefined) expect(words).not.toMatch(neverSays);
  },
);
