// @module-tag long
/* Bugs in code that runs only for second attempts, rare guards or quiet clusters. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { withDecisions } from '../../src/checking/mutants/mutant.ts';
import type { MemberOverrides } from '../../src/model/etcd/index.ts';
import { WatchHub } from '../../src/model/etcd/storage/index.ts';
import { etcdRules } from '../../src/model/raft/rules.ts';
import type { Message } from '../../src/model/raft/types.ts';
import { explore } from '../../src/search/explore.ts';
import { counterexampleOf } from '../../src/search/search.ts';

const CORE_SEARCH = { seed: '1', runs: 0, coreRuns: 12_000 };
const bug = (overrides: MemberOverrides) => ({ name: 'test', source: '', property: '', overrides });

test('the search detects a campaign on MsgTimeoutNow that ignores unapplied membership changes', {
  tags: 'slow',
}, async () => {
  let isTransfer = false;
  const noting = withDecisions(() => ({
    step(raw, message) {
      isTransfer = message.type === 'MsgTimeoutNow';
      raw.step(message);
      isTransfer = false;
    },
  }));
  const mutant = bug(() => ({
    ...noting(),
    rules: { ...etcdRules, mustApplyBeforeCampaign: (raft) => !isTransfer && etcdRules.mustApplyBeforeCampaign(raft) },
  }));
  expect((await explore({ ...CORE_SEARCH, mutant })).found).toBeDefined();
});

test('a short search redelivers every type of forwarded request after a newer request', { tags: 'slow' }, async () => {
  const repeated = new Set<string>();
  const noting = withDecisions(() => {
    const received: Message[] = [];
    return {
      step(raw, message) {
        if (!received.includes(message)) received.push(message);
        else if (received.findLast(({ type }) => type === message.type) !== message) repeated.add(message.type);
        raw.step(message);
      },
    };
  });
  await explore({ ...CORE_SEARCH, coreRuns: 1500, mutant: bug(noting) });
  expect([...repeated]).toEqual(expect.arrayContaining(['MsgReadIndex', 'MsgProp', 'MsgTransferLeader']));
});

test('the search detects a member that ignores progress requests', async () => {
  const spy = vi.spyOn(WatchHub.prototype, 'progress').mockReturnValue(false);
  onTestFinished(() => spy.mockRestore());
  const { found } = await explore({ seed: '1', runs: 4, coreRuns: 0 });
  expect(found?.violation.text).toMatch(/^m\d has served no progress request/);
});

test('a livelock counterexample names the repeating messages and reports whether shrinking finished', {
  tags: 'slow',
}, async () => {
  const options = { ...CORE_SEARCH, without: ['send-current-snapshot'], version: 'test' } as const;
  const { found } = await explore(options);
  const { counterexample, isCutShort } = await counterexampleOf(found!, options);
  expect(counterexample.violation.text).toMatch(/repeats without end: .*m\d -> m\d MsgSnap \(index \d+, voters/);
  expect(counterexample.steps.length).toBeLessThanOrEqual(20);
  expect(isCutShort).toBe(false);
  expect((await counterexampleOf(found!, { ...options, stop: () => true })).isCutShort).toBe(true);
});

test('the search detects a watcher that skips a revision between two catch-up batches', async () => {
  const hub = WatchHub.prototype as unknown as { catchUp(watcher: { nextRevision: number }): void };
  const { catchUp } = hub;
  const spy = vi.spyOn(hub, 'catchUp').mockImplementation(function (this: unknown, watcher) {
    const before = watcher.nextRevision;
    catchUp.call(this, watcher);
    if (watcher.nextRevision > before) watcher.nextRevision++;
  });
  onTestFinished(() => spy.mockRestore());
  const { found } = await explore({ seed: '1', runs: 200, coreRuns: 0 });
  expect(found?.violation.property).toBe('Watch Reliable');
});
