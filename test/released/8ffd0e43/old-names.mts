import assert from 'node:assert';
import { checkShippedBalancer, type Fault, fault, faults, invariant, Pulse, parseScenario, runScenario, type SuiteOptions } from 'etcdsim';

const crash = faults.find(({ name }) => name === 'crash')!;
assert(crash.words.strikes && crash.words.struck);
const calling = fault({
  name: 'calling',
  summary: 'a late crash',
  options: { delay: { type: 'duration', default: '1ms', help: 'how late' } },
  strike: (env, target, { delayUs }) => void env.simulator.schedule(delayUs, () => crash.strike(env, target, {}), undefined),
});
const copying: Fault = { ...crash, name: 'copying', effect: 'unknown', strike: () => undefined };
const scenario = parseScenario(
  '{ name: x, workload: { kind: idle }, stop: { after: 1s }, faults: [{ at: 0s, action: calling, target: m3 }, { at: 0s, action: copying, target: m2 }] }',
  { plugIns: [calling, copying] },
);
assert.deepEqual(scenario.doubts, []);
assert(scenario.plugIns.every((each) => each.kind === 'fault' && each.object.strike));
assert.deepEqual(runScenario(scenario).result.members.map(({ role }) => role === 'down'), [false, false, true]);
assert(checkShippedBalancer('round-robin', { randomPlans: 0, pulse: new Pulse() }).some(({ status }) => status === 'kept'));
invariant({ property: 'P', meaning: 'm', start: () => ({ after: (event) => (event.kind === 'message-sent' ? event.to : undefined) }) });
const pulse = new Pulse();
pulse.begin({ file: 0, doing: 'strike' }, 0);
assert(pulse.busy?.doing === 'strike');
export const options: SuiteOptions = { pool: { runAll: async (tasks) => void tasks.length, close: async () => {} } };
