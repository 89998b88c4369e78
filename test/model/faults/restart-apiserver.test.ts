import { describe, expect, test } from 'vitest';
import { explainRun, parseScenario, runScenario } from '../../../src/index.ts';
import { parseScenario as parseWithProblems } from '../../../src/scenario/index.ts';

const RESTART = { at: '1s', action: 'restart-apiserver' };
const KUBERNETES = { kind: 'kubernetes', version: '1.34', nodes: 0, probe: { updates: '5/s' } };

function text(faults: readonly object[], sections: object = {}): string {
  const usual = { cluster: { leader: 'm1' }, workload: KUBERNETES, stop: { after: '10s' } };
  return JSON.stringify({ name: 'restart', 'allow-quorum-loss': true, faults, ...usual, ...sections });
}

function timeOf(note: string, scenario: string): number | undefined {
  const { timeline } = runScenario(parseScenario(scenario)).result;
  return timeline.find((each) => each.text === note)?.timeMs;
}

describe('restart-apiserver', { tags: 'long' }, () => {
  test('is blamed for the failed calls by experiment, and no member is', () => {
    const prefill = { size: '200MB', keys: 2000, prefix: '/registry/pods/default/' };
    const { verdict } = explainRun(parseScenario(text([{ ...RESTART, kill: true }], { cluster: { prefill } })));
    expect(verdict.cause).toMatch(/The API server restart .* caused the outage/);
    expect(JSON.stringify(verdict)).toContain('requests failed at once');
  });

  test('an outage is not explained by a request of the killed process', () => {
    const kills = ['1s', '3s'].map((at) => ({ ...RESTART, at, kill: true }));
    const { verdict } = explainRun(parseScenario(text(kills, { stop: { after: '25s' } })));
    expect(JSON.stringify(verdict)).toContain('requests failed at once');
  });

  test('without kill, waits for the grace period of 30 s first', () => {
    const [killed, graceful] = [true, false].map((kill) =>
      timeOf('end of restart-apiserver', text([{ ...RESTART, kill }], { stop: { after: '40s' } })),
    );
    expect(Math.abs(graceful! - killed! - 30_000)).toBeLessThanOrEqual(1000);
  });

  test('is injected while etcd has no leader', () => {
    const crash = { at: '900ms', action: 'crash', target: 'm1' };
    expect(timeOf('apiserver1 is killed', text([crash, { ...RESTART, kill: true }]))).toBe(1000);
  });

  test('counts as not injected without a Kubernetes cluster', () => {
    const { metrics } = runScenario(parseScenario(text([RESTART], { workload: { kind: 'idle' } }))).result;
    expect(Object.keys(metrics)).toContain('not_injected: faults[0] (restart-apiserver at 1 s)');
  });
});

describe('a scenario with restart-apiserver', () => {
  test.each([
    ['no problem without a target', RESTART, {}, []],
    [
      'an error for an API server that does not exist',
      { ...RESTART, apiserver: 2 },
      {},
      ['error: faults[0].apiserver'],
    ],
    ['a warning for a member as the target', { ...RESTART, target: 'm2' }, {}, ['warning: faults[0].target']],
    ['a warning for another workload', RESTART, { workload: { kind: 'idle' } }, ['warning: faults[0].action']],
    ['an error if another fault has no target', { ...RESTART, action: 'crash' }, {}, ['error: faults[0].target']],
  ])('has %s', (_, fault, sections, expected) => {
    const parsed = parseWithProblems(text([fault], sections), 'restart.yaml');
    const [kind, problems] = parsed.ok ? ['warning', parsed.warnings] : ['error', parsed.errors];
    expect(problems.map(({ path }) => `${kind}: ${path}`)).toEqual(expected);
  });
});
