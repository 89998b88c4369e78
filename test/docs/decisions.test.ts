// @module-tag long
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { emptyFolder, typed } from '../cli/invoke.ts';

const PAGE = readFileSync(new URL('../../docs/guides/design.md', import.meta.url), 'utf8');
const COMMANDS = [...PAGE.split('## Failure drills')[0]!.matchAll(/^(?: {4}|\$ )(etcdsim .*)$/gm)].map(
  ([, line]) => line!,
);

const SHORT = '--jobs 1 --set stop.after=3s --set workload.pod-lifetime=1s';
const SMALL = `${SHORT} --set workload.nodes=20`;

/** For each command, in order: the options that speed it up, and the conclusion that it must still print. */
const EXPECTED: readonly (readonly [smaller: string, conclusion: RegExp])[] = [
  [
    `two-members-down ${SMALL} --replications 1`,
    /two members for 20 s: 2\d[.\d]* s with members = 3 and [012][.\d]* s with members = 5/,
  ],
  [
    `--jobs 1 --goal latency --set 'workload={kind: open-loop, operations: put, rate: 20/s}'`,
    /Name only m1 and m2 in --etcd-servers\..* Warning: witness can win any election/,
  ],
  [
    `--jobs 1 --goal latency --set 'workload={kind: open-loop, operations: put, rate: 20/s}'`,
    /Warning: witness can win any election/,
  ],
  [`${SMALL} --replications 2`, /API call latency: .* with disk = gp3, .* with disk = io2 and .* with disk = nvme/],
  [
    `${SHORT} --set stop.after=12s --set workload.pods=2/s --set cluster.raft.quota-backend-bytes=40MB --replications 1 --precision 100% --expect 'api_calls_failed = 0'`,
    /passes up to 1\d\d nodes and fails at \d{3}\. The bottleneck is the storage quota/,
  ],
  [
    `${SMALL} --replications 1`,
    /Requests to etcd .* with events = shared, .* with events = elsewhere and .* with events = only/,
  ],
  [`${SMALL} --set stop.after=10s --replications 5`, /pick leader is 1\.\d+ times as fast as round robin/],
];

test('docs/guides/design.md has six commands', () => {
  expect(COMMANDS).toHaveLength(EXPECTED.length);
});

test.each(COMMANDS.map((line, i) => [line, ...EXPECTED[i]!] as const))(
  "the design guide's command prints the expected conclusion: %s",
  { tags: 'slow' },
  async (line, smaller, conclusion) => {
    const { exitCode, stdout, stderr } = await typed(`${line} ${smaller}`, emptyFolder());
    expect(exitCode, stderr).toBe(0);
    expect(stdout.replace(/\s+/g, ' ')).toMatch(conclusion);
  },
);
