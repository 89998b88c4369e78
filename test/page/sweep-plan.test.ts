import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { numbersOf } from '../../src/page/sweep/numbers.js';
import { planOf, type SweepForm } from '../../src/page/sweep/plan.js';
import { parseScenario } from '../../src/scenario/index.js';

function scenarioOf(text: string) {
  const parsed = parseScenario(text, 'a.yaml');
  if (!parsed.ok) throw new Error(parsed.errors[0]!.message);
  return { text, settings: parsed.scenario, data: parsed.document };
}

const CRASH = scenarioOf(readFileSync('scenarios/leader-crash.yaml', 'utf8'));
const FORM: SweepForm = {
  path: 'network.members.egress.delay',
  from: '0 ms',
  to: '9ms',
  points: 2,
  balancers: ['round-robin', 'pick-leader'],
  replications: 1,
};

test.for(['cluster.members', 'cluster.raft.election-timeout', 'network.members.egress.loss', 'faults[0].at'])(
  '%s is offered with a range that runs',
  (path) => {
    const [from, to] = numbersOf(CRASH.data).find((each) => each.path === path)!.ends;
    expect(planOf(CRASH, { ...FORM, path, from, to })).toMatchObject({ runs: { length: 4 } });
  },
);

test("the command has short names, and leaves out the scenario's own sweep", () => {
  expect(planOf(CRASH, FORM)).toMatchObject({
    options: "--set 'sweep={}' --vary delay=0ms..9ms,points=2 --vary balancer=round-robin,pick-leader --replications 1",
  });
});

test.for([{ from: '' }, { to: '5kB' }, { points: 1e9 }, { replications: 0.5 }])('%o is refused', (change) => {
  expect(planOf(CRASH, { ...FORM, ...change })).toEqual({ problem: expect.stringMatching(/expected/i) });
});
