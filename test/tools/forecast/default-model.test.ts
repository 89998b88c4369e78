// @module-tag long
import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { invoke } from '../../cli/invoke.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const DELAY = '[{ at: 3s, action: egress-delay, target: leader, delay: 300ms }]';

test.each([
  '{ kind: kube-apiserver-init, version: "1.20" }',
  '{ kind: kube-apiserver-init, version: "1.36" }',
  '{ kind: kubernetes, nodes: 20 }',
  '{ kind: kubernetes, nodes: 0 }',
])('the default model replaces a delayed leader within three scrapes and keeps a healthy leader: %s', (workload) => {
  const transfersMs = (faults: string) => {
    const text = `name: default
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: pick-leader-forecast }
workload: ${workload}
faults: ${faults}
stop: { after: 60s }`;
    const { timeline } = runScenario(resolved(text), OPTIONS).result;
    return timeline.filter((each) => each.text.includes('leadership goes to')).map(({ timeMs }) => timeMs);
  };
  expect(transfersMs('[]')).toEqual([]);
  expect(transfersMs(DELAY)[0]).toBeLessThan(3000 + 15_000);
});

test.each([
  ['recorded-xgboost', '5ms', DELAY, /forecasts were wrong: \d+ missed the leader's delay/],
  ['thesis-xgboost', '45ms', '[]', /forecasts were wrong: \d+ reported a delay that was not injected/],
])('the verdict mentions the wrong forecasts of %s at a one-way delay of %s', async (model, delay, faults, words) => {
  const settings = [`balancer={ name: pick-leader-forecast, model: ${model} }`, `delay=${delay}`, `faults=${faults}`];
  const flags = [...settings, 'stop.after=21s'].flatMap((each) => ['--set', each]);
  expect((await invoke('run', 'control-plane-start', ...flags)).stdout).toMatch(words);
});
