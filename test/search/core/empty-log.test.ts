import { expect, test } from 'vitest';
import { Stream } from '../../../src/engine/index.ts';
import { drawCluster } from '../../../src/search/core/random-cluster.ts';
import type { CoreSettings } from '../../../src/search/core/schedule.ts';
import { replaySchedule } from '../../../src/search/counterexample.ts';
import { parseGreeting } from '../../../src/tools/check/greeting.ts';
import { Script } from './script.ts';

test.each<[Partial<CoreSettings>, string]>([
  [{ emptyLog: true }, '1 entry after 0/0'],
  [{}, '1 entry after 1/1'],
])('with the settings %o, the first MsgApp has %s', (settings, text) => {
  const { trace, violation } = replaySchedule(new Script(settings).healed);
  expect(violation).toBeUndefined();
  expect(trace.find((row) => row.text.startsWith('MsgApp'))?.text).toContain(text);
});

test.each([
  ['etcdsim-raft 2 v3.7.0', 'etcd-io/raft v3.7.0', false],
  ['etcdsim-raft 3 {"name": "mine"}', 'mine', false],
  ['etcdsim-raft 2 at /my raft {"has": ["EmptyLog"]}', 'etcd-io/raft at /my raft', true],
  ['etcdsim-raft 3 {"name": "mine", "has": ["EmptyLog"]}', 'mine', true],
])('the greeting %s identifies the program as %s (some logs start empty: %s)', (line, title, isOptedIn) => {
  const greeting = parseGreeting(line);
  if (typeof greeting === 'string') throw new Error(greeting);
  expect(greeting.title).toBe(title);
  const draws = new Stream('starts');
  const starts = Array.from({ length: 40 }, () => drawCluster(draws, { lacks: greeting.lacks }).settings.emptyLog);
  expect(new Set(starts)).toEqual(new Set([false, isOptedIn]));
});
