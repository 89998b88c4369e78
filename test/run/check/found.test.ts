import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runSchedule } from '../../../src/run/check/members/run.js';

const FOLDER = new URL('./found/', import.meta.url);

/** Schedules in which `check` once reported a violation, in the members or in the checker itself. */
test.each(readdirSync(FOLDER))('nothing is violated any more in %s', (file) => {
  const schedule = JSON.parse(readFileSync(new URL(file, FOLDER), 'utf8'));
  expect(runSchedule(schedule).violation).toBeUndefined();
});
