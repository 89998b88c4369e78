import { expect, test } from 'vitest';
import { parseScenario, SHIPPED_CHOICES } from '../../src/scenario/index.ts';

test.for([true, false])('a warm-up is rejected only if the workload declares beginsSteady (%s)', (beginsSteady) => {
  const own = { name: 'own', summary: 'prepares something', isEndless: () => true, prepare() {}, beginsSteady };
  const choices = { ...SHIPPED_CHOICES, workloads: [own] };
  const parsed = parseScenario('name: a\nworkload: { kind: own }\nwarm-up: 1s\nstop: { after: 5s }', 'a.yaml', {
    choices,
  });
  const messages = parsed.ok ? [] : parsed.errors.map(({ message }) => message);
  expect(messages).toEqual(beginsSteady ? ['expected no warm-up before own, which begins in its steady state'] : []);
});
