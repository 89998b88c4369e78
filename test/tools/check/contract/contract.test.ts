// @module-tag long
import { describe, expect, it } from 'vitest';
import { balancers } from '../../../../src/model/client/balancers/index.ts';
import { roundRobin } from '../../../../src/model/client/balancers/round-robin.ts';
import type { PickerPolicy } from '../../../../src/model/client/index.ts';
import { checkPolicy, RULE_IDS } from '../../../../src/tools/check/contract/suite.ts';
import { contractOf } from './contract.ts';

describe.each(balancers.map((policy) => [policy.name, policy] as const))('the balancer %s', (_name, policy) => {
  contractOf(policy);
});

describe.each([
  ['grpc-1.7', { 'unhealthy-time': '500ms' }],
  ['pick-first', { shuffle: true }],
  ['outlier-detection', { child: 'grpc-1.0', interval: '1s', 'base-ejection': '2s' }],
  ['outlier-detection', { child: 'leader-aware', interval: '1s', 'base-ejection': '2s' }],
  ['weighted-round-robin', { blackout: '0s' }],
])('the balancer %s with %j', (name, options) => {
  contractOf(
    balancers.find((policy) => policy.name === name),
    { options, randomPlans: 1 },
  );
});

/** Round robin with one thing wrong. */
function broken(change: Partial<PickerPolicy>): PickerPolicy {
  return { ...roundRobin, name: 'broken', ...change } as PickerPolicy;
}

const base = roundRobin as PickerPolicy;
let chosenOnce = 0;

