import { readFileSync } from 'node:fs';
import type { RunResult } from '../../src/run/index.ts';
import { type ParseOptions, parseScenario, type ResolvedScenario } from '../../src/scenario/index.ts';

/** Three members with a 5 ms one-way delay, and one client that sends sequential puts with round robin. */
export const PUTS = `
name: puts
description: sequential puts
seed: 1
cluster: { members: 3, leader: m1, disk: ssd }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: round-robin }
workload: { kind: sequential, operations: put, count: 60 }
sweep:
  axes: { network.members.egress.delay: [0ms, 5ms] }
  replications: 2
`;

export function resolved(
  text: string,
  set: Readonly<Record<string, string>> = {},
  options: ParseOptions = {},
): ResolvedScenario {
  const settings = Object.entries(set).map(([path, value]) => ({ path, value }));
  const parsed = parseScenario(text, 'test.yaml', { ...options, set: settings });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors, null, 1));
  return parsed.scenario;
}

export const OPTIONS = { replication: 0, document: {}, version: 'test' };

/** Reads a built-in scenario's result from its golden file instead of running it. test/golden verifies those files. */
export function goldenResult(name: string): Omit<RunResult, 'manifest'> {
  return JSON.parse(readFileSync(new URL(`../golden/${name}.json`, import.meta.url), 'utf8'));
}
