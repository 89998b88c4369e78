// @module-tag slow
import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { drills } from '../../src/analysis/drills/drills.ts';
import { property } from './property.ts';
import { scenarios, type WrittenScenario } from './scenarios.ts';

const NO_VALUE = /NaN|Infinity|\bundefined\b|\[object \w+\]/;

/** Settings that every scenario has, with a range that includes an edge case. */
const RANGES = [
  ['network.base-latency', '0ms', '300ms'],
  ['cluster.raft.election-timeout', '500ms', '5s'],
  ['cluster.cpu.neighbours.busy', '0%', '90%'],
  ['client.request-timeout', '1ms', '10s'],
  ['cluster.raft.quota-backend-bytes', '1kB', '1GB'],
] as const;

const range = fc.constantFrom(...RANGES);
const assertion = fc.constantFrom('errors = 0', 'no_writes < 2s', 'wait_p99 < 100ms', 'leader_changes = 0');
const twoValues = range.map(([path, low, high]) => ['--vary', `${path}=${low},${high}`, '--replications', '2']);

interface Command {
  readonly cases: number;
  readonly scenarios: Arbitrary<WrittenScenario>;
  readonly options: Arbitrary<readonly string[]>;
}

/** The start of a control plane takes a second or so, which is too long for commands that make many runs. */
const QUICK = scenarios().filter(({ workload }) => workload.kind !== 'kube-apiserver-init' && !workload['starts']);

const COMMANDS: Readonly<Record<string, Command>> = {
  run: {
    cases: 20,
    scenarios: scenarios(),
    options: fc.oneof(
      fc.constant(['--metrics', '*']),
      assertion.map((each) => ['--expect', each, '--expect', 'recovery < 10s']),
    ),
  },
  sweep: { cases: 3, scenarios: QUICK, options: twoValues },
  compare: { cases: 3, scenarios: QUICK, options: twoValues },
  limit: {
    cases: 3,
    scenarios: QUICK,
    options: fc
      .tuple(range, assertion)
      .map(([[path, low, high], each]) => [`--vary=${path}=${low}..${high}`, `--expect=${each}`])
      .map((options) => [...options, '--replications', '1', '--precision', '20%']),
  },
  drill: {
    cases: 2,
    scenarios: QUICK,
    options: fc.constantFrom(...drills).map(({ name }) => ['--failures', name, '--replications', '1']),
  },
};

for (const [command, { cases, scenarios, options }] of Object.entries(COMMANDS)) {
  property(`the ${command} command never reports an internal error or prints NaN or [object Object]`, {
    of: fc.record({ scenario: scenarios, options, format: fc.constantFrom('table', 'table', 'json', 'csv') }),
    cases,
    sometimes: ['it ran'],
    async holds({ scenario, options, format }, bench, saw) {
      const file = bench.save(scenario);
      const { exitCode, stdout, stderr } = await bench.etcdsim(command, file, ...options, '--format', format);
      expect(stdout + stderr).not.toMatch(NO_VALUE);
      saw('it ran', exitCode !== 2);
    },
  });
}