/** For each rule, one or more policies that violate it without violating an earlier rule. */
const BREAKERS: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  B1: {
    'is a function': () => {},
    'has no name': broken({ name: '' }),
    'has capitals in its name': broken({ name: 'RoundRobin' }),
    'has no newPicker': { name: 'x', summary: 'x' },
    'sets newPicker to a number': { ...base, newPicker: 3 },
    'has an option without a description': broken({ options: { fast: '' as never } }),
  },
  B2: {
    'returns nothing from pick': broken({ newPicker: () => ({ pick: () => undefined as never }) }),
    'returns an unknown kind of result': broken({ newPicker: () => ({ pick: () => ({ kind: 'maybe' }) as never }) }),
    'completes a pick without a subconnection': broken({
      newPicker: () => ({ pick: () => ({ kind: 'complete' }) as never }),
    }),
    'drops a call without an error': broken({ newPicker: () => ({ pick: () => ({ kind: 'drop' }) as never }) }),
    'returns no picker': broken({ newPicker: () => undefined as never }),
    'sets a timer with a fractional delay': broken({
      newPicker(ready, env, shared, memory) {
        env.after(0.5, () => {});
        return base.newPicker(ready, env, shared, memory);
      },
    }),
  },
  B3: {
    'picks a subconnection that is not ready': broken({
      remember: (channel) => ({ all: channel.subconnections }),
      newPicker: (_ready, _env, _shared, memory) => ({
        pick: () => ({ kind: 'complete', subconnection: (memory as { all: never[] }).all[0]! }),
      }),
    }),
    'picks a copy of a subconnection': broken({
      newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: { ...ready[0]! } }) }),
    }),
  },
  B4: {
    'throws in pick': broken({
      newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ready[2]!.endpoint as never }) }),
    }),
    'throws when only one subconnection is ready': broken({
      newPicker(ready, env, shared, memory) {
        if (ready.length === 1) throw new Error('alone');
        return base.newPicker(ready, env, shared, memory);
      },
    }),
    'throws in a timer': broken({
      shared: (env) => env.after(1000, () => (undefined as unknown as { x(): void }).x()),
    }),
  },
  B5: {
    'reads the clock in an endless loop': broken({
      newPicker: (_ready, env) => ({
        pick() {
          while (env.nowUs >= 0);
          return { kind: 'queue' };
        },
      }),
    }),
  },
  B6: {
    'queues everything': broken({ newPicker: () => ({ pick: () => ({ kind: 'queue' }) }) }),
    'never dials': broken({ remember: () => ({ start: () => {} }) }),
    'waits only for the first member': broken({
      newPicker: (ready, env) => ({
        pick() {
          const first = ready.find(({ endpoint }) => endpoint === env.endpoints[0]);
          return first === undefined ? { kind: 'queue' } : { kind: 'complete', subconnection: first };
        },
      }),
    }),
  },
  B7: {
    'drops all writes once a connection has broken': broken({
      remember: () => ({ broke: false, stateChanged() {} }),
      newPicker(ready, env, shared, memory) {
        const kept = memory as { broke: boolean; most?: number };
        kept.most = Math.max(kept.most ?? 0, ready.length);
        if (ready.length < kept.most) kept.broke = true;
        const picker = base.newPicker(ready, env, shared, memory);
        const error = { kind: 'error', code: 'Unavailable', text: 'broken once' } as const;
        return { pick: (call) => (kept.broke && call.mutation ? { kind: 'drop', error } : picker.pick(call)) };
      },
    }),
  },
  B8: {
    'keeps state between runs': broken({
      newPicker: (ready) => ({
        pick: () => ({ kind: 'complete', subconnection: ready[Math.floor(chosenOnce++ / 1009) % ready.length]! }),
      }),
    }),
  },
  B9: {
    'uses Math.random': broken({
      newPicker: (ready) => ({
        pick: () => ({ kind: 'complete', subconnection: ready[Math.floor(Math.random() * ready.length)]! }),
      }),
    }),
    'uses Date.now': broken({
      newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ready[Date.now() % ready.length]! }) }),
    }),
    'uses setTimeout': broken({
      shared: () => setTimeout(() => {}, 0),
    }),
  },
  B10: {
    'reorders the list of ready subconnections': broken({
      newPicker(ready, env, shared, memory) {
        (ready as unknown as never[]).reverse();
        return base.newPicker(ready, env, shared, memory);
      },
    }),
    'modifies a subconnection': broken({
      newPicker(ready, env, shared, memory) {
        Object.assign(ready[0]!, { used: 1 });
        return base.newPicker(ready, env, shared, memory);
      },
    }),
  },
  B11: {
    'polls an unknown endpoint': broken({ shared: (env) => env.askStatus('m9', 1000, () => {}) }),
    'dials an unknown endpoint': broken({ remember: (channel) => ({ start: () => channel.connect('m9') }) }),
  },
  B12: {
    'polls ten times a second': broken({
      shared(env) {
        const poll = (): void => {
          for (const endpoint of env.endpoints) env.askStatus(endpoint, 1_000_000, () => {});
          env.after(100_000, poll);
        };
        poll();
      },
    }),
    'polls before each call': broken({
      newPicker(ready, env, shared, memory) {
        const picker = base.newPicker(ready, env, shared, memory);
        return {
          pick(call) {
            env.askStatus(ready[0]!.endpoint, 1_000_000, () => {});
            return picker.pick(call);
          },
        };
      },
    }),
  },
  B13: {
    'starts a timer for every call': broken({
      newPicker(ready, env, shared, memory) {
        const picker = base.newPicker(ready, env, shared, memory);
        return {
          pick(call) {
            env.after(60_000_000, () => {});
            return picker.pick(call);
          },
        };
      },
    }),
  },
  B14: {
    'queues every watch after the first': broken({
      remember: () => ({ seen: 0 }),
      newPicker(ready, env, shared, memory) {
        const picker = base.newPicker(ready, env, shared, memory);
        return {
          pick(call) {
            if (call.kind === 'watch' && (memory as { seen: number }).seen++ > 0) return { kind: 'queue' };
            return picker.pick(call);
          },
        };
      },
    }),
  },
};

describe.each(RULE_IDS)('balancer rule %s', (rule) => {
  it.each(Object.entries(BREAKERS[rule]!))('is the only rule violated by a policy that %s', (_name, policy) => {
    const verdicts = checkPolicy(policy, { randomPlans: 0 });
    const found = verdicts.filter(({ result }) => result === 'failed');
    expect(found.map((verdict) => verdict.rule)).toEqual([rule]);
    expect(found[0]!.text).not.toBe('');
  });
});

describe('a declared exception to a balancer rule', () => {
  it('is shown with its reason instead of a verdict', () => {
    const queueing = broken({
      newPicker: () => ({ pick: () => ({ kind: 'queue' }) }),
      exceptions: { B6: 'a test', B7: 'a test', B14: 'a test' },
    });
    const verdicts = checkPolicy(queueing, { randomPlans: 0 });
    expect(verdicts.filter(({ result }) => result !== 'passed').map(({ rule, text }) => [rule, text])).toEqual([
      ['B6', 'a test'],
      ['B7', 'a test'],
      ['B14', 'a test'],
    ]);
  });
});
