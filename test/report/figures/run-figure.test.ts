// @module-tag long
/* The figure of a run and its verdict must tell the same story, whatever the workload. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runSection } from '../../../src/explain/report/run-section.ts';
import { verdictOf } from '../../../src/explain/verdict/verdict.ts';
import { workloads } from '../../../src/model/workload/index.ts';
import { figureSvg } from '../../../src/report/figures/figure.ts';
import { countText, countWord } from '../../../src/words/number.ts';
import { contentOf, emptyFolder, invoke } from '../../cli/invoke.ts';
import { recorded } from '../../page/recorded.ts';

const TRACE = fileURLToPath(
  new URL('../../../measurements/kubernetes-1.20-start/init-trace-0ms-round-robin.jsonl.gz', import.meta.url),
);

/** By kind of workload: options with which it is still busy at the time of the crash. */
const OPTIONS: Readonly<Record<string, object>> = {
  idle: {},
  sequential: { operations: 'put', count: 1000 },
  'open-loop': { operations: 'put', rate: '50/s' },
  'closed-loop': { operations: 'put', clients: 4 },
  mixed: { streams: { writes: { operation: 'put', rate: '50/s' } } },
  kubernetes: { nodes: 5, probe: { updates: '20/s' } },
  'kube-apiserver-init': { version: '1.34' },
  'trace-replay': { file: TRACE },
  'check-perf': {},
  'benchmark-put': { total: 1000 },
  'benchmark-range': { total: 1000 },
  'benchmark-txn-put': { total: 1000 },
  'benchmark-txn-mixed': { total: 1000 },
  'benchmark-lease-keepalive': { total: 1000 },
  'benchmark-watch-latency': {},
};

const CRASH = { at: '6s', action: 'crash', target: 'leader', for: '3s' };

function scenarioOf(kind: string, faults: readonly object[]): string {
  return JSON.stringify({
    name: kind,
    cluster: { leader: 'm1' },
    network: { members: { egress: { delay: '10ms' } } },
    workload: { kind, ...OPTIONS[kind] },
    faults,
    // A start-up has to reach its end, since its API calls begin late.
    stop: { after: kind === 'kube-apiserver-init' ? '60s' : '16s' },
  });
}

/** How many requests or API calls a verdict reports as failed or unanswered. */
function failuresInVerdict(text: string): number {
  const sentences = text.matchAll(/([\w,]+) (?:of [\d,]+ )?(?:request|API call)s? (?:failed|got no response)/g);
  const numberOf = (word: string): number =>
    Array.from({ length: 21 }, (_, n) => n).find((n) => countWord(n) === word.toLowerCase()) ??
    Number(word.replaceAll(',', ''));
  return [...sentences].reduce((total, [, count]) => total + numberOf(count!), 0);
}

const CASES = workloads.flatMap(({ kind }) => [
  { kind, condition: 'without a fault', faults: [] },
  { kind, condition: 'with a crash', faults: [CRASH] },
]);

test.each(CASES)(
  'the figure of $kind $condition shows the failures of the verdict',
  { tags: 'slow' },
  async ({ kind, faults }) => {
    const [file, out] = [join(emptyFolder(), 'run.yaml'), emptyFolder()];
    writeFileSync(file, scenarioOf(kind, faults));
    const { exitCode, stdout, stderr } = await invoke('run', file, '--out', out, '--jobs', '1');
    expect(exitCode, stderr).toBe(0);

    const [, verdict = ''] = stdout.replace(/\s+/g, ' ').split('Observed:');
    const failures = failuresInVerdict(verdict);
    const noun = kind === 'kubernetes' ? 'API calls' : 'etcd requests';
    for (const name of ['run.svg', 'paper.svg']) {
      const title = />Failed (?:or unanswered )?([^<]*)</.exec(contentOf(out)[name]!)?.[1];
      expect(title).toBe(kind === 'idle' ? undefined : `${noun}: ${countText(failures)}`);
    }
  },
);

test("the figure in a start-up's report shows the requests to etcd, and their failures", () => {
  const run = recorded(scenarioOf('kube-apiserver-init', [{ ...CRASH, action: 'pause', for: '12s' }]));
  const errors = run.result.metrics['errors']!.value;
  expect(errors).toBeGreaterThan(0);
  expect(figureSvg(runSection(run, verdictOf(run)).figure!)).toContain(`Failed etcd requests: ${errors}<`);
});
